import DomainAccounts
import DomainCalendar
package import DomainCore
import KVStore

extension GiftAid {
    /// The gifts that a claim may add. A claim adjusts earlier claims regardless of the selection.
    package struct Selection: Sendable {
        let from: CalendarDate?
        let to: CalendarDate?
        /// Whether to include imported gifts, which their earlier platform may already have claimed.
        let includesImported: Bool
        /// Whether staff confirm that merged donors with different last names are one person each.
        let includesOtherNames: Bool

        package init(from: CalendarDate?, to: CalendarDate?, includesImported: Bool, includesOtherNames: Bool) {
            self.from = from
            self.to = to
            self.includesImported = includesImported
            self.includesOtherNames = includesOtherNames
        }

        /// Returns the first day whose gifts are in time with some financial year.
        static func earliestDay(today: CalendarDate) -> CalendarDate {
            today.adding(-GiftAid.claimYears - 1, .year).adding(days: 1)
        }

        /// Returns the selected days, by default the last four years. A gift of the fifth year may still be in time,
        /// but that depends on the charity's financial year, so a preview lists it, and staff add it with `from`.
        func days(today: CalendarDate) throws -> ClosedRange<CalendarDate> {
            let first = from ?? today.adding(-GiftAid.claimYears, .year)
            guard first >= Self.earliestDay(today: today), first <= today else {
                throw DomainError.invalid("/from", "out-of-range", "must be a day of the past five years")
            }
            guard first <= to ?? today else {
                throw DomainError.invalid("/to", "out-of-range", "must not be before the first day")
            }
            return first...min(to ?? today, today)
        }
    }

    /// Returns a page of the claims, newest first.
    package func claims(_ page: PageRequest) async throws -> Page<GiftAidClaim> {
        let list = Table.giftAidClaims.rows(ownedBy: organization)
        return try await snapshot().records(GiftAidClaim.self, under: list, page).map(\.record)
    }

    package func schedule(_ id: GiftAidClaimID) async throws -> GiftAidSchedule {
        try await snapshot().giftAidSchedule(id, of: organization)
    }

    /// Like ``schedule(_:)``, and records the export in the activity log.
    ///
    /// - Throws: `claim-withdrawn`, because its gifts may be in a later claim.
    package func export(_ id: GiftAidClaimID) async throws -> GiftAidSchedule {
        let found = try await schedule(id)
        if found.claim.isWithdrawn { throw DomainError(.conflict, "claim-withdrawn", "The claim is withdrawn.") }
        try await services.recordSensitive(.claimExported, by: user, for: organization, subject: id.rawValue)
        return found
    }

    /// Returns the claim that would be made now, and stores nothing.
    package func preview(_ selection: Selection) async throws -> GiftAidSchedule {
        try await GiftAidPlanner(of: organization, in: snapshot()).schedule(for: selection)
    }

    /// Plans, stores and books the next claim, which staff submit to HMRC themselves. If a gift changes in the
    /// meantime, the following claim makes up the difference.
    ///
    /// - Throws: `nothing-to-claim`, also if there are only adjustments, which HMRC does not accept; `later-claim`.
    package func claim(
        _ selection: Selection,
        once key: RequestKey?,
        answer: (GiftAidClaim) -> RecordedResponse
    ) async throws -> IdempotentResult {
        let planner = try await GiftAidPlanner(of: organization, in: snapshot())
        return try await store(planner.schedule(for: selection), after: planner.claims, once: key, answer: answer)
    }

    /// - Parameter earlier: The claims from which the schedule was planned. The method throws `later-claim` if they
    ///   have changed since.
    func store(
        _ schedule: GiftAidSchedule,
        after earlier: [GiftAidClaim],
        once key: RequestKey?,
        answer: (GiftAidClaim) -> RecordedResponse
    ) async throws -> IdempotentResult {
        try await Requests(services).run(key, .init(.organizationChange, organization)) { txn in
            try await authorizeChange(in: txn)
            guard try await txn.giftAidClaims(of: organization) == earlier else {
                throw DomainError(.conflict, "later-claim", "Another claim has just been made or withdrawn.")
            }
            if schedule.gifts.isEmpty {
                let isWaiting = !schedule.olderGifts.isEmpty || !schedule.otherNames.isEmpty
                let detail = isWaiting ? "The preview lists gifts that need your decision." : "No gift can be claimed."
                throw DomainError(.conflict, "nothing-to-claim", detail)
            }
            try await txn.save(schedule, replacing: nil)
            try await txn.book(schedule)
            try await log(.claimMade, schedule.claim.id.rawValue, in: txn)
            return answer(schedule.claim)
        }
    }

    /// Withdraws a claim that HMRC has not accepted, so that the next claim has its lines again. Idempotent.
    ///
    /// - Throws: `later-claim` unless the claim is the latest, because each claim builds on all earlier ones;
    ///   `illegal-transition` if the claim is paid.
    package func withdraw(_ id: GiftAidClaimID) async throws -> GiftAidClaim {
        try await services.database.transact { txn in
            try await authorizeChange(in: txn)
            let old = try await txn.giftAidSchedule(id, of: organization)
            if old.claim.isWithdrawn { return old.claim }
            guard old.claim.paidOn == nil else {
                let detail = "HMRC has paid this claim. If it has not, clear the day of its payment first."
                throw DomainError(.conflict, "illegal-transition", detail)
            }
            guard try await txn.giftAidClaims(of: organization).first(where: { !$0.isWithdrawn })?.id == id else {
                throw DomainError(.conflict, "later-claim", "Only the latest claim can be withdrawn.")
            }
            var new = old
            new.claim.isWithdrawn = true
            try await txn.save(new, replacing: old)
            try await txn.book(new)
            try await log(.claimWithdrawn, id.rawValue, in: txn)
            return new.claim
        }.value
    }
}
