import Domain
import DomainHarness
import Foundation
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import DomainAPIKeys
@testable import DomainCharities
@testable import DomainDispatch
@testable import DomainDonors
@testable import DomainMeetings
@testable import DomainNotifications
@testable import DomainPayments
@testable import DomainSupport
@testable import DomainTickets
@testable import GalactlCommands

/// The table declarations against the rows in the backup of release `a32339c`, which hand-written code has stored.
@Suite struct ReleasedRowsTests {
    private let model: ModelBackend
    private let catalog = TableCatalog(Capabilities.all)

    init() throws {
        let backup = try ReleasedBackup()
        defer { backup.remove() }
        model = try .restored(from: backup.chain)
    }

    @Test func everyRowIsDeclaredAndBackfillsOnlyAddConsentAndMarks() async throws {
        let database = Database(model)
        let before = model.contents
        expectComparison(before.count, >, 3_000)
        try await Backfills(database, capabilities: Capabilities.all).complete()
        for breach in try await Verification(database).run().breaches { Issue.record("\(breach)") }

        let after = Dictionary(uniqueKeysWithValues: model.contents.map { ($0.key, $0.entry.content) })
        let undeclared = try after.keys.filter { try catalog.position(of: KeyReader($0)) == nil }
        expectEqual(undeclared.map(Verification.text), [])
        var changed = before.filter { after[$0.key] != $0.entry.content }
        for row in try changed.map({ try ScannedEntry($0) }) where row.table == .offlineGifts {
            var gift: OfflineGift = try row.record()
            gift.isSummed = true
            if after[row.keyBytes] == .bytes(gift.encoded) { changed.removeAll { $0.key == row.keyBytes } }
        }
        // The reconciliation has learned when the ledger began.
        let index = try require(changed.firstIndex { $0.key == ReconciliationKeys.progress.bytes })
        let old: ReconciliationProgress = try ScannedEntry(changed.remove(at: index)).record()
        let new = try await database.snapshot().record(ReconciliationProgress.self, at: ReconciliationKeys.progress)
        expect(new?.record.begin != nil)
        expectEqual(new?.record.cursor, old.cursor)
        expectEqual(new?.record.totals, old.totals)
        // The one helper who has taken an order has thereby accepted their engagement.
        try requireComparison(changed.count, ==, 1, "\(changed.map { Verification.text($0.key) })")
        var engagement: Engagement = try ScannedEntry(changed[0]).record()
        engagement.isAccepted = true
        expectEqual(after[changed[0].key], .bytes(engagement.encoded))
    }

    @Test func verificationNamesAMissingAndADanglingEntryOfEveryIndex() async throws {
        try await Backfills(Database(model), capabilities: Capabilities.all).complete()
        try await addRecordsThatTheBackupLacks()
        // That release could not move a gift.
        let gifts = try model.contents.filter { try KeyReader($0.key).table == .donations }
        let share = try require(DonorShare.all(of: gifts.map { try Stored($0.entry, at: $0.key) }).first)
        _ = try await Database(model).transact { try await $0.insert(MovedGift(share, to: DonorID(1), of: .init(1))) }
        _ = try await registerOfflineReceipts()
        try await addALateAndAVoidGift()
        try await model.addMonthEndRecords()
        try await model.addGiftAidRecords()
        try await model.addDinnerRecords()
        try await addALateChargeAndAnOrderForAnEvent()
        try await model.addDecisionAndSecurityEntry()
        for index in catalog.declarations where index.index != nil {
            let found = try await IndexDamage(model).isDetected(in: index)
            expectEqual(found?.missing, true, "\(index.name): \(String(describing: found))")
            expectEqual(found?.dangling, true, "\(index.name): \(String(describing: found))")
        }
    }

    @Test func theMigratedBooksHaveTheFiguresOfTheRecords() async throws {
        let gift: OfflineGift = try firstRow(of: .offlineGifts).record()
        try await Backfills(Database(model), capabilities: Capabilities.all).complete()
        let snapshot = try await Database(model).snapshot()
        let calendar = try await BookCalendar(of: gift.organization, from: nil, in: snapshot)
        let days = gift.date...CalendarDate(daysSince1970: 50_000)
        let period = try await BookPeriod(of: gift.organization, days: days, calendar, snapshot)
        var reader = BookLineReader(period, batchSize: 50)
        var lines = [BookLine]()
        while reader.hasMore { lines += try await reader.next() }
        let accounts = try await BookSummary(of: period).accounts
        expectEqual(
            accounts.map { "\($0.account) \($0.currency) \($0.opening) +\($0.debits) -\($0.credits)" },
            ["undeposited USD 0 +8640 -0", "gifts USD 0 +0 -8640"]
        )
        expectEqual(lines.map(\.money), [Money(8_640, gift.money.currency)])
    }

