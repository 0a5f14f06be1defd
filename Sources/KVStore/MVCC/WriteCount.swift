/// The start of a value that records when its key was created, and how often it has been written since.
///
///     the writer's own: 1 byte │ created: 8 bytes │ writes: 8 bytes │ …          big-endian
///
/// A writer sends the form of a first write: zero, which stands for the value's own version, and one. If the key has a
/// value, the partition replaces both. The writer therefore reads nothing, and concurrent writers do not conflict.
package enum WriteCount {
    static let headerBytes = 17

    /// Returns `value` as the successor of `previous`. It is unchanged if either is too short to have a header.
    ///
    /// - Parameter version: The timestamp of `previous`.
    package static func value(
        _ value: ArraySlice<UInt8>,
        after previous: ArraySlice<UInt8>,
        version: Timestamp
    ) -> [UInt8] {
        guard value.count >= headerBytes, previous.count >= headerBytes else { return Array(value) }
        let created = number(at: 1, in: previous)
        let writes = number(at: 9, in: previous)
        var next: [UInt8] = []
        next.reserveCapacity(value.count)
        next += value.prefix(1)
        next.appendOrdered(created == 0 ? version.rawValue : created)
        next.appendOrdered(writes &+ 1)
        next += value.dropFirst(headerBytes)
        return next
    }

    static func value(_ value: ArraySlice<UInt8>, after previous: LatestVersion) -> [UInt8] {
        self.value(
            value,
            after: previous.row.dropFirst(CurrentVersion.headerBytes),
            version: previous.version.timestamp
        )
    }

    private static func number(at offset: Int, in bytes: ArraySlice<UInt8>) -> UInt64 {
        bytes.withUnsafeBytes { UInt64(bigEndian: $0.loadUnaligned(fromByteOffset: offset, as: UInt64.self)) }
    }
}
