import DomainAccounts
package import DomainCore
package import DomainDonations
package import DomainDonors
import KVStore

extension GiftAidDeclaration {
    /// A written or oral declaration, as staff enter it.
    package struct Draft: Sendable {
        package static let referenceCharacters = 1...200

        let donor: DonorID
        let details: TaxDetails
        let madeOn: CalendarDate
        let from: CalendarDate
        package var to: CalendarDate?
        package var isOral = false
        package var confirmedOn: CalendarDate?
        package var reference: String?

        package init(donor: DonorID, details: TaxDetails, madeOn: CalendarDate, from: CalendarDate) {
            self.donor = donor
            self.details = details
            self.madeOn = madeOn
            self.from = from
        }

        fileprivate func validate(today: CalendarDate) throws {
            var errors = ValidationErrorCollector()
            details.validateForGiftAid(under: "/details", &errors)
            if madeOn > today { errors.add("/madeOn", "out-of-range", "must not be in the future") }
            if let to, to < from { errors.add("/to", "out-of-range", "must not be before the first day") }
            if isOral != (confirmedOn != nil) {
                errors.add("/confirmedOn", "either-or", "must be given for an oral declaration, and for no other")
            } else if let confirmedOn, confirmedOn < madeOn || confirmedOn > today {
                errors.add("/confirmedOn", "out-of-range", "must be a day from the declaration to today")
            }
            try errors.finish()
        }
    }
}

extension GiftAid {
    /// Returns a page of one donor's declarations, or of all if `donor` is nil, newest first.
    package func declarations(of donor: DonorID?, _ page: PageRequest) async throws -> Page<GiftAidDeclaration> {
        if let donor { return try await snapshot().declarations(ofDonor: donor, of: organization, page) }
        let list = Table.giftAidDeclarations.rows(ownedBy: organization)
        return try await snapshot().records(GiftAidDeclaration.self, under: list, page).map(\.record)
    }

    package func declaration(_ id: GiftAidDeclarationID) async throws -> GiftAidDeclaration {
        try await snapshot().declaration(id, of: organization)
    }

    package func donor(_ id: DonorID) async throws -> Donor? { try await snapshot().donor(id, of: organization) }

    package func record(
        _ draft: GiftAidDeclaration.Draft,
        once key: RequestKey?,
        answer: (GiftAidDeclaration) -> RecordedResponse
    ) async throws -> IdempotentResult {
        let snapshot = try await snapshot()
        let charity = try await snapshot.charity(organization)
        let donor = try await snapshot.donor(draft.donor, of: organization)
        let request = GiftAidWording.request(from: draft.from, to: draft.to, to: charity.legalName)
        let new = GiftAidDeclaration(
            id: try await services.ids.mint(GiftAidDeclarationID.self),
            organization: organization,
            donor: draft.donor,
            user: donor?.records.first { $0.id == draft.donor }?.user,
            isVerified: true,
            method: draft.isOral ? .oral : .written,
            charity: charity.legalName,
            wording: request + " " + GiftAidWording.liability,
            declaredDetails: draft.details,
            madeOn: draft.madeOn,
            recordedAt: snapshot.timestamp.instant,
            from: draft.from,
            to: draft.to,
            confirmedOn: draft.confirmedOn,
            reference: draft.reference
        )
        return try await Requests(services).run(key, .init(.organizationChange, organization)) { txn in
            try await authorizeChange(in: txn)
            guard let donor, donor.name != nil, !donor.details.isCompany else {
                throw DomainError.invalid(
                    "/donorId",
                    "unknown-donor",
                    "must be a donor of the organization, and no company"
                )
            }
            try draft.validate(today: charity.day(at: new.recordedAt))
            try await txn.insert(new)
            try await log(.declarationRecorded, new.id.rawValue, in: txn)
            return answer(new)
        }
    }

    /// Changes the name or home address for future claims. Idempotent.
    package func correct(_ id: GiftAidDeclarationID, to details: TaxDetails) async throws -> GiftAidDeclaration {
        try await change(id, .declarationCorrected) { old, txn in
            var errors = ValidationErrorCollector()
            details.validateForGiftAid(under: "", &errors)
            try errors.finish()
            if details == old.details { return old }
            return try await txn.amend(old, GiftAidAmendment(kind: .corrected, at: txn.now(), details: details))
        }
    }

    /// Cancels a declaration and all other open declarations of its donor. Changes none of them if this declaration is
    /// void, or is already cancelled for that day.
    ///
    /// - Parameter day: The first day without Gift Aid; today if nil. If it is at most 30 days after the written
    ///   confirmation of an oral declaration, that declaration is undone from its start.
    package func cancel(_ id: GiftAidDeclarationID, from day: CalendarDate?) async throws -> GiftAidDeclaration {
        try await change(id, .declarationCancelled) { old, txn in
            try await txn.cancel(old, from: day, by: .staff, services.database.snapshot())
        }
    }

    /// Marks a declaration as one that was never valid, so the next claim reverses what was claimed under it.
    /// Idempotent.
    package func void(_ id: GiftAidDeclarationID) async throws -> GiftAidDeclaration {
        try await change(id, .declarationVoided) { old, txn in
            old.status == .void ? old : try await txn.amend(old, GiftAidAmendment(kind: .voided, at: txn.now()))
        }
    }

    private func change(
        _ id: GiftAidDeclarationID,
        _ action: ActivityAction,
        _ body: (GiftAidDeclaration, Transaction) async throws -> GiftAidDeclaration
    ) async throws -> GiftAidDeclaration {
        try await services.database.transact { txn in
            try await authorizeChange(in: txn)
            let old = try await txn.declaration(id, of: organization)
            let new = try await body(old, txn)
            if new != old { try await log(action, id.rawValue, in: txn) }
            return new
        }.value
    }
}
