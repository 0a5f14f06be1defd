/// The keys that a client has seen and that are never deleted. There are only a few.
final class PermanentKeys: @unchecked Sendable {
    private let lock = ReadWriteLock()
    /// Never iterated.
    private var keys: Set<[UInt8]> = []

    func contains(_ key: [UInt8]) -> Bool { lock.withShared { keys.contains(key) } }

    func insert(_ key: [UInt8]) { lock.withExclusive { _ = keys.insert(key) } }
}
