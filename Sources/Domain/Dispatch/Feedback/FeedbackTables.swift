package import DomainCore

extension Table {
    static let orderFeedback = Table(0xE0)
    static let dispatchRatings = Table(0xE1)
    static let socialPosts = Table(0xE2)
    static let socialPostIndexes = Table(0xE3)
}

extension OrderFeedbacks {
    static let tables: [any DeclaredTables] = [
        SocialPost.table,
        // A post's row is not an index entry, because no key pattern separates it from the parties' rows.
        TableDeclaration(
            .orderFeedback,
            "order-feedback",
            key: "order │ the author's role, or a social post",
            value: .record(OrderFeedback.self),
            personalData: .erased("without the comment")
        ),
        TableDeclaration(
            .dispatchRatings,
            "dispatch-ratings",
            key: "user │ role",
            value: .record(DispatchRating.self),
            personalData: .none
        ),
    ]
}

extension SocialPost: TableRecord {
    package static let table = RecordTable<Self>(
        TableDeclaration(
            .socialPosts,
            "social-posts",
            key: "post",
            value: .record(Self.self),
            personalData: .erased("those about the user's orders lose their text, author and URL")
        ),
        indexes: [byNetworkID, byStatus],
        key: { key($0.id) }
    )

    static let byNetworkID = TableIndex<Self>(
        .socialPostIndexes,
        "social-posts-by-network-id",
        key: "0 │ network │ the network's id",
        value: .record(SocialPostEntry.self),
        where: .byte(0...0, at: 0),
        entries: { [IndexEntry(key(of: $0.content), SocialPostEntry($0.id))] },
        record: { key(try $0.record(SocialPostEntry.self).id) }
    )

    static let byStatus = TableIndex<Self>(
        .socialPostIndexes,
        "social-posts-by-status",
        key: "status │ newest post first",
        value: .record(SocialPostEntry.self),
        where: .byte(1...2, at: 0),
        entries: { [IndexEntry(keys(withStatus: $0.status).appendingNewestFirst($0.id), SocialPostEntry($0.id))] },
        record: { key(try $0.record(SocialPostEntry.self).id) }
    )
}
