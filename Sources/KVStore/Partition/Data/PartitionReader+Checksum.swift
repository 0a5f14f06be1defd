public import Raft

/// A checksum of a partition's replicated state.
public struct PartitionChecksum: Hashable, Sendable {
    /// The applied position. Only checksums at the same position are comparable.
    public let position: LogPosition
    /// The number of user entries: plain values and live latest versions.
    public let entries: UInt64
    /// The total size of those entries' keys and values.
    public let bytes: UInt64
    /// CRC32C over everything, lengths included.
    public let checksum: UInt32

    public init(position: LogPosition, entries: UInt64, bytes: UInt64, checksum: UInt32) {
        self.position = position
        self.entries = entries
        self.bytes = bytes
        self.checksum = checksum
    }
}

extension PartitionReader {
    /// Computes the checksum of the current data. Reads all of it, one entry at a time, bypassing the cache.
    func checksum() throws(StateMachineError) -> PartitionChecksum {
        let scan = try ChecksumScan(self)
        while true {
            if let checksum = try scan.advance(maxBytes: .max) { return checksum }
        }
    }
}

/// Computes in steps the checksum of a partition's data as it was when the scan was created.
final class ChecksumScan {
    let position: LogPosition
    /// Whether the read pool is using the scan, and the result of its last step. Only the loop touches these two.
    var isAdvancing = false
    var lastStep: Result<PartitionChecksum?, StateMachineError>?
    private let iterator: any EngineIterator
    private let prefixBytes: Int
    private var sum: RunningChecksum
    private var hasEntry: Bool

    init(_ partition: PartitionReader) throws(StateMachineError) {
        do {
            // The iterator sees a consistent state and the applied state comes first, so it matches the data.
            let iterator = try partition.reader.iterator(over: partition.keys.range, caching: .bypass)
            var found = try iterator.seekToFirst()
            var state = AppliedState(initial: Configuration(voters: []))
            if found, iterator.key == partition.keys.state {
                state = try AppliedState(encoded: iterator.value[...])
                found = try iterator.next()
            }
            self.iterator = iterator
            position = state.position
            prefixBytes = partition.keys.prefix.count
            sum = RunningChecksum(state.common)
            hasEntry = found
        } catch {
            throw StateMachineError(error)
        }
    }

    /// Reads about `maxBytes`, and returns the checksum if that completes it.
    func advance(maxBytes: Int) throws(StateMachineError) -> PartitionChecksum? {
        var bytes = 0
        while hasEntry {
            guard bytes < maxBytes else { return nil }
            iterator.withKey { key in
                iterator.withValue { value in
                    sum.add(key.extracting(droppingFirst: prefixBytes), value)
                    bytes += key.count + value.count
                }
            }
            hasEntry = try callEngine { () throws(EngineError) in try iterator.next() }
        }
        return PartitionChecksum(position: position, entries: sum.entries, bytes: sum.bytes, checksum: sum.checksum)
    }
}

/// An incrementally computed checksum.
private struct RunningChecksum {
    private(set) var entries: UInt64 = 0
    private(set) var bytes: UInt64 = 0
    private(set) var checksum: UInt32

    init(_ state: AppliedState) {
        checksum = state.encoded.withUnsafeBytes { Checksum.of($0) }
    }

    /// Adds an entry. The key excludes the partition prefix.
    mutating func add(_ key: Span<UInt8>, _ value: Span<UInt8>) {
        let lengths = UInt64(key.count) << 32 | UInt64(value.count)
        var sum = Checksum.ofNumber(lengths, after: checksum)
        sum = key.withUnsafeBytes { Checksum.of($0, after: sum) }
        checksum = value.withUnsafeBytes { Checksum.of($0, after: sum) }
        switch key[0] {
        case PartitionKeys.Space.user: break
        case PartitionKeys.Space.current: guard !CurrentVersion.isTombstone(value) else { return }
        default: return
        }
        entries += 1
        bytes += UInt64(key.count - 1 + value.count)
    }
}

extension AppliedState {
    /// The part of the state on which all replicas agree, which excludes the initial configuration.
    fileprivate var common: AppliedState {
        guard configurationIndex == .zero else { return self }
        var common = self
        common.configuration = Configuration(voters: [])
        return common
    }
}
