import DomainCore

extension Table {
    static let storageCharges = Table.extended(62)
    static let storageUsage = Table.extended(63)
}

/// The bytes that count against a user's quota: those of one file, or their sum.
struct StorageCharge: Record {
    let user: UserID
    let bytes: Int
    var unknownFields = UnknownFields()

    init(_ user: UserID, bytes: Int) {
        self.user = user
        self.bytes = bytes
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        user = try reader.id(1)
        bytes = Int(try reader.signed(2))
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, user)
        writer.signed(2, Int64(bytes))
    }

    static func key(ofFile file: DomainKey) -> DomainKey {
        file.bytes.reduce(DomainKey(.storageCharges, in: file.bucket)) { $0.appending(byte: $1) }
    }

    static let files = TableDeclaration(
        .storageCharges,
        "storage-charges",
        key: "key of a file's record",
        value: .record(Self.self),
        personalData: .none,
        references: { entry in
            let bytes = Array(entry.keyBytes.dropFirst(DomainKey(.storageCharges, in: entry.bucket).bytes.count))
            let table = DomainKey(try KeyReader(bytes).table, in: entry.bucket)
            return bytes.dropFirst(table.bytes.count).reduce(table) { $0.appending(byte: $1) }
        }
    )

    static let sums = TableDeclaration(
        .storageUsage,
        "storage-usage",
        key: "user",
        value: .record(Self.self),
        personalData: .none
    )
}

/// Checks that each user's usage is the sum of their charges.
struct StorageUsageRule: GlobalVerificationRule {
    /// Each user's stored usage minus the sum of their charges.
    private var differences: [UserID: Int] = [:]

    mutating func check(_ entry: ScannedEntry, _ report: inout VerificationReport) throws -> [Expectation]? {
        guard entry.table == .storageCharges || entry.table == .storageUsage else { return nil }
        let charge: StorageCharge = try entry.record()
        differences[charge.user, default: 0] &+= entry.table == .storageUsage ? charge.bytes : 0 &- charge.bytes
        return []
    }

    mutating func merge(_ later: Self, _ report: inout VerificationReport) {
        differences.merge(later.differences, uniquingKeysWith: &+)
    }

    func conclude(_ report: inout VerificationReport) {
        for (user, difference) in differences.sorted(by: { $0.key < $1.key }) where difference != 0 {
            report.breach("storage-usage", "the usage of user \(user) differs from their files by \(difference) bytes")
        }
    }
}
