package import DomainAccounts
import DomainCalendar
package import DomainCore
package import DomainDonors
import DomainPayments
package import KVStore

/// Whose data a query reads, and the values of its parameters. The period selects rows only where the query itself
/// refers to `:from` or `:to`.
package struct QueryScope: Hashable, Sendable {
    package var organization: OrganizationID
    /// The value of `:from`, or nil for the beginning of time.
    package var from: Instant?
    /// The value of `:to`, or nil for the end of time.
    package var to: Instant?
    /// The IANA name of the zone of local times, or nil for the organization's. The initializer's default is UTC.
    package var timeZone: String?
    /// Adds rows of earlier periods, if the query refers to `:from`.
    package var lateEntries: LateEntries?
    /// Whether the run also reads the rows before the period, for the opening balance of a statement.
    package var sumsOpeningBalance = false

    package init(organization: OrganizationID, from: Instant? = nil, to: Instant? = nil, timeZone: String? = "UTC") {
        self.organization = organization
        self.from = from
        self.to = to
        self.timeZone = timeZone
    }
}

/// A whole result.
package struct QueryResult: Sendable {
    /// The snapshot that was read.
    package let at: Timestamp
    package let columns: [QueryColumn]
    package let rows: [[QueryValue]]
    package let warnings: [QueryWarning]
    package let formatter: QueryFormatter

    package func encoded(as format: QueryEncoder.Format) -> [UInt8] {
        let encoder = QueryEncoder(format, columns: columns, at: at, formatter: formatter)
        return encoder.header(warnings: warnings) + encoder.encode(rows, after: 0) + encoder.footer()
    }
}

/// Runs queries over an organization's data. It changes none of that data.
///
/// Tables are computed from the records that exist, so a donation writes nothing for queries. A query reads only the
/// period that its filter allows (``PeriodFinder``): offline payments come from indexes by day, and other records from
/// a range of ids (``IDWindow``). A card gift that was settled days after its charge is found only once the
/// settlement's job has indexed it.
package struct Queries: Sendable {
    /// The time limit of a query whose caller waits for the result.
    package static let interactiveTimeout = Duration.seconds(5)

    private let services: Services
    private let organizers: any Organizers
    private let receipts: (any GiftReceiptProvider.Type)?
    private let books: (any BookProvider.Type)?
    let admission = QueryAdmission()

    package init(
        _ services: Services,
        organizers: any Organizers,
        receipts: (any GiftReceiptProvider.Type)? = nil,
        books: (any BookProvider.Type)? = nil
    ) {
        self.services = services
        self.organizers = organizers
        self.receipts = receipts
        self.books = books
    }

    /// Returns the snapshot at which to start a new run: `snapshot`, or a later one if the plan reads the books and
    /// entries were waiting for them. The caller must have checked who may read the organization's data.
    package func snapshot(
        for plan: QueryPlan,
        of organization: OrganizationID,
        after snapshot: Snapshot
    ) async throws -> Snapshot {
        guard plan.table == .books, let books else { return snapshot }
        return try await books.bookWaitingEntries(
            of: organization,
            through: nil,
            after: snapshot,
            in: services.database
        )
    }

    /// Starts or resumes a run. The caller must have checked who may read the organization's data, and the scope
    /// must name a time zone.
    ///
    /// - Throws: `invalid` for an unknown time zone, or a period that ends before it begins.
    package func start(
        _ plan: QueryPlan,
        _ scope: QueryScope,
        in snapshot: Snapshot,
        limits: QueryLimits,
        after cursor: QueryCursor? = nil
    ) throws(DomainError) -> QueryRun {
        guard let zone = scope.timeZone.flatMap({ NamedTimeZone($0) }) else {
            throw .invalid("/timeZone", "unknown-time-zone", "must be a name of the IANA time zone database")
        }
        if let from = scope.from, let to = scope.to, to < from {
            throw .invalid("/to", "out-of-range", "must not be before from")
        }
        return QueryRun(
            plan,
            scope,
            zone,
            in: snapshot,
            receipts: receipts,
            bookProvider: books,
            openBooks: { [books, database = services.database] selection in
                guard let books else { preconditionFailure("no capability keeps the books") }
                return try await books.openBooks(selection, in: snapshot, storingSumsIn: database)
            },
            limits: limits,
            after: cursor ?? QueryCursor()
        )
    }

    /// Runs `work`, which reads for a waiting caller, as one of the concurrent queries that ``QueryAdmission`` allows.
    /// It applies no time limit.
    package func admitted<Result>(_ user: UserID, _ work: () async throws -> Result) async throws -> Result {
        try admission.enter(user)
        defer { admission.leave(user) }
        return try await work()
    }

    /// Runs a query for a manager or an owner at the current time, within ``QueryLimits/interactive`` and
    /// ``interactiveTimeout``.
    ///
    /// - Throws: ``DomainError`` `forbidden`, also for an organization that does not exist, or `invalid`;
    ///   ``QueryError``; ``QueryLimitError``; or ``TransactionError``.
    package func run(_ query: String, _ scope: QueryScope, by user: UserID) async throws -> QueryResult {
        let plan = try QueryPlan(query)
        try admission.enter(user)
        defer { admission.leave(user) }
        var snapshot = try await services.database.snapshot()
        guard try await organizers.mayOrganize(user, for: scope.organization, in: snapshot) else {
            throw DomainError.forbidden
        }
        snapshot = try await self.snapshot(for: plan, of: scope.organization, after: snapshot)
        let deadline = max(services.now, snapshot.timestamp.instant).advanced(by: Self.interactiveTimeout)
        var scope = scope
        if scope.timeZone == nil { scope.timeZone = try await snapshot.bookZone(of: scope.organization).name }
        var run = try start(plan, scope, in: snapshot, limits: .interactive)
        var rows: [[QueryValue]] = []
        while let batch = try await run.next() {
            rows += batch.rows
            guard batch.isLast || services.now < deadline else { throw QueryLimitError.tooSlow }
        }
        return QueryResult(
            at: snapshot.timestamp,
            columns: plan.columns,
            rows: rows,
            warnings: plan.warnings(from: scope.from, to: scope.to) + run.warnings,
            formatter: run.formatter
        )
    }
}
