import Domain
import DomainHarness
import KVStore
import ModelStore
import NIOConcurrencyHelpers
import TestAssertions
import Testing

@testable import DomainCore
@testable import DomainSupport

/// Support cases on a model store that counts the rows read, with the requester Jo and the agent Gil.
struct SupportFixture: DomainFixture {
    let model: ModelBackend
    let registry: ServiceRegistry
    /// These workers run only the jobs that index, and drop notifications.
    let workers: JobWorkers
    let jo: Actor
    let gil: Actor
    private let backend: CountingBackend

    static let response = RecordedResponse(status: 200, content: [])

    var cases: SupportCases { registry[SupportCases.self] }
    var services: Services { registry.services }

    init() async throws {
        let fixture = TestDomain()
        model = fixture.model
        backend = CountingBackend(model: model)
        let services = Services(database: Database(backend), ids: fixture.services.ids)
        registry = ServiceRegistry(testing: services)
        let dropped = JobHandler.commit(SupportFact.self) { _, _ in { _ in } }
        let indexing = [
            SupportMergeIndexing.handler(services.database), SupportRenameIndexing.handler(services.database),
        ]
        workers = JobWorkers(services, JobHandlers(indexing + [dropped]), .init(sleep: { _ in }))
        jo = try await fixture.user("joanna").actor
        gil = try await fixture.user("gil", roles: [.donor, .agent]).actor
    }

    /// Replaces the store with frozen rows, and migrates them.
    func migrate(_ name: String) async throws { try await FrozenRows(name).migrate(in: model, services) }

    /// Drops the rows that cases lack below level 4, and has the migrations write them again.
    func rebuildIndexes() async throws {
        try await runJobs()
        let derived: [Table] = [.supportSearchTexts, .supportWords, .supportDeadlines, .supportCasesOfAddresses]
        let kept = try model.contents.filter { try !derived.contains(KeyReader($0.key).table) }
        model.replaceContents(with: kept, elapsedNanoseconds: 0)
        try await Backfills(database, capabilities: [SupportCapability.self]).complete()
    }

    @discardableResult
    func open(_ subject: String, _ text: String = "Hi", by requester: SupportParty? = nil) async throws -> SupportCase {
        try await database.transact { try await open(subject, text, by: requester, in: $0) }.value
    }

    func open(
        _ subject: String,
        _ text: String = "Hi",
        by requester: SupportParty? = nil,
        in txn: Transaction
    ) async throws -> SupportCase {
        let ids = try await registry.services.ids.mint(2)
        let first = SupportMessageDraft(SupportMessageID(ids[0]), text: text, author: requester ?? .user(jo.user))
        return try await cases.open(SupportCaseID(ids[1]), subject: subject, first, in: txn)
    }

    func say(_ text: String, in found: SupportCase) async throws {
        _ = try await cases.post(.init(text: text), to: found.id, by: jo, once: nil) { _ in Self.response }
    }

    func note(_ text: String, in found: SupportCase) async throws {
        _ = try await cases.post(.init(text: text, isInternal: true), to: found.id, by: gil, once: nil) { _ in
            Self.response
        }
    }

    func take(_ step: SupportCases.Step, in found: SupportCase) async throws {
        _ = try await cases.take(step, in: found.id, by: gil, once: nil) { _ in Self.response }
    }

    func merge(_ found: SupportCase, into target: SupportCase) async throws {
        _ = try await cases.merge(found.id, into: target.id, by: gil, once: nil) { _ in Self.response }
    }

    func edit(_ found: SupportCase, _ change: (inout SupportCases.Edit) -> Void) async throws {
        var edit = SupportCases.Edit()
        change(&edit)
        _ = try await cases.edit(found.id, edit, seen: cases.read(found.id, for: gil).stored.version, by: gil)
    }

    /// Returns the subjects of a whole list, which it reads in small pages.
    func list(as actor: Actor? = nil, _ select: (inout SupportCaseFilter) -> Void) async throws -> [String] {
        var filter = SupportCaseFilter()
        select(&filter)
        let all = ListCursor(pageSize: 7) { [filter] in try await cases.list(filter, for: actor ?? gil, $0) }
        return try await all.collect().map(\.record.subject)
    }

    func search(_ words: String, as actor: Actor? = nil) async throws -> [String] {
        try await list(as: actor) { $0.words = words }
    }

    /// Returns the number of rows read for the agent's first page of 20, and checks the number of results.
    func cost(results: Int, _ select: (inout SupportCaseFilter) -> Void) async throws -> Int {
        var filter = SupportCaseFilter()
        select(&filter)
        backend.rows.withLockedValue { $0 = 0 }
        let page = try await cases.list(filter, for: gil, PageRequest(limit: 20))
        expectEqual(page.items.count, results)
        expectEqual(page.next != nil, results == 20)
        return backend.rows.withLockedValue { $0 }
    }
}

private struct CountingBackend: ForwardingBackend {
    let model: ModelBackend
    let rows = NIOLockedValueBox(0)

    func read(
        _ keys: [[UInt8]],
        at timestamp: Timestamp,
        patience: Duration
    ) async throws(TransactionError) -> [StoredEntry?] {
        rows.withLockedValue { $0 += keys.count }
        return try await model.read(keys, at: timestamp, patience: patience)
    }

    func scan(
        _ range: KeyRange,
        at timestamp: Timestamp,
        limit: ScanLimit,
        patience: Duration
    ) async throws(TransactionError) -> EntryPage {
        let page = try await model.scan(range, at: timestamp, limit: limit, patience: patience)
        rows.withLockedValue { $0 += max(1, page.entries.count) }
        return page
    }
}
