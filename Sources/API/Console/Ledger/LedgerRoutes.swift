import APIRequestHandling
import APISiteServices
import HTTPTypes
import KVStore

/// The ledger, for administrators: the platform's account balances and all transfers.
///
/// Reading the transfers or the journal is a ``BulkRead``. It needs a recent login or an API key, and is noted in the
/// security log.
struct LedgerRoutes: PlatformRouteGroup {
    static let title = "Ledger"
    static let about = """
        All money moves by transfers between two accounts. `galactl ledger export` exports them for accounting \
        software.
        """
    static let problems: [ProblemKind] = []

    private let books: LedgerBooks
    private let database: Database
    private let events: Events
    private let sessions: Sessions

    init(_ services: APIServices, _ platform: Platform) {
        books = LedgerBooks(platform.services)
        database = platform.services.database
        events = platform.events
        sessions = services.sessions
    }

    var routes: [Route] {
        [
            Route(
                .get("/v1/ledger/balances"),
                "Returns the balances of the platform's own accounts.",
                for: .admins,
                acceptsTimestamp: true,
                reply: .value(Self.balances)
            ) { call in
                let found = try await books.balances(at: call.at)
                return Balances(at: found.at, items: found.balances)
            },
            Route(
                .get("/v1/ledger/transfers"),
                "Lists all transfers, in no particular order. Request all pages with the same `at`.",
                for: .admins,
                acceptsTimestamp: true,
                reply: .page(Self.transfer)
            ) { call in
                let page = try await sessions.perform(.ledgerExport, of: "ledger", call.context) {
                    try await books.transfers(call.page, at: call.at)
                }
                // Pin the snapshot, because an export may take longer than the store retains old versions.
                if let timestamp = call.at, page.next != nil { try? await database.pin(timestamp) }
                return page
            },
            Route(
                .get("/v1/ledger/journal"),
                "Lists the transfers that were posted in a period, with names and references, in no particular order.",
                details: "Request all pages with the same `at`. A page may be empty and still have a `nextCursor`.",
                for: .admins,
                acceptsTimestamp: true,
                query: [Self.from, Self.to, Self.zone],
                reply: .page(Self.journalEntry)
            ) { call in
                try await sessions.perform(.ledgerExport, of: "ledger", call.context) { try await journal(call) }
            },
        ]
    }

    // MARK: Journal

    private static let from = QueryParameter("from", .date, "The first day.")
    private static let to = QueryParameter("to", .date, "The last day.")
    private static let zone = QueryParameter("timeZone", .bytes(1...100, example: "Europe/Berlin"), "Defaults to UTC.")

    private struct JournalEntry: Sendable {
        let transfer: Stored<Transfer>
        let date: CalendarDate
        let eventName: String?
        let references: TransferReferences
    }

    private func journal(_ call: Call<Void>) async throws -> Page<JournalEntry> {
        let from = try call.parameter(Self.from)
        let to = try call.parameter(Self.to)
        guard let zone = NamedTimeZone(try call.parameter(Self.zone) ?? "UTC") else {
            throw DomainError.invalid("/timeZone", "unknown-time-zone", "must be a time zone such as Europe/Berlin")
        }
        if let from, let to, to < from {
            throw DomainError.invalid("/to", "out-of-range", "must not be before the first day")
        }
        let snapshot = try await database.snapshot(at: call.at)
        let page = try await books.transfers(call.page, at: snapshot.timestamp)
        if let timestamp = call.at, page.next != nil { try? await database.pin(timestamp) }
        let kept = zip(page.items, page.places).filter { transfer, _ in
            let date = zone.date(at: transfer.version.instant)
            return transfer.record.state == .posted && date >= from ?? date && date <= to ?? date
        }
        let origins = kept.map { TransferOrigin($0.0.record) }
        let named = try await events.events(origins.compactMap(\.account.event))
        let references = try await snapshot.references(of: origins)
        let entries = kept.indices.map { index in
            JournalEntry(
                transfer: kept[index].0,
                date: zone.date(at: kept[index].0.version.instant),
                eventName: origins[index].account.event.flatMap { named[$0]?.record.details.name },
                references: references[index]
            )
        }
        return Page(items: entries, places: kept.map(\.1), next: page.next)
    }

    // MARK: Schemas

    private static let journalEntry = ResponseSchema<JournalEntry>(
        "LedgerJournalEntry",
        [
            .member("transfer", transfer) { $0.transfer },
            .time("postedAt") { $0.transfer.version.instant },
            .member("date", .date, "The day of `postedAt` in `timeZone`.") { $0.date },
            .text("eventName", .orAbsent) { $0.eventName },
            .text("gatewayId", .orAbsent, "Absent for an anonymous gift.") { $0.references.gatewayID },
            .text("bankReference", .orAbsent) { $0.references.bankReference },
        ]
    )

    private struct Balances: Sendable {
        let at: Timestamp
        let items: [LedgerBooks.Balance]
    }

    private static let balances = ResponseSchema<Balances>(
        "LedgerBalances",
        [
            .member("at", .timestamp, "The snapshot timestamp, for use in `?at=`.") { $0.at },
            .member("items", .list(of: balance)) { $0.items },
        ]
    )

    private static let balance = ResponseSchema<LedgerBooks.Balance>(
        "LedgerBalance",
        [
            .choice("account", LedgerAccount.Platform.allCases.map(\.name)) { $0.account.name },
            .currency("currency") { $0.money.currency },
            .integer("amount", "Minor units. Assets and expenses are negative.") { $0.money.amount },
            .integer("held", "The amount held by pending transfers.") { $0.held },
        ]
    )

    private static let transfer = ResponseSchema<Stored<Transfer>>(
        "LedgerTransfer",
        [
            .id("id") { $0.record.id },
            .choice("kind", Transfer.NamedKind.allCases.map(\.name)) { $0.record.namedKind.name },
            .text("label", .orAbsent, "A more specific reason than `kind`, such as `settlement` or `write-off`.") {
                $0.record.labelName
            },
            .choice("state", ["pending", "posted", "voided", "expired"]) { $0.record.state.name },
            .text("debit", "The debited account. All wallets appear as one, to protect anonymous donors.") {
                $0.record.debit.bookName
            },
            .text("credit", "The credited account.") { $0.record.credit.bookName },
            .integer("amount") { $0.record.money.amount },
            .currency("currency") { $0.record.money.currency },
            .text("value", "The amount as a decimal number.") { $0.record.money.decimal },
            .time("createdAt") { $0.record.begun ?? $0.version.instant },
        ]
    )
}

extension LedgerAccount {
    /// The account's name in ledger exports, such as `wallets` or `causes:17`.
    fileprivate var bookName: String {
        switch self {
        case .wallet: "wallets"
        case .cause(let event): "causes:\(event)"
        case .eventSales(let event): "event-sales:\(event)"
        case .associate: "associates"
        case .platform(let account, _): account.name
        }
    }
}
