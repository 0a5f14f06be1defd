/// Marks a draft as a part of a restore: its keys keep the versions that they had in the backup, because the domain
/// reads the time of a record from its version.
///
///     7 │ the backup's timestamp │ how many versions │ version …          before the rest of the draft
///
/// Such a draft has only changes, in key order and within one partition.
struct DraftOrigin: Hashable, Sendable {
    /// The backup's timestamp.
    let timestamp: Timestamp
    /// The version of each change; none is after `timestamp`.
    let versions: [Timestamp]

    private static let tag: UInt8 = 7

    init(timestamp: Timestamp, versions: [Timestamp]) {
        self.timestamp = timestamp
        self.versions = versions
    }

    /// Returns nil without consuming anything if the draft has no origin.
    init?(from reader: inout FieldReader) throws(FieldError) {
        guard reader.skip(Self.tag) else { return nil }
        timestamp = try reader.timestamp("origin")
        var versions: [Timestamp] = []
        for _ in 0..<(try reader.count("versions", upTo: TransactionLimits.operations)) {
            versions.append(try reader.timestamp("versions"))
        }
        self.versions = versions
    }

    func write(into bytes: inout [UInt8]) {
        bytes.append(Self.tag)
        bytes.appendTimestamp(timestamp)
        bytes.appendNumber(versions.count)
        for version in versions { bytes.appendTimestamp(version) }
    }

    /// Checks that the origin fits its draft.
    ///
    /// - Parameter operations: The number of reads, ranges, checks and changes.
    func validate(changes: Int, operations: Int, areOrdered: Bool) throws(FieldError) {
        guard changes > 0, versions.count == changes, changes == operations, areOrdered else {
            throw FieldError("versions", "must belong to a draft that has only changes, in key order")
        }
        guard versions.allSatisfy({ $0 > .zero && $0 <= timestamp }) else {
            throw FieldError("versions", "must not be zero or after the backup's timestamp")
        }
    }
}
