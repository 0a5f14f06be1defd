package import DomainAccounts
package import DomainCore
import KVStore

/// Takes and lists the feedback on orders.
package struct OrderFeedbacks: Sendable {
    let context: DispatchContext

    /// Feedback, with its post if it came from a social network.
    package struct Item: Hashable, Sendable {
        package let feedback: OrderFeedback
        package let post: SocialPost?

        package var comment: String? { post?.content.text ?? feedback.comment }
    }

    /// Records a party's rating of the other party, and updates that party's mean in the same commit.
    ///
    /// - Throws: ``DomainError`` (`not-found`, `forbidden`, `invalid`, `already-rated`, `feedback-closed`), or a store
    ///   error.
    package func give(
        rating: Int,
        comment: String?,
        on id: OrderID,
        by actor: Actor,
        once key: RequestKey?,
        answer: (Item) -> RecordedResponse
    ) async throws -> IdempotentResult {
        try Self.validate(rating, comment)
        return try await Requests(context.services).run(key, .init(.changedOrder, id)) { txn in
            let (found, role) = try await txn.order(id, for: actor, context)
            let now = try await txn.now()
            let source = OrderFeedback.Source.party(actor.user, role, rating: rating)
            let feedback = OrderFeedback(on: id, source, comment: comment == "" ? nil : comment, at: now)
            let isRepeated = try await txn.get(feedback.key.bytes) != nil
            if let refusal = Self.refusal(found.record, role, isRepeated: isRepeated, at: now) { throw refusal }
            txn.put(feedback, at: feedback.key)

            let rated = found.record.rated(by: role)
            var ratings = try await txn.dispatchRating(of: rated.user, as: rated.role)
            ratings.add(rating)
            txn.put(ratings, at: DispatchRating.key(of: rated.user, as: rated.role))
            if feedback.isComplaint { try await txn.fileComplaint(feedback, on: found.record) }
            return answer(Item(feedback: feedback, post: nil))
        }
    }

    /// Lists the requester's feedback, the associate's, and then the posts, oldest first. Managers see all. A party
    /// sees the other's rating only after giving their own or after the time for feedback, and never sees a
    /// *complaint*, which is a rating of 1 or 2.
    ///
    /// - Throws: `not-found`, or a store error.
    package func list(of id: OrderID, for actor: Actor, _ page: PageRequest = PageRequest()) async throws -> Page<Item>
    {
        let snapshot = try await context.services.database.snapshot()
        let (order, role) = try await snapshot.order(id, for: actor, context)
        let hidden = try await hiddenAuthor(on: order.record, from: actor.user, as: role, snapshot)
        let found: Page<Stored<OrderFeedback>> = try await page.select(
            where: { hidden == nil || $0.record.role != hidden },
            in: { part throws(TransactionError) in try await snapshot.records(under: OrderFeedback.keys(of: id), part) }
        )
        let keys = found.items.compactMap(\.record.post).map(SocialPost.key)
        let posts: [Stored<SocialPost>] = try await snapshot.records(at: keys)
        var remaining = posts.map(\.record)[...]
        let items = found.items.map {
            Item(feedback: $0.record, post: $0.record.post == nil ? nil : remaining.popFirst())
        }
        return Page(items: items, places: found.places, next: found.next)
    }

    /// Returns the role whose rating a user may not read, if there is one.
    private func hiddenAuthor(
        on order: Order,
        from user: UserID,
        as role: Order.Role,
        _ snapshot: Snapshot
    ) async throws -> Order.Role? {
        let key = OrderFeedback.key(of: order.id, by: order.rated(by: role).role)
        guard role != .manager, let other = try await snapshot.record(OrderFeedback.self, at: key)?.record,
            try await !snapshot.shows(other, on: order, to: role),
            try await !context.organizers.mayOrganize(user, for: order.organization, in: snapshot)
        else { return nil }
        return other.role
    }

    @inline(never) private static func validate(_ rating: Int, _ comment: String?) throws(DomainError) {
        var errors = ValidationErrorCollector()
        if !OrderLimits.ratings.contains(rating) { errors.add("/rating", "out-of-range", "must be from 1 to 5") }
        if let comment { errors.check("/comment", comment, characters: OrderLimits.commentCharacters, lines: true) }
        try errors.finish()
    }

    private static func refusal(_ order: Order, _ role: Order.Role, isRepeated: Bool, at now: Instant) -> DomainError? {
        if role == .manager { return .forbidden }
        if isRepeated { return DomainError(.conflict, "already-rated", "The caller has rated this order.") }
        guard let end = order.feedbackUntil else {
            return DomainError(.conflict, "feedback-closed", "Only a closed order can be rated.")
        }
        return now <= end ? nil : DomainError(.conflict, "feedback-closed", "The order closed over 30 days ago.")
    }
}
