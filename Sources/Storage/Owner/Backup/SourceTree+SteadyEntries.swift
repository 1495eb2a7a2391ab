import QuloudCore

extension SourceTree {
    /// False also for a path that cannot be looked at.
    func isGone(_ path: SystemPath) async -> Bool {
        do throws(TreeError) { _ = try await entry(at: path) } catch { return error.kind == .vanished }
        return false
    }

    /// Like `entries`, but a name has vanished only when the directory does not list it any more. Programs remove files and make them anew
    /// all the time, journals a hundred times a second: so what is still listed is looked at again.
    func steadyEntries(
        _ names: [[UInt8]], in directory: SystemPath
    ) async throws(TreeError) -> [Result<SourceEntry, TreeError>] {
        var looked = try await entries(names, in: directory)
        var open = Array(looked.indices)
        for looksLeft in (0...10).reversed() {
            open = open.filter { looked[$0].hasVanished }
            guard !open.isEmpty, let again = try? await self.names(in: directory) else { return looked }
            let listed = Set(open.map { names[$0] }).intersection(again.names.lazy.map(\.bytes))
            open = open.filter { listed.contains(names[$0]) }
            guard looksLeft > 0, !open.isEmpty, let found = try? await entries(open.map { names[$0] }, in: directory)
            else { break }
            for (place, result) in zip(open, found) { looked[place] = result }
        }
        for place in open {
            looked[place] = .failure(TreeError(.failed, "the folder lists it, but the file system cannot find it"))
        }
        return looked
    }

    /// Like `steadyEntries`, but without listing the directory: what has vanished is only looked at again.
    func patientEntries(
        _ names: [[UInt8]], in directory: SystemPath
    ) async throws(TreeError) -> [Result<SourceEntry, TreeError>] {
        var looked = try await entries(names, in: directory)
        for _ in 0..<3 {
            let open = looked.indices.filter { looked[$0].hasVanished }
            guard !open.isEmpty, let found = try? await entries(open.map { names[$0] }, in: directory) else { break }
            for (place, result) in zip(open, found) { looked[place] = result }
        }
        return looked
    }
}

extension Result where Failure == TreeError {
    var hasVanished: Bool { if case .failure(let error) = self { error.kind == .vanished } else { false } }
}
