import QuloudCore
import Synchronization

/// Lists keys in ascending order, also where the service does not: `rclone serve s3` and directory buckets.
extension S3Client {
    /// The first `limit` keys in `folder` that `parse` accepts, over as many pages as that takes.
    package func listWithSizes<Item>(
        _ folder: String, after start: String?, limit: Int, _ parse: (String, Int64?) -> Item?
    ) async throws(BlobStoreError) -> [Item] {
        // The later parts of one pass over an unordered service come from memory, or each would list everything.
        let isLaterPart = folder.isEmpty && start != nil
        var keys = pinned.withLock { $0?.keys } ?? sortedKeys.withLock { isLaterPart ? $0 : nil }
        if keys == nil {
            let isUnordered = folder.isEmpty && sortedKeys.withLock { $0 != nil }
            if !isUnordered, let items = try await listInOrder(folder, after: start, limit: limit, parse) {
                return items
            }
            keys = try await listAndSort(folder)
            if folder.isEmpty { sortedKeys.withLock { $0 = keys } }
        }
        var items: [Item] = []
        for key in keys ?? [] where items.count < limit && key.hasPrefix(folder) && key > start ?? "" {
            if let item = parse(key, nil) { items.append(item) }
        }
        return items
    }

    /// Nil if the service turns out not to list in order.
    private func listInOrder<Item>(
        _ folder: String, after start: String?, limit: Int, _ parse: (String, Int64?) -> Item?
    ) async throws(BlobStoreError) -> [Item]? {
        var query = query(for: folder)
        query["start-after"] = start.map { settings.address.prefix + $0 }
        var last = query["start-after"]
        var (items, seen) = ([Item](), Set<[String]>())
        while items.count < limit {
            let page = try await page(query, noting: &seen)
            let sequence = (last.map { [$0] } ?? []) + page.keys
            guard zip(sequence, sequence.dropFirst()).allSatisfy(Self.precedes) else { return nil }
            items += ownKeys(in: page).compactMap { parse($0, page.sizes[settings.address.prefix + $0]) }
            guard let token = page.next else { break }
            last = sequence.last
            // libcurl 8.14 signs some of the characters in tokens wrongly, so a token is the last resort.
            (query["continuation-token"], query["start-after"]) = (page.keys.isEmpty ? token : nil, page.keys.last)
        }
        return Array(items.prefix(max(0, limit)))
    }

    private func listAndSort(_ folder: String) async throws(BlobStoreError) -> [String] {
        var query = query(for: folder)
        var (keys, seen) = (Set<String>(), Set<[String]>())
        repeat {
            let page = try await page(query, noting: &seen)
            keys.formUnion(ownKeys(in: page))
            query["continuation-token"] = page.next
        } while query["continuation-token"] != nil
        return keys.sorted(by: Self.precedes)
    }

    /// Always for whole pages: a few keys may be in order by chance.
    private func query(for folder: String) -> [String: String] {
        var query = ["list-type": "2", "max-keys": "1000"]
        let prefix = settings.address.prefix + folder
        if !prefix.isEmpty { query["prefix"] = prefix }
        return query
    }

    private func page(_ query: [String: String], noting seen: inout Set<[String]>) async throws(BlobStoreError)
        -> S3Listing
    {
        let request = S3Request(method: "GET", key: nil, query: query)
        let page = try await send(request, to: "list") { $0.status == 200 ? S3Listing($0.body) : nil }
        guard let token = page.next else { return page }
        guard seen.insert([token, page.keys.last ?? ""]).inserted, seen.count < 10_000 else {
            throw BlobStoreError(
                .absent, "cannot list \(settings.address): the service's listing does not end", cause: .unreadable)
        }
        return page
    }

    private func ownKeys(in page: S3Listing) -> [String] {
        let prefix = settings.address.prefix
        return page.keys.filter { $0.hasPrefix(prefix) }.map { String($0.dropFirst(prefix.count)) }
    }

    private static func precedes(_ first: String, _ second: String) -> Bool {
        first.utf8.lexicographicallyPrecedes(second.utf8)
    }
}
