import DomainAccounts
import DomainCore
import DomainPositions
import KVStore

/// An order's place, notes and all that is said about it are its requester's data. An associate's data is their own
/// comment.
extension Orders {
    static let personalData: [PersonalDataPart] = [
        .export("orders", exportOrders),
        .export("orderFeedback") { try await exportFeedback($0) { _, own in own } },
        .export("orderFeedbackReceived") { try await exportFeedback($0) { order, own in order.rated(by: own).role } },
        .export("orderRatings") { context in
            var rows: [ExportValue] = []
            for role in [Order.Role.requester, .associate] {
                let rating = try await context.snapshot.dispatchRating(of: context.user, as: role)
                guard rating.count > 0 else { continue }
                let count = Int64(rating.count)
                let sum = Int64(rating.sum)
                rows.append(["role": .text(role.name), "count": .integer(count), "sum": .integer(sum)])
            }
            return (rows, nil)
        },
        .begin { user, _ in { try await requireNoOpenOrders(of: user, $0) } },
        .each("orders", under: OrderKeys.orders(ofParty:), erase),
    ]

    private static func requireNoOpenOrders(of user: UserID, _ txn: Transaction) async throws {
        for owner in [OrderKeys.Owner.user(user), .organization(.personal(user))] {
            let index = OrderKeys.index(.open, of: owner)
            let open = ListCursor(pageSize: 1) { try await txn.entries(under: index, $0) }
            guard try await open.isEmpty() else { throw DomainError.openOrders }
        }
    }

    // MARK: Export

    private static func orders(in context: ExportContext) async throws -> ([Order], [UInt8]?) {
        let list = OrderKeys.orders(ofParty: context.user)
        let page = try await context.snapshot.page(Order.lists, under: list, context.page)
        return (page.items.map(\.record), page.next)
    }

    @Sendable private static func exportOrders(_ context: ExportContext) async throws -> ([ExportValue], [UInt8]?) {
        let (orders, next) = try await orders(in: context)
        return (orders.map { row(of: $0, for: context.user) }, next)
    }

    private static func row(of order: Order, for user: UserID) -> ExportValue {
        var details = order.details
        if user != order.requester { details.erase() }
        let place: ExportValue? = details.place.map { ExportValue($0) }
        let minutes: Int64? = order.minutes.map { Int64($0) }
        return [
            "id": ExportValue(order.id), "requestId": ExportValue(order.request),
            "role": ExportValue(order.party(user)?.name), "service": .text(order.terms.serviceName),
            "status": .text(order.status.name), "outcome": ExportValue(order.outcome?.name), "place": place ?? .null,
            "address": ExportValue(details.address), "recipient": ExportValue(details.recipient),
            "contactPhone": ExportValue(details.contactPhone),
            "note": ExportValue(details.note), "acceptedAt": ExportValue(order.acceptedAt),
            "arrivedAt": ExportValue(order.arrivedAt), "startedAt": ExportValue(order.startedAt),
            "endedAt": ExportValue(order.endedAt), "minutes": ExportValue(minutes),
            "total": ExportValue(Money(order.bill.total, order.bill.currency)),
            "invoiceId": ExportValue(order.billing.invoice), "waiverReason": ExportValue(order.billing.payment?.reason),
            "correctionReason": ExportValue(order.billing.correctionReason),
        ]
    }

    /// - Parameter author: Returns the role whose feedback is wanted, given the user's own.
    private static func exportFeedback(
        _ context: ExportContext,
        by author: (Order, Order.Role) -> Order.Role
    ) async throws -> ([ExportValue], [UInt8]?) {
        let (orders, next) = try await orders(in: context)
        let keys = orders.compactMap { order in
            order.party(context.user).map { OrderFeedback.key(of: order.id, by: author(order, $0)) }
        }
        var rows: [ExportValue] = []
        for case (let key, let entry?) in zip(keys, try await context.snapshot.entries(at: keys)) {
            let feedback = try Stored<OrderFeedback>(entry, at: key.bytes).record
            guard let order = orders.first(where: { $0.id == feedback.order }), let party = order.party(context.user),
                try await context.snapshot.shows(feedback, on: order, to: party)
            else { continue }
            let rating: Int64? = feedback.rating.map { Int64($0) }
            rows.append([
                "orderId": ExportValue(feedback.order), "rating": ExportValue(rating),
                "comment": ExportValue(feedback.comment), "createdAt": ExportValue(feedback.createdAt),
            ])
        }
        return (rows, next)
    }

    // MARK: Erasure

    @Sendable private static func erase(_ entry: Stored<OrderEntry>, _ context: inout ErasureContext) async throws {
        guard let stored = try await context.snapshot.order(entry.record.id) else { return }
        var order = stored.record
        let user = context.user
        let database = context.registry.services.database
        if user == order.requester { order.erase() }
        if order != stored.record { context.replace(stored, with: order) }
        // An order can have any number of posts, so each takes a commit of its own.
        let all: [Stored<OrderFeedback>] = try await context.snapshot.allRecords(
            under: OrderFeedback.keys(of: order.id)
        )
        for feedback in all.map(\.record) where user == order.requester || user == feedback.author {
            guard feedback.comment != nil || feedback.post != nil else { continue }
            _ = try await database.transact { try await erase(feedback, in: $0) }
        }
    }

    private static func erase(_ feedback: OrderFeedback, in txn: Transaction) async throws {
        guard let id = feedback.post else {
            // A party's feedback changes in no other way.
            var erased = feedback
            erased.comment = nil
            return txn.put(erased, at: erased.key)
        }
        guard let old = try await txn.record(SocialPost.self, at: SocialPost.key(id))?.record else { return }
        var post = old
        post.content.text = nil
        post.content.author = nil
        post.content.url = nil
        try await txn.save(post, replacing: old)
    }
}
