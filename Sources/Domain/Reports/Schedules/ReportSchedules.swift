import DomainAccounts
package import DomainCalendar
package import DomainCore
import DomainQueries
package import KVStore

/// Creates, changes and deletes schedules. Every method requires a manager or an owner of the organization.
package struct ReportSchedules: Sendable {
    let access: ReportAccess

    private var database: Database { access.services.database }

    package struct Draft: Sendable {
        /// Nil for the caller's personal organization.
        package var organization: OrganizationID?
        package var source: ReportSource
        package var format: ReportFormat
        package var start: LocalDateTime
        /// Nil for the organization's time zone.
        package var timeZone: String?
        package var recurrence: String?
        package var period: ReportPeriod
        /// The members who get each report, even door staff. The author gets it only if they are listed.
        package var recipients: [UserID] = []
        /// Creates the schedule as if it had been down since this time. For simulations, which last less than a day.
        package var backdatedTo: Instant?

        package init(
            _ source: ReportSource,
            _ format: ReportFormat,
            start: LocalDateTime,
            timeZone: String?,
            recurrence: String?,
            period: ReportPeriod
        ) {
            self.source = source
            self.format = format
            self.start = start
            self.timeZone = timeZone
            self.recurrence = recurrence
            self.period = period
        }

        func organization(for user: UserID) -> OrganizationID { organization ?? .personal(user) }
    }

    /// A partial update. Nil properties are left unchanged.
    package struct Change: Sendable {
        package var source: ReportSource?
        package var format: ReportFormat?
        package var start: LocalDateTime?
        package var timeZone: String?
        package var recurrence: String??
        package var period: ReportPeriod?
        package var recipients: [UserID]?
        package var isActive: Bool?

        package init() {}
    }

    /// - Throws: `QueryError`; ``DomainError`` `invalid`, `unsupported-recurrence`, `forbidden` or
    ///   `too-many-schedules`; or ``TransactionError``.
    package func create(
        _ draft: Draft,
        by user: UserID,
        once key: RequestKey?,
        answer: (ReportSchedule) -> RecordedResponse
    ) async throws -> IdempotentResult {
        let organization = draft.organization(for: user)
        let id: ReportScheduleID = try await access.mint(for: organization)
        return try await Requests(access.services).run(key, RequestSubject(.reportSchedule, id)) { txn in
            try await access.requireOrganizer(user, of: organization, in: txn)
            try await access.services.recordSensitive(
                .reportScheduled,
                by: user,
                for: organization,
                subject: id.rawValue,
                in: txn
            )
            let now = try await txn.timeOfGrant()
            let zone = try await access.zone(named: draft.timeZone, of: organization, in: txn)
            var schedule = ReportSchedule(id, draft, timeZone: zone.name, by: user, at: now)
            try schedule.source.requireStorable(in: txn)
            try await schedule.source.resolve(for: organization, in: txn).validate(for: schedule.format)
            schedule.recipients = try await members(draft.recipients, of: organization, in: txn)
            try Self.normalizeTiming(of: &schedule)
            let others = try await txn.allRecords(ReportIndexEntry.self, under: ReportKeys.schedules(of: organization))
            guard others.count < ReportLimits.schedules else {
                throw DomainError(
                    .conflict,
                    "too-many-schedules",
                    "An organization can have \(ReportLimits.schedules) schedules. Delete one first."
                )
            }
            try Self.plan(&schedule, from: draft.backdatedTo ?? now)
            try await txn.insert(schedule)
            try await txn.scheduleRecheck(of: schedule)
            return answer(schedule)
        }
    }

    /// Lists an organization's schedules, oldest first.
    ///
    /// - Throws: ``DomainError`` `forbidden`, or ``TransactionError``.
    package func list(
        of organization: OrganizationID?,
        for user: UserID,
        _ page: PageRequest
    ) async throws -> Page<Stored<ReportSchedule>> {
        let snapshot = try await database.snapshot()
        let organization = organization ?? .personal(user)
        try await access.requireOrganizer(user, of: organization, in: snapshot)
        let list = ReportKeys.schedules(of: organization)
        let found = try await snapshot.page(ReportSchedule.ofOrganization, under: list, page)
        var schedules: [Stored<ReportSchedule>] = []
        for item in found.items { schedules.append(try await snapshot.current(item)) }
        return Page(items: schedules, places: found.places, next: found.next)
    }

    /// - Throws: ``DomainError`` `not-found`, or ``TransactionError``.
    package func schedule(_ id: ReportScheduleID, for user: UserID) async throws -> Stored<ReportSchedule> {
        let snapshot = try await database.snapshot()
        return try await snapshot.current(find(id, user, snapshot))
    }

    private func find(
        _ id: ReportScheduleID,
        _ user: UserID,
        _ view: some RecordView
    ) async throws -> Stored<ReportSchedule> {
        try await access.managed(at: ReportKeys.schedule(id), by: user, in: view, organization: \.organization)
    }

    /// Changes, pauses or resumes a schedule, and makes the user its owner, with whose rights it runs. Slots that
    /// passed during a pause are skipped. After a ``ScheduleHandover``, a manager may resume it only if the
    /// organization has no owner.
    ///
    /// - Parameter version: The version that the user last read, or nil for any.
    /// - Throws: `QueryError`; ``DomainError`` `not-found`, `forbidden`, `precondition-failed`, `invalid` or
    ///   `unsupported-recurrence`; or ``TransactionError``.
    package func change(
        _ id: ReportScheduleID,
        _ change: Change,
        seen version: Timestamp?,
        by user: UserID
    ) async throws -> Stored<ReportSchedule> {
        let committed = try await database.transact { txn -> (ReportSchedule, unchangedSince: Timestamp?) in
            let found = try await find(id, user, txn)
            guard found.version == version ?? found.version else { throw DomainError.stale }
            var schedule = try await txn.current(found).record
            try await apply(change, to: &schedule, in: txn)
            if schedule == found.record { return (schedule, found.version) }
            if found.record.pauseReason == .ownerLeft, schedule.pauseReason == nil {
                try await ScheduleHandover.requireOwner(user, toResume: schedule, in: txn)
            }
            var paused = found.record
            paused.pause(.requested)
            if schedule != paused {
                try await access.services.recordSensitive(
                    .reportScheduled,
                    by: user,
                    for: schedule.organization,
                    subject: id.rawValue,
                    in: txn
                )
            }
            let isPaused = found.record.pauseReason == nil && schedule.pauseReason != nil
            let losesRecipients = Set(schedule.recipients).isStrictSubset(of: found.record.recipients)
            if isPaused || losesRecipients { txn.allowDiskReserve() }
            schedule.owner = user
            schedule.changedAt = try await txn.timeOfGrant()
            try await txn.save(schedule, replacing: found.record)
            if schedule.nextAt != found.record.nextAt { try await txn.scheduleRecheck(of: schedule) }
            return (schedule, nil)
        }
        return Stored(committed.value.0, version: committed.value.unchangedSince ?? committed.timestamp)
    }

    private func apply(_ change: Change, to schedule: inout ReportSchedule, in txn: Transaction) async throws {
        let before = schedule
        // A client that sends back the migrated text of a query has not changed it.
        if let source = change.source, source.storedQuery == nil || source.storedQuery != schedule.source.query {
            try source.requireStorable(in: txn)
            schedule.source = source
        }
        schedule.format = change.format ?? schedule.format
        schedule.start = change.start ?? schedule.start
        schedule.timeZone = change.timeZone ?? schedule.timeZone
        schedule.recurrence = change.recurrence ?? schedule.recurrence
        schedule.period = change.period ?? schedule.period
        if change.source != nil || change.format != nil {
            try await schedule.source.resolve(for: schedule.organization, in: txn).validate(for: schedule.format)
        }
        if let recipients = change.recipients {
            schedule.recipients = try await members(recipients, of: schedule.organization, in: txn)
        }
        try Self.normalizeTiming(of: &schedule)
        let isRetimed =
            (schedule.start, schedule.timeZone, schedule.recurrence) != (
                before.start, before.timeZone, before.recurrence
            )
        let wasActive = before.pauseReason == nil
        switch (wasActive, change.isActive ?? wasActive) {
        case (true, false): schedule.pause(.requested)
        case (true, true) where isRetimed, (false, true):
            schedule.pauseReason = nil
            schedule.failures = 0
            // Slots that are overdue are still caught up, at their new times.
            try Self.plan(&schedule, from: min(await txn.now(), before.nextAt ?? .latest))
        default: break
        }
    }

    /// Deletes a schedule. Its reports remain.
    ///
    /// - Throws: ``DomainError`` `not-found`, or ``TransactionError``.
    package func delete(_ id: ReportScheduleID, by user: UserID) async throws {
        _ = try await database.transact { txn in
            txn.allowDiskReserve()
            try await txn.remove(find(id, user, txn).record)
        }
    }

    // MARK: Validation

    /// Validates the time zone and the recurrence, and replaces them with their canonical forms.
    private static func normalizeTiming(of schedule: inout ReportSchedule) throws(DomainError) {
        guard let zone = NamedTimeZone(schedule.timeZone) else { throw .unknownReportZone }
        schedule.timeZone = zone.name
        do {
            schedule.recurrence = try schedule.series().rule?.description
        } catch {
            let code = "unsupported-recurrence"
            throw DomainError(.invalid, code, error.reason, faults: [.init("/recurrence", code, error.reason)])
        }
    }

    private static func plan(_ schedule: inout ReportSchedule, from now: Instant) throws {
        guard let first = try schedule.slots(from: now).first(where: { _ in true }) else {
            throw DomainError.invalid("/start", "no-occurrence", "must lead to an occurrence in the future")
        }
        schedule.nextAt = first.instant
    }

    /// Returns the recipients without duplicates.
    private func members(
        _ users: [UserID],
        of organization: OrganizationID,
        in txn: Transaction
    ) async throws -> [UserID] {
        guard users.count <= ReportLimits.recipients else {
            throw DomainError.invalid("/recipients", "too-many", "must have at most \(ReportLimits.recipients) users")
        }
        var errors = ValidationErrorCollector()
        var members: [UserID] = []
        for (index, user) in users.enumerated() where !members.contains(user) {
            if try await access.organizers.isMember(user, of: organization, in: txn) {
                members.append(user)
            } else {
                errors.add("/recipients/\(index)", "not-a-member", "must be a member of the organization")
            }
        }
        try errors.finish()
        return members
    }
}
