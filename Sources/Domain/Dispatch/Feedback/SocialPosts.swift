package import DomainAccounts
package import DomainCore
import KVStore

/// Takes posts from social networks and attaches them to orders. A post that tags an order becomes its feedback at
/// once, whoever wrote it. Any other post waits in *quarantine* until an admin assigns it.
package struct SocialPosts: Sendable {
    let services: Services

    /// Stores a post whose sender the route has authenticated. A repeated post changes nothing.
    package func receive(_ content: SocialPost.Content) async throws -> SocialPost {
        let id: SocialPostID = try await services.ids.mint()
        let key = SocialPost.key(of: content)
        return try await services.database.transact { txn in
            if let earlier = try await txn.record(SocialPostEntry.self, at: key)?.record {
                return try await find(earlier.id, txn)
            }
            var post = SocialPost(id, content, at: try await txn.now())
            for order in SocialPost.taggedOrders(in: content.text ?? "") where post.order == nil {
                post.order = try await txn.order(order)?.record.id
            }
            try await save(post, replacing: nil, txn)
            return post
        }.value
    }

    /// Lists posts for an admin, newest first.
    ///
    /// - Throws: `forbidden`, or a store error.
    package func list(
        _ status: SocialPost.Status?,
        for actor: Actor,
        _ page: PageRequest
    ) async throws -> Page<SocialPost> {
        guard actor.isAdmin else { throw DomainError.forbidden }
        let snapshot = try await services.database.snapshot()
        let indexes = (status.map { [$0] } ?? SocialPost.Status.allCases).map(SocialPost.keys(withStatus:))
        return try await snapshot.page(SocialPost.byStatus, under: indexes, page).map(\.record)
    }

    /// Attaches a post to an order, and detaches it from the one that it had. Nil returns it to quarantine.
    ///
    /// - Throws: ``DomainError`` (`forbidden`, `not-found`, `invalid`), or a store error.
    package func assign(_ id: SocialPostID, to order: OrderID?, by actor: Actor) async throws -> SocialPost {
        guard actor.isAdmin else { throw DomainError.forbidden }
        return try await services.database.transact { txn in
            let old = try await find(id, txn)
            guard old.order != order else { return old }
            if let order, try await txn.order(order) == nil {
                throw DomainError.invalid("/orderId", "unknown", "must be the id of an order")
            }
            var post = old
            post.order = order
            try await save(post, replacing: old, txn)
            return post
        }.value
    }

    private func find(_ id: SocialPostID, _ txn: Transaction) async throws -> SocialPost {
        guard let post = try await txn.record(SocialPost.self, at: SocialPost.key(id))?.record else {
            throw DomainError.notFound
        }
        return post
    }

    private func save(_ post: SocialPost, replacing old: SocialPost?, _ txn: Transaction) async throws {
        try await txn.save(post, replacing: old)
        if let before = old?.order { txn.delete(OrderFeedback.key(of: before, from: post.id)) }
        guard let order = post.order else { return }
        let feedback = OrderFeedback(on: order, .post(post.id), at: post.receivedAt)
        txn.put(feedback, at: feedback.key)
    }
}
