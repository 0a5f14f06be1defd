import DomainAccounts
package import DomainCore
package import DomainDonors
import KVStore

/// The operations of an organization's managers on a ``YearEnd``. They name donors, so the admin role gives no access.
extension YearlyStatements {
    /// - Parameter year: Nil for the current tax year.
    package func yearEnd(_ year: Int?, of id: OrganizationID, for user: UserID) async throws -> YearEnd {
        let snapshot = try await snapshot(of: id, for: user)
        let year = if let year { year } else { currentYear(of: try await snapshot.profile(of: id)) }
        return try await snapshot.record(at: YearEnd.key(id, year: year))?.record
            ?? YearEnd(id, year: year, by: user, at: services.now)
    }

    /// Returns a page of the donors for whom the last task left work to do. A deleted donor's row has a nil `donor`.
    package func donors(
        of state: YearEnd,
        _ request: PageRequest,
        for user: UserID
    ) async throws -> Page<(row: YearEndRow, donor: Donor?)> {
        let snapshot = try await snapshot(of: state.organization, for: user)
        let page = try await snapshot.records(YearEndRow.self, under: state.list, request).map(\.record)
        var donors = try await snapshot.donors(page.items.map(\.donor), of: state.organization)[...]
        return page.map { ($0, donors.removeFirst()) }
    }

    /// Starts a task, which jobs then run. A year's earlier task must have finished or, unless the new task is
    /// `confirmPost`, have made no step for ten minutes.
    ///
    /// - Throws: `invalid`, `not-found`, `forbidden`, `organization-hidden`, `year-end-running`, `year-end-changed`,
    ///   `letters-not-printed`, or a store error.
    package func start(
        _ request: YearEnd.Request,
        of id: OrganizationID,
        by user: UserID,
        once key: RequestKey?,
        answer: (YearEnd) -> RecordedResponse
    ) async throws -> IdempotentResult {
        try await Requests(services).run(key, .init(.organizationChange, id)) { txn in
            try await services.require(.manager, in: id, Actor(user: user, roles: []), txn)
            if request.task == .issue { try await txn.requireNotHidden(id) }
            try check(request.year, await txn.profile(of: id))
            let now = try await txn.now()
            var state = YearEnd(id, year: request.year, by: user, at: now)
            if let old = try await txn.record(YearEnd.self, at: state.key) {
                state = old.record
            } else {
                let mailing = StatementMailing.key(id, year: request.year)
                state.earlierMailing = try await txn.record(StatementMailing.self, at: mailing)?.record.startedAt
            }
            try state.begin(request, by: user, at: now)
            txn.put(state, at: state.key)
            try txn.schedule(YearEndStep(state), at: Home(of: id), due: services.now)
            try await txn.recordAction(of: user, for: id)
            if request.task != .check {
                let action: ActivityAction = request.task == .issue ? .yearEndIssued : .yearEndPosted
                try await services.recordActivity(action, by: user, for: id, in: txn)
            }
            return answer(state)
        }
    }

    func snapshot(of id: OrganizationID, for user: UserID) async throws -> Snapshot {
        let snapshot = try await services.database.snapshot()
        try await services.require(.manager, in: id, Actor(user: user, roles: []), snapshot)
        return snapshot
    }
}

extension YearEnd {
    @inline(never) fileprivate mutating func begin(_ request: Request, by user: UserID, at now: Instant) throws {
        guard isFinished || isStalled(at: now) else {
            throw DomainError(.conflict, "year-end-running", "This year is being worked on. Wait until that is done.")
        }
        if request.task == .confirmPost {
            guard let revision = request.revision else {
                throw DomainError.invalid("/revision", "required", "must be the one whose letters you have printed")
            }
            guard isFinished, step == revision, step > 0 else {
                throw DomainError(.conflict, "year-end-changed", "The letters have changed. Print them again first.")
            }
            guard hasPrinted || self[.letters] == 0 else {
                let detail = "No letter has been printed. Download the letters first, or check again if none is left."
                throw DomainError(.conflict, "letters-not-printed", detail)
            }
            phase = .confirming
        } else {
            phase = .clearing
            counts = Count.allCases.map { _ in 0 }
            totals = []
            hasPrinted = false
        }
        task = request.task
        author = user
        updatedAt = now
        cursor = nil
        step = step + 1
    }
}

extension ActivityAction {
    fileprivate static let yearEndIssued = ActivityAction("year-end-issued", "issued the documents of a year end")
    fileprivate static let yearEndPosted = ActivityAction("year-end-posted", "posted the letters of a year end")
}