    @Test func receiptsKeepTheirNumbersInTheRegister() async throws {
        try await Backfills(Database(model), capabilities: Capabilities.all).complete()
        let receipts = try await registerOfflineReceipts()
        expect(!receipts.isEmpty)
        expectAll(receipts) { $0.number == .id($0.subject) }
        for breach in try await Verification(Database(model)).run().breaches { Issue.record("\(breach)") }
    }

    private func registerOfflineReceipts() async throws -> [Receipt] {
        var receipts: [Receipt] = []
        for row in try model.contents.map({ try ScannedEntry($0) }).filter({ $0.table == .offlineGifts }).prefix(20) {
            let gift = try row.record(OfflineGift.self)
            let snapshot = try await Database(model).snapshot()
            let targets = try await ReceiptDrafter(of: gift.organization, snapshot).targets(of: [gift])
            let update = try await RegisterUpdate(targets, of: gift.organization, snapshot)
            receipts += try await Database(model).transact { try await update.apply(in: $0) }.value.compactMap(\.self)
        }
        return receipts
    }

    private func addRecordsThatTheBackupLacks() async throws {
        let ticket = try firstRow(of: .tickets)
        let attendee = try firstRow(of: .meetingAttendees)
        let mail = InboundMessage(.mail, id: "1", from: "a@example.org", subject: "Away", text: "Back soon.")
        _ = try await Database(model).transact { txn in
            let now = try await txn.now()
            try await txn.scheduleListing(ofChanged: ticket.record(), at: now)
            let draft = APIKey.Draft(name: "CRM", scopes: [.read])
            try await txn.insert(
                APIKey(APIKeyID(1), draft, of: .namespace(id: 1, name: "shop"), by: UserID(1), at: now, digest: [1])
            )
            try await txn.insert(Delivery(id: DeliveryID(1), .email, kind: "team-invitation", to: .address(1), at: now))
            try await txn.insert(AttendeeMessage(1, "Late.", from: attendee.record(), at: now))
            try await txn.insert(
                HeldMail(SupportCaseID(1), mail, .automaticReply, original: AttachmentID(1), digest: "1", at: now)
            )
        }
    }

    private func addALateAndAVoidGift() async throws {
        let online: IndexedDonation = try firstRow(of: .indexedDonations).record()
        let offline: OfflineGift = try firstRow(of: .offlineGifts).record()
        _ = try await Database(model).transact { txn in
            let now = try await txn.now()
            var late = online
            late.texts = ["Thanks"]
            late.delay = (now, now)
            try await txn.save(late, replacing: online)
            let entry = OfflineGiftEntry(amount: 1, date: offline.date, method: .cheque, donor: nil, note: "Bounced")
            var void = OfflineGift(
                OfflineGiftID(77),
                entry,
                from: DonorID(1),
                to: offline.event,
                of: offline.organization,
                in: offline.money.currency,
                at: now
            )
            void.voidedAt = now
            try await txn.insert(void)
            var refunded = offline
            refunded.importID = GiftImportID(1)
            refunded.refunds = [.init(date: offline.date, amount: 1, recordedAt: now)]
            refunded.refunds[0].isByHand = true
            try await txn.save(refunded, replacing: offline)
            try await txn.insert(Booking(refunded.id, of: refunded.organization, refunded.bookLines))
        }
    }

    private func addALateChargeAndAnOrderForAnEvent() async throws {
        let rows = try model.contents.map { try ScannedEntry($0) }
        let sales: [Reservation] = try rows.filter { $0.table == .reservations }.map { try $0.record() }
        let sale = try require(sales.first { $0.isPaidOnline })
        let order: Order = try firstRow(of: .orders).record()
        _ = try await Database(model).transact { txn in
            var late = sale
            late.charged = sale.made
            try await txn.save(late, replacing: sale)
            var named = order
            named.details.event = sale.event
            try await txn.save(named, replacing: order)
        }
    }

    private func firstRow(of table: DomainCore.Table) throws -> ScannedEntry {
        try require(try model.contents.map { try ScannedEntry($0) }.first { $0.table == table })
    }
}
