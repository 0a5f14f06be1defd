import Domain
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import DomainAccounts
@testable import DomainCore
@testable import DomainDonors
@testable import DomainImports

extension ModelBackend {
    /// Adds the decision of a bank line that became a gift, an open line, and an entry of the security log.
    func addDecisionAndSecurityEntry() async throws {
        let row = try require(try contents.map { try ScannedEntry($0) }.first { $0.table == .offlineGifts })
        let gift: OfflineGift = try row.record()
        var decision = try LineDecision(encoded: MinimalDecision(gift).encoded)
        decision.gift = gift.id
        decision.payer = 1
        decision.add(.init(upload: GiftImportID(1), line: 2), balance: nil)
        decision.standingOrder = 1
        decision.answeredAt = 1
        var open = try LineDecision(encoded: MinimalDecision(gift, digest: 2).encoded)
        open.kind = .open
        open.add(.init(upload: GiftImportID(1), line: 3), balance: nil)
        let entry = SecurityEntry(ActivityAction("sample", "A sample"), in: .actions, by: UserID(1), at: Timestamp(1))
        _ = try await Database(self).transact { txn in
            try await txn.insert(decision)
            try await txn.insert(open)
            try await txn.insert(entry)
        }
    }
}

/// The required fields of a ``LineDecision``, whose initializer needs a parsed file.
private struct MinimalDecision: Record {
    let gift: OfflineGift
    let digest: UInt64
    var unknownFields = UnknownFields()

    init(_ gift: OfflineGift, digest: UInt64 = 1) {
        self.gift = gift
        self.digest = digest
    }

    init(from reader: inout RecordReader) { preconditionFailure("it is only written") }

    func write(to writer: inout RecordWriter) {
        writer.id(1, gift.organization)
        writer.number(2, digest)
        writer.tally(3, 0)
        writer.choice(4, LineDecision.Kind.gift)
        writer.text(5, gift.date.description)
        writer.money(6, gift.money)
        writer.number(7, 1)
    }
}
