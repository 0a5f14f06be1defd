import KVStore

extension Database {
    /// Whether this node may write the following formats, which a release of feature level 1 would misread:
    ///
    /// - counters of ``TopUpLimits``, which that release would not decrement
    /// - entries whose id differs from that of their transfer: see ``Services/mintEntry()``
    /// - event funds stored outside the event's home: see ``CauseHomes``
    package var allowsLevel2Formats: Bool { level >= 2 }
}
