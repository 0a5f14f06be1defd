import DomainAccounts
import DomainCalendar
import DomainConfiguration
package import DomainCore
import DomainNotifications
import DomainPayments
import DomainQueries
import KVStore

/// Requests, lists and deletes reports. The jobs that write their files are in `Files/`.
package final class Reports: Sendable {
    let access: ReportAccess
    let settings: ClusterSettings
    let queries: Queries
    let notifier: Notifier
    let printer: any ReportPrinter
    let ledger: LedgerIdentity
    let quotas: Quotas
    let suspended = SuspendedReports()

    var services: Services { access.services }

    init(_ access: ReportAccess, _ registry: ServiceRegistry) {
        self.access = access
        settings = registry[ClusterSettings.self]
        queries = registry[Queries.self]
        notifier = Notifier(settings: registry[NotificationSettings.self])
        printer = registry[(any ReportPrinter).self]
        quotas = registry[Quotas.self]
        ledger = registry[Payments.self].ledger
    }

    /// A request for a report.
    package struct Draft: Sendable {
        /// Nil for the caller's personal organization.
        package var organization: OrganizationID?
        package var source: ReportSource
        package var format: ReportFormat
        package var from: Instant?
        package var to: Instant?
        /// Nil for the organization's time zone.
        package var timeZone: String?

        package init(_ source: ReportSource, _ format: ReportFormat, organization: OrganizationID? = nil) {
            self.source = source
            self.format = format
            self.organization = organization
        }
    }

    /// Queues a report. A user's request is checked and logged as a sensitive action.
    ///
    /// - Throws: `QueryError`; ``DomainError`` `invalid` or `forbidden`; or ``TransactionError``. The conflicts
    ///   `too-many-reports` and `storage-quota-exceeded` are not thrown if there is an idempotency key, but stored as
    ///   its result.
    package func request(
        _ draft: Draft,
        by user: UserID,
        once key: RequestKey?,
        answer: (Report) -> RecordedResponse
    ) async throws -> IdempotentResult {
        if let from = draft.from, let to = draft.to, to < from {
            throw DomainError.invalid("/to", "out-of-range", "must not be before from")
        }
        let organization = draft.organization ?? .personal(user)
        let id: ReportID = try await access.mint(for: organization)
        return try await Requests(services).run(key, RequestSubject(.report, id)) { txn in
            try await access.requireOrganizer(user, of: organization, in: txn)
            try await services.recordSensitive(
                .reportRequested,
                by: user,
                for: organization,
                subject: id.rawValue,
                in: txn
            )
            let zone = try await access.zone(named: draft.timeZone, of: organization, in: txn)
            try draft.source.requireStorable(in: txn)
            let content = try await draft.source.resolve(for: organization, in: txn)
            try content.validate(for: draft.format)
            try await quotas.requireStorage(1, for: user, in: txn)
            let report = Report(
                id,
                content,
                draft.format,
                organization: organization,
                period: (draft.from, draft.to),
                timeZone: zone.name,
                by: user,
                at: try await txn.now()
            )
            guard try await enqueue(report, waitingLimit: ReportLimits.waitingRequests, in: txn) else {
                throw DomainError(
                    .conflict,
                    "too-many-reports",
                    "\(ReportLimits.waitingRequests) reports are waiting. Try again when some have finished."
                )
            }
            return answer(report)
        }
    }

    // MARK: Reading

    /// Returns whether a member of an organization is one of its organizers.
    ///
    /// - Throws: ``DomainError`` `forbidden` for anybody else, or ``TransactionError``.
    package func isOrganizer(_ user: UserID, of organization: OrganizationID) async throws -> Bool {
        guard let found = try await isOrganizer(user, of: organization, in: services.database.snapshot()) else {
            throw DomainError.forbidden
        }
        return found
    }

    /// Returns a report to an organizer, or to a recipient who is still a member.
    ///
    /// - Throws: ``DomainError`` `not-found`, also for anybody else; or ``TransactionError``.
    package func report(_ id: ReportID, for user: UserID) async throws -> (report: Stored<Report>, isOrganizer: Bool) {
        try await find(id, for: user, in: services.database.snapshot())
    }

    private func find(
        _ id: ReportID,
        for user: UserID,
        in view: some RecordView
    ) async throws -> (report: Stored<Report>, isOrganizer: Bool) {
        guard let found = try await view.record(Report.self, at: ReportKeys.report(id)),
            let isOrganizer = try await isOrganizer(user, of: found.record.organization, in: view),
            isOrganizer || found.record.isShared(with: user)
        else { throw DomainError.notFound }
        return (found, isOrganizer)
    }

    /// Returns nil if the user is not a member.
    private func isOrganizer(
        _ user: UserID,
        of organization: OrganizationID,
        in view: some RecordView
    ) async throws(TransactionError) -> Bool? {
        if try await access.organizers.mayOrganize(user, for: organization, in: view) { return true }
        return try await access.organizers.isMember(user, of: organization, in: view) ? false : nil
    }

    /// Lists the reports that a member may read, newest first.
    ///
    /// - Parameters:
    ///   - organization: Defaults to that of the schedule, or else to the user's personal one.
    ///   - schedule: Selects the reports of a schedule. Another organization's schedule has none.
    /// - Throws: ``DomainError`` `forbidden`, or ``TransactionError``.
    package func list(
        of organization: OrganizationID?,
        schedule: ReportScheduleID? = nil,
        for user: UserID,
        _ page: PageRequest
    ) async throws -> Page<Stored<Report>> {
        let snapshot = try await services.database.snapshot()
        var owner = organization ?? .personal(user)
        guard var isOrganizer = try await isOrganizer(user, of: owner, in: snapshot) else {
            throw DomainError.forbidden
        }
        let index = schedule == nil ? Report.ofOrganization : Report.bySlot
        let list = schedule.map(ReportKeys.slots(of:)) ?? ReportKeys.reports(of: owner)
        if schedule != nil {
            let slots = ListCursor(pageSize: 1) { try await snapshot.records(ReportIndexEntry.self, under: list, $0) }
            owner = try await slots.first()?.record.organization ?? owner
            guard owner == organization ?? owner, let role = try await self.isOrganizer(user, of: owner, in: snapshot)
            else { return Page(items: [], places: [], next: nil) }
            isOrganizer = role
        }
        if isOrganizer { return try await snapshot.page(index, under: list, page) }
        return try await page.select(
            where: { $0.record.isShared(with: user) },
            in: { part throws(TransactionError) in
                try await snapshot.page(index, under: list, part)
            }
        )
    }

    /// Returns the file of a report that is ready. The download is logged as sensitive, and may need a recent login.
    ///
    /// - Throws: ``DomainError`` `not-found`, `not-ready` or `expired`; or ``TransactionError``.
    package func file(of id: ReportID, for user: UserID) async throws -> ReportFile {
        let report = try await report(id, for: user).report.record
        switch report.status {
        case .ready:
            try await services.recordSensitive(
                .reportExported,
                by: user,
                for: report.organization,
                subject: id.rawValue
            )
            return ReportFile(report: report, database: services.database)
        case .expired: throw DomainError(.gone, "expired", "The report has expired. Request it again.")
        case .failed: throw DomainError(.conflict, "not-ready", "The report has failed, and has no file.")
        case .queued, .running: throw DomainError(.conflict, "not-ready", "The report is \(report.status.name).")
        }
    }

    // MARK: Deleting

    /// Deletes a report and its file, and stops it if it is running.
    ///
    /// - Throws: ``DomainError`` `not-found`, or `forbidden` for a recipient; or ``TransactionError``.
    package func delete(_ id: ReportID, by user: UserID) async throws {
        _ = try await services.database.transact { txn in
            txn.allowDiskReserve()
            let (found, isOrganizer) = try await find(id, for: user, in: txn)
            guard isOrganizer else { throw DomainError.forbidden }
            try await remove(found.record, in: txn)
        }
    }

    func remove(_ report: Report, in txn: Transaction) async throws(TransactionError) {
        var report = report
        if report.status.isUnfinished { try await dequeue(report, in: txn) }
        try await txn.remove(report)
        try await report.deleteFile(at: services.now, in: txn)
    }
}

extension RequestSubject.Kind {
    static let report = RequestSubject.Kind(180)
    static let reportDefinition = RequestSubject.Kind(181)
    static let reportSchedule = RequestSubject.Kind(182)
}
