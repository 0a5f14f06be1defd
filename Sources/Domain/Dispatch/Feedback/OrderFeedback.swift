package import DomainCore
package import KVStore

/// What a party or a social post says about an order.
///
/// A rating counts in its subject's mean at once, so a party with few ratings can infer a hidden one. Delaying that
/// would need a timer for each rating, and the later change would reveal the rating just the same.
package struct OrderFeedback: Record, Hashable {
    package let order: OrderID
    package let source: Source
    package internal(set) var comment: String?
    package let createdAt: Instant
    package var unknownFields = UnknownFields()

    package enum Source: Hashable, Sendable {
        /// A party's rating of the other party.
        case party(UserID, Order.Role, rating: Int)
        case post(SocialPostID)
    }

    init(on order: OrderID, _ source: Source, comment: String? = nil, at now: Instant) {
        self.order = order
        self.source = source
        self.comment = comment
        createdAt = now
    }

    package var author: UserID? { if case .party(let user, _, _) = source { user } else { nil } }
    package var role: Order.Role? { if case .party(_, let role, _) = source { role } else { nil } }
    package var rating: Int? { if case .party(_, _, let rating) = source { rating } else { nil } }
    var post: SocialPostID? { if case .post(let id) = source { id } else { nil } }

    // MARK: Keys

    static func keys(of order: OrderID) -> DomainKey { DomainKey(.orderFeedback, in: order.bucket).appending(order) }

    static func key(of order: OrderID, by role: Order.Role) -> DomainKey { keys(of: order).appending(role.rawValue) }

    /// No minted id is as small as a role's number, so the posts follow the parties' feedback.
    static func key(of order: OrderID, from post: SocialPostID) -> DomainKey { keys(of: order).appending(post) }

    var key: DomainKey {
        switch source {
        case .party(_, let role, _): Self.key(of: order, by: role)
        case .post(let id): Self.key(of: order, from: id)
        }
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        order = try reader.id(1)
        if let post: SocialPostID = try reader.id(ifPresent: 2) {
            source = .post(post)
        } else {
            source = .party(try reader.id(3), try reader.choice(4), rating: Int(clamping: try reader.number(5)))
        }
        comment = try reader.text(ifPresent: 6)
        createdAt = try reader.instant(7)
    }

    package func write(to writer: inout RecordWriter) {
        writer.id(1, order)
        writer.id(2, post)
        writer.id(3, author)
        writer.choice(4, role)
        writer.number(5, rating.map { UInt64($0) })
        writer.text(6, comment)
        writer.instant(7, createdAt)
    }
}

/// The ratings that a user has received in one role. Their ratings as a requester do not affect their offers as an
/// associate.
package struct DispatchRating: Record, Hashable {
    package private(set) var count = 0
    package private(set) var sum = 0
    /// For a requester, the associates of their latest orders with a complaint (a rating of 1 or 2) by either party.
    /// The searches for the requester's later requests skip them.
    private(set) var avoided: [UserID] = []
    package var unknownFields = UnknownFields()

    private static let maxAvoided = 100

    package init() {}

    /// Nil without a rating.
    package var mean: Double? { count == 0 ? nil : Double(sum) / Double(count) }

    /// The mean to two decimals, as it is shown.
    package var roundedMean: Double? { mean.map { ($0 * 100).rounded() / 100 } }

    mutating func add(_ rating: Int) {
        count = count + 1
        sum = sum + rating
    }

    mutating func avoid(_ associate: UserID) {
        avoided = avoided.filter { $0 != associate }.suffix(Self.maxAvoided - 1) + [associate]
    }

    static func key(of user: UserID, as role: Order.Role) -> DomainKey {
        Table.dispatchRatings.rows(of: user).appending(role.rawValue)
    }

    init(_ entry: StoredEntry?, at key: DomainKey) throws(TransactionError) {
        if let entry { self = try Stored(entry, at: key.bytes).record }
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        count = Int(clamping: try reader.number(1))
        sum = Int(clamping: try reader.number(2))
        avoided = try reader.numbers(3).map { UserID($0) }
    }

    package func write(to writer: inout RecordWriter) {
        writer.number(1, UInt64(count))
        writer.number(2, UInt64(sum))
        writer.numbers(3, avoided.map(\.rawValue))
    }
}

extension RecordView {
    package func dispatchRating(of user: UserID, as role: Order.Role) async throws(TransactionError) -> DispatchRating {
        let key = DispatchRating.key(of: user, as: role)
        return try DispatchRating(await get(key.bytes), at: key)
    }
}

extension Snapshot {
    /// Returns the users' ratings in the same order, with one batched read.
    package func ratings(of users: [UserID], as role: Order.Role) async throws(TransactionError) -> [DispatchRating] {
        let keys = users.map { DispatchRating.key(of: $0, as: role) }
        var ratings: [DispatchRating] = []
        for (key, entry) in zip(keys, try await entries(at: keys)) {
            ratings.append(try DispatchRating(entry, at: key))
        }
        return ratings
    }
}

extension Order {
    /// The end of the time for feedback. Nil until the order is closed.
    package var feedbackUntil: Instant? { closedAt?.advanced(by: OrderLimits.feedbackPeriod) }

    /// Returns the party whom the other one rates.
    func rated(by role: Role) -> (user: UserID, role: Role) {
        role == .requester ? (associate, .associate) : (requester, .requester)
    }
}
