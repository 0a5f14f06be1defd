import BackupFormat
import Domain
import Foundation
import KVStore
import ModelStore
import Synchronization
import TestAssertions
import Testing

@testable import DomainCommitments
@testable import DomainDonors
@testable import DomainTickets
@testable import GalactlBackup
@testable import GalactlCommands

/// The backup of release `a32339c`, which has used every capability, serves as the rehearsal.
@Suite struct CarryOverTests {
    private let rehearsal: ModelBackend
    private let live: ModelBackend

    init() async throws {
        let backup = try ReleasedBackup()
        defer { backup.remove() }
        let storage = FolderStorage(backup.folder + "/live")
        try await CarriedBackup(of: backup.chain, capabilities: Capabilities.all).write(to: storage)
        rehearsal = try .restored(from: backup.chain)
        live = try .restored(from: BackupChain(storage, key: nil) { FolderStorage($0) })
    }

    private func rows(_ model: ModelBackend) throws -> [String: [ScannedEntry]] {
        let catalog = TableCatalog(Capabilities.all)
        return try Dictionary(grouping: model.contents.map { try ScannedEntry($0) }) {
            catalog.declarations[try require(catalog.position(of: $0.key))].name
        }
    }

    @Test func theLiveDataPassVerification() async throws {
        let database = Database(live)
        try await Backfills(database, capabilities: Capabilities.all).complete()
        for breach in try await Verification(database).run().breaches { Issue.record("\(breach)") }
    }

    @Test func namespacesAreKeptWithTheirCounters() async throws {
        let backup = try ReleasedBackup()
        defer { backup.remove() }
        let cluster = FollowedModel()
        let storage = FolderStorage(backup.folder + "/namespaces")
        let rows = [
            BackupRow(key: [KeySpace.operators, 1], version: 5, .counter(1)),
            BackupRow(key: [KeySpace.namespaceCatalog, 1], version: 6, .bytes([1])),
            BackupRow(key: [KeySpace.namespaces, 1], version: 7, .counter(-3)),
        ]
        cluster.state.withLock { $0.writes = rows.map { ($0.version, $0) } }
        _ = try await BackupWriter(source: cluster, storage: storage, base: nil, key: nil).run()
        let chain = try BackupChain(storage, key: nil) { FolderStorage($0) }
        let carried = try CarriedBackup(of: chain, capabilities: Capabilities.all).entries.map(\.entry)
        expectEqual(carried, [.init(.bytes([1]), version: Timestamp(6)), .init(.counter(-3), version: Timestamp(7))])
    }

    @Test func theSetUpIsKeptWithItsIDsAndVersions() throws {
        let before = try rows(rehearsal)
        let after = try rows(live)
        for name in ["credentials", "organizations", "members", "organization-profiles", "events", "ticket-types"] {
            var original = try require(before[name], "\(name)")
            if name == "credentials" { try original.removeAll { UserID(try $0.number(at: 0)).isGuest } }
            expectEqual(after[name]?.map(\.keyBytes), original.map(\.keyBytes), "\(name)")
            expectEqual(after[name]?.map(\.version), original.map(\.version), "\(name)")
        }
    }

    @Test func moneyTicketsReceiptsAndGuestsAreLeftBehind() throws {
        let before = try rows(rehearsal)
        let after = try rows(live)
        let dropped = [
            "ledger-identity", "ledger-balances", "payments", "donations", "tickets", "issued-receipts",
            "offline-gifts", "jobs", "sessions",
        ]
        for name in dropped { expect(before[name] != nil && after[name] == nil, "\(name)") }
        let guests = try [before, after].map { try $0["users"]?.contains { try $0.record(User.self).id.isGuest } }
        expectEqual(guests, [true, false])
    }

    @Test func ticketsAreSignedWithNewKeys() throws {
        let keys = try [rehearsal, live].map { model in
            Set(try rows(model)["ticket-sales", default: []].map { try $0.record(TicketSales.self).publicKey })
        }
        expect(!keys[0].isEmpty)
        expectEqual(keys[0].count, keys[1].count)
        expect(keys[0].isDisjoint(with: keys[1]))
    }
}

@Suite struct CarryOverDeclarationTests {
    private enum Forgetful: Capability {
        static let tables: [any DeclaredTables] = [
            TableDeclaration(.extended(999), "prizes", key: "", value: .bytes("any"), personalData: .none)
        ]

        static func register(in registry: inout ServiceRegistry) {}
    }

    private func row(_ key: DomainKey, _ value: [UInt8] = [1]) -> EntryPage.Entry {
        EntryPage.Entry(key: key.bytes, entry: StoredEntry(.bytes(value), version: Timestamp(5)))
    }

    @Test func everyTableDeclaresWhetherItIsCarriedOver() {
        expectEqual(CarryOver(Capabilities.all).unlistedTables.sorted(), [])
    }

    @Test func aRowOfAnUnlistedTableFails() {
        var carryOver = CarryOver(Capabilities.all + [Forgetful.self])
        expectThrows(RecordError.self) { try carryOver.read(row(DomainKey(.extended(999), in: Bucket(0)))) }
    }

    @Test func theFirstDayAndTheLevelsAreKeptAndAWebhookIsNamed() throws {
        var book = ContactBook()
        book.firstDay = CalendarDate("2026-01-01")
        let kept = [
            row(DonorKeys.book(of: OrganizationID(7)), book.encoded),
            row(RaiseLevels.key(of: EventID(8)), RaiseLevels([500]).encoded),
        ]
        let webhooks = try require(TableCatalog(Capabilities.all).declarations.first { $0.name == "webhooks" })
        var carryOver = CarryOver(Capabilities.all)
        for entry in kept + [row(DomainKey(webhooks.table, in: Bucket(0)))] { try carryOver.read(entry) }
        let live = try carryOver.finish { ([], []) }
        expectAll(kept) { live.contains($0) }
        expectEqual(carryOver.toSetUpAgain, ["webhooks"])
    }
}
