import DomainCore
import KVStore

/// Verifies that a donor's records agree about their tree, and that each counts the offline gifts that name it.
///
/// Memory grows with the contacts of one bucket, whose gifts are scanned before their records.
struct DonorRecordRule: VerificationRule {
    private static let rule = "donor-record"

    private var bucket: Bucket?
    private var gifts: [DomainKey: (count: Int, sums: DonorSums)] = [:]

    mutating func check(_ item: ScannedEntry, _ report: inout VerificationReport) throws -> [Expectation]? {
        guard item.table == .offlineGifts || item.table == .donorRecords else { return nil }
        if bucket != item.bucket {
            bucket = item.bucket
            gifts = [:]
        }
        if item.table == .offlineGifts {
            let gift = try item.record(OfflineGift.self)
            guard !gift.isVoid, let key = gift.contact.map({ DonorKeys.record($0, of: gift.organization) }) else {
                return []
            }
            gifts[key, default: (0, DonorSums())].count += 1
            gifts[key]?.sums.add(gift.net)
            return []
        }
        let record = try item.record(DonorRecord.self)
        report.counts.additional["donorRecords", default: 0] += 1
        if gifts[DonorRecord.table.key(record)] ?? (0, DonorSums()) != (record.giftCount, record.given) {
            report.breach(Self.rule, "the sums of donor record \(record.id) differ from its offline gifts")
        }
        if record.parent == nil ? record.root != record.id : record.root == record.id || !record.members.isEmpty {
            report.breach(Self.rule, "donor record \(record.id) is both a root and a member")
        }
        func expect(_ id: DonorID, _ holds: @escaping (DonorRecord) -> Bool) -> Expectation {
            Expectation(
                Self.rule,
                DonorKeys.record(id, of: record.organization),
                "record \(id) of donor \(record.root)",
                holds
            )
        }
        guard let parent = record.parent else { return record.members.map { expect($0) { $0.root == record.id } } }
        return [expect(parent) { $0.root == record.root }, expect(record.root) { $0.members.contains(record.id) }]
    }
}
