import KVStore

extension Database {
    /// Whether formats that the first release would misread may be written. From feature level 2, no node runs that
    /// release.
    ///
    /// - counters of ``TopUpLimits``, which it would not decrement
    /// - entries whose id differs from that of their transfer: see ``Services/mintEntry()``
    /// - event funds stored outside the event's home: see ``CauseHomes``
    package var allowsLevel2Formats: Bool { level >= 2 }
}
