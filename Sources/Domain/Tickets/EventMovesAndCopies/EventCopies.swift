import DomainAccounts
package import DomainCore
package import DomainEvents
import KVStore

/// Copies an event, so that organizers can prepare next year's event from this year's.
package struct EventCopies: Sendable {
    let context: TicketContext
    let events: Events

    private var services: Services { context.services }

    /// Creates a draft in the same organization, with an event's details, story, ticket types, questions and tables.
    /// Blocked places that staff have given out are blocked again. Nothing else is copied: the dependents of
    /// `EventChange.Kind.copy` tell the organizer what stays behind.
    ///
    /// - Parameter starts: The new start. The end, and the dates of the ticket types, move with it by the rules of
    ///   ``EventShift``. If either event has no start, the copy has none of these dates.
    /// - Throws: ``DomainError`` `not-found`, also if the user is not an organizer, or `invalid`.
    package func copy(
        _ sourceID: EventID,
        name: String?,
        starts: Instant?,
        by user: UserID,
        once key: RequestKey?,
        answer: (Event) -> RecordedResponse
    ) async throws -> IdempotentResult {
        let snapshot = try await services.database.snapshot()
        let source = try await context.event(sourceID, organizedBy: user, or: .notFound, in: snapshot)
        var details = source.details
        details.name = name ?? details.name
        details.starts = starts
        details.ends = nil
        details.slug = nil
        let shift = EventShift(from: source.details, to: details)
        func moved(_ time: Instant?) -> Instant? { time.flatMap { shift?.shifted($0) } }
        details.ends = moved(source.details.ends)
        var errors = ValidationErrorCollector()
        details.validate(&errors)
        try errors.finish()
        var draft = Events.Draft(
            owner: user,
            organization: source.organization,
            currency: source.currency,
            details: details
        )
        draft.isDraft = true

        let offer = try await Offers.read(sourceID, snapshot)
        let plan = try await SeatingPlan.read(of: sourceID, snapshot)
        let ids = try await services.ids.mint(1 + (offer?.types.count ?? 0)).sorted()
        let id = EventID(ids[0])
        let secret = context.secrets.random(32)
        return try await Requests(services).run(key, .init(.event, id)) { txn in
            let event = try await events.make(draft, id: id, in: txn)
            if !plan.tables.isEmpty { txn.put(plan, at: SeatingPlan.key(of: id)) }
            guard let offer else { return answer(event) }
            let now = try await txn.now()
            var unblocked = offer.types.reduce(event.details.capacity ?? .max) { $0 - $1.details.blockedPlaces }
            let types = zip(offer.types, ids.dropFirst()).map { old, typeID in
                var details = old.details
                // The quantity or the capacity may have been lowered after such a ticket was cancelled.
                let again = min(
                    old.usedBlocked,
                    (details.quantity ?? .max) - details.blocked,
                    unblocked / details.admits
                )
                details.blocked += again
                unblocked -= again * details.admits
                details.saleEnds = moved(old.details.saleEnds)
                details.saleStarts = moved(old.details.saleStarts).map { min($0, details.saleEnds ?? .latest) }
                details.refundableUntil = moved(old.details.refundableUntil)
                return TicketType(id: TicketTypeID(typeID), of: event, details, made: now)
            }
            var sales = TicketSales(of: event, secret: secret, publicKey: context.signer.publicKey(of: secret))
            sales.typeCount = UInt64(types.count)
            sales.ends = event.details.overAt
            let successors = Dictionary(uniqueKeysWithValues: zip(offer.types.map(\.id), types.map(\.id)))
            sales.questions = try offer.sales.questions?.copy(for: successors)
            try txn.putOnSale(types, of: sales, isFirst: true)
            txn.put(sales, at: TicketKeys.sales(of: id))
            return answer(event)
        }
    }
}

extension TicketQuestions {
    /// Returns the questions for a copy of the event, whose ticket types have other ids. Removed questions are left
    /// out.
    fileprivate func copy(for types: [TicketTypeID: TicketTypeID]) throws -> TicketQuestions {
        let copies = questions.map { question in
            var copy = question
            copy.id = 0
            copy.type = question.type.flatMap { types[$0] }
            return copy
        }
        return try TicketQuestions(requiresNames: requiresNames, questions: copies)
            .replacing(TicketQuestions(), types: types.values.sorted())
    }
}
