import QuloudCore

/// Whether some data could be restored, now and after a disaster. Everything that calls data safe derives from this.
package struct RestoreOutlook: Sendable, Equatable {
    /// Observations only. Settings say what is wanted, never what is there.
    package struct Facts: Sendable {
        /// The chunks that a restore on this machine fetches.
        package var content = CopyCensus()
        /// More of those, in a sum of several backups: the content that is not meant for the members.
        package var contentOfStores = CopyCensus()
        /// What a recovery needs besides: manifest, snapshot list, custody log and catalog head.
        package var index = CopyCensus()
        package var hasOffSiteHolder = false
        package var hasExpiredLeases = false
        package init() {}
    }

    /// From the holders that answer, with this machine's catalog.
    package let isRestorable: Bool
    /// From the holders that answer, with the recovery words alone.
    package let survivesMachineLoss: Bool
    /// The same without the holders at this site.
    package let survivesSiteLoss: Bool
    /// How many more holders may fail, whichever they are. Negative if too many have failed already.
    package let spareHolders: Int
    /// The same once all offline holders are back.
    package let storedSpareHolders: Int
    /// Stored bytes with too few copies left, even if all offline holders come back.
    package let lostBytes: Int64
    /// Stored bytes that depend on holders at this site.
    package let siteOnlyBytes: Int64
    /// Data depends on this site although a holder elsewhere could take it.
    package let needsOffSiteCopies: Bool
    /// Some chunk could not reach the wanted redundancy even with all the copies that the catalog wants of it.
    package let isTooWeak: Bool
    /// The own stores that have all of the content.
    package let completeStores: Set<NodeID>
    /// It can be restored only after a disk has been plugged in.
    package let needsDisk: Bool
    /// The node has a network, and yet its peers alone could not give it back.
    package let isOnlyInStores: Bool
    /// Every chunk is as redundant as `settings` ask, on holders that answer.
    package let isProtected: Bool

    package init(_ facts: Facts, wanting settings: OwnerSettings) {
        let content = facts.content.merging(facts.contentOfStores, uniquingKeysWith: +)
        let all = content.merging(facts.index, uniquingKeysWith: +)
        let owed = settings.isStoresOnly ? [] : Array(facts.content.keys) + facts.index.keys
        func bytes(where isMeant: (CopyCount) -> Bool) -> Int64 { all.filter { isMeant($0.key) }.values.reduce(0, +) }
        func isSiteOnly(_ count: CopyCount) -> Bool {
            count.storedSpare >= 0 && count.storedOffSite < count.needed && count.stores.storedOffSite == 0
        }
        isRestorable = content.keys.allSatisfy(\.isRestorable)
        survivesMachineLoss =
            !all.isEmpty && all.keys.allSatisfy { $0.online - $0.boundToMachine >= $0.needed || $0.stores.apart > 0 }
        survivesSiteLoss = all.keys.allSatisfy {
            $0.onlineOffSite - $0.boundOffSite >= $0.needed || $0.stores.offSite > 0
        }
        spareHolders = all.keys.map(\.spare).min() ?? -1
        storedSpareHolders = all.keys.map(\.storedSpare).min() ?? -1
        lostBytes = bytes { $0.storedSpare < 0 }
        siteOnlyBytes = bytes(where: isSiteOnly)
        needsOffSiteCopies = facts.hasOffSiteHolder && owed.contains(where: isSiteOnly)
        isTooWeak = owed.contains { max($0.wanted, $0.stored) - $0.needed < settings.spare }
        let sound = (content.isEmpty ? all : content).keys.map(\.stores.sound)
        completeStores = sound.reduce(sound.first ?? []) { $0.intersection($1) }
        needsDisk = isRestorable && content.keys.contains { $0.online < $0.needed && $0.stores.attached == 0 }
        isOnlyInStores = owed.contains { $0.inQuorum < $0.needed && $0.stores.usable > 0 }
        let hasQuorum = owed.allSatisfy {
            $0.inQuorum >= min($0.wanted, $0.isInPieces ? settings.places : settings.copies)
                && $0.inQuorum - $0.needed >= settings.spare
        }
        isProtected =
            spareHolders >= 0 && (settings.isStoresOnly || hasQuorum && !facts.hasExpiredLeases && !needsOffSiteCopies)
    }
}
