package import APIRequestHandling
import APISiteServices
import DomainDispatch
import HTTPTypes
import Hummingbird
import NIOCore

extension SocialPost.Status: NamedCase {}

/// The feedback on orders, from their parties and from social networks.
struct FeedbackRoutes: SimpleRouteGroup {
    static let title = "Order feedback"
    static let about = """
        Each party of a closed order can rate the other. An integration with a social network forwards posts, signed \
        with one of the secrets in `dispatch.socialSecrets`.
        """
    static let problems: [ProblemKind] = []

    private static let status = QueryParameter("status", .choice(SocialPost.Status.self), "Only this status.")

    let platform: Platform
    private var feedbacks: OrderFeedbacks { platform.orderFeedbacks }
    private var posts: SocialPosts { platform.socialPosts }
    private var keys: [[UInt8]] { platform.socialKeys }

    var routes: [Route] { feedbackRoutes + postRoutes }

    private var feedbackRoutes: [Route] {
        [
            Route(
                .get("/v1/orders/{order}/feedback"),
                "Lists the feedback on an order: the requester's, the associate's, and then the posts.",
                details: """
                    Managers see all of it. A party never sees the other's rating of 1 or 2, and sees a higher one \
                    only once they have rated too, or the time for that is over.
                    """,
                for: .users(foreign: 404),
                reply: .page(Self.feedback)
            ) { call in
                try await feedbacks.list(of: call.id("order"), for: call.actor(), call.page)
            },
            Route(
                .orderFeedback,
                "Rates the other party of an order.",
                details: """
                    Each party once, within 30 days after the order has closed. A rating of 1 or 2 is a complaint. It \
                    counts in the mean rating, from which the other party may infer it. Searches no longer match that \
                    requester with that associate, for up to 100 associates of each requester.
                    """,
                for: .users(foreign: 404),
                key: .optional,
                bodyBytesLimit: 64 << 10,
                body: Self.rating,
                reply: .recorded(Self.feedback),
                problems: [.alreadyRated, .feedbackClosed]
            ) { call in
                try await DispatchResponses.feedback.run(storing: OrderSchemas.rated) {
                    try await feedbacks.give(
                        rating: call.body.rating,
                        comment: call.body.comment,
                        on: call.id("order"),
                        by: call.actor(),
                        once: call.key,
                        answer: $0
                    )
                }
            },
        ]
    }

    private var postRoutes: [Route] {
        let body = Body.describe(Self.content)
        return [
            Route(
                .post("/v1/social/posts"),
                "Accepts a post from a social network. Idempotent.",
                details: """
                    Signed according to the Standard Webhooks specification. If the text has `#gala`, whitespace and \
                    an order's id, the post is `matched` and becomes feedback without a rating. Any other post is \
                    `quarantined`. A `postId` counts once within its network.
                    """,
                for: .nobody,
                headers: WebhookSignature.headers,
                bodyBytesLimit: 256 << 10,
                mediaType: "application/json",
                schema: body.schema,
                example: body.example,
                reply: .value(Self.receipt),
                problems: [.badSignature],
                receive
            ),
            Route(
                .get("/v1/social/posts"),
                "Lists the posts from social networks, newest first.",
                for: .admins,
                query: [Self.status],
                reply: .page(Self.post)
            ) { call in
                try await posts.list(call.parameter(Self.status), for: call.actor(), call.page)
            },
            Route(
                .put("/v1/social/posts/{post}"),
                "Attaches a post to an order, in place of the one that it had.",
                for: .admins,
                body: Self.orderID,
                reply: .value(Self.post)
            ) { call in
                try await posts.assign(call.id("post"), to: call.body, by: call.actor())
            },
        ]
    }

    @Sendable private func receive(_ call: Call<RequestBodies.Held>) async throws -> SocialPost {
        let bytes = Array(call.body.buffer.readableBytesView)
        guard WebhookSignature(call.request.headers).holds(over: bytes, keys: keys, at: WallClock.corrected() / 1_000)
        else {
            throw Problem.badSignature
        }
        var errors = ValidationErrors()
        guard let content = Body.read(try JSONParser.parse(call.body.buffer), &errors, Self.content) else {
            throw Problem.invalid(errors.all)
        }
        return try await posts.receive(content)
    }

    // MARK: Requests

    @Sendable private static func rating(_ body: inout Body) -> (rating: Int, comment: String?) {
        (Int(body.required("rating", OrderSchemas.rating)), body.optional("comment", OrderSchemas.comment))
    }

    @Sendable private static func orderID(_ body: inout Body) -> OrderID { body.required("orderId", .id()) }

    @Sendable private static func content(_ body: inout Body) -> SocialPost.Content {
        typealias Content = SocialPost.Content
        return Content(
            network: body.required("network", .text(Content.networkCharacters), "For example `mastodon`."),
            postID: body.required("postId", .text(Content.idCharacters), "The post's id in its network."),
            text: body.required("text", PostedTextRule(rule: .text(Content.textCharacters, lines: true))),
            author: body.optional("author", PostedTextRule(rule: .text(Content.authorCharacters, lines: true))),
            url: body.optional("url", FormRule<PostURL>())?.text
        )
    }

    // MARK: Responses

    static let feedback = ResponseSchema<OrderFeedbacks.Item>("OrderFeedback", partyMembers + socialMembers)

    private static let partyMembers: [ResponseSchema<OrderFeedbacks.Item>.Member] = [
        .id("orderId") { $0.feedback.order },
        .choice("source", ["requester", "associate", "social"]) { $0.feedback.role?.name ?? "social" },
        .id("authorId", .orNull, "Null for a post.") { $0.feedback.author },
        .integer("rating", .orNull, "Null for a post.") { $0.feedback.rating.map { Int64($0) } },
        .text("comment", .orNull, "Or the text of a post.") { $0.comment },
        .time("createdAt") { $0.feedback.createdAt },
    ]

    private static let socialMembers: [ResponseSchema<OrderFeedbacks.Item>.Member] = [
        .text("network", .orAbsent) { $0.post?.content.network },
        .text("postId", .orAbsent) { $0.post?.content.postID },
        .text("author", .orAbsent) { $0.post?.content.author },
        .text("url", .orAbsent) { $0.post?.content.url },
    ]

    private static let receiptMembers: [ResponseSchema<SocialPost>.Member] = [
        .id("id") { $0.id },
        .choice("status", SocialPost.Status.allCases.map(\.name)) { $0.status.name },
        .id("orderId", .orNull) { $0.order },
    ]

    private static let contentMembers: [ResponseSchema<SocialPost>.Member] = [
        .text("network") { $0.content.network },
        .text("postId") { $0.content.postID },
        .text("text", .orNull, "Null once its order's requester is erased.") { $0.content.text },
        .text("author", .orNull) { $0.content.author },
        .text("url", .orNull) { $0.content.url },
        .time("receivedAt") { $0.receivedAt },
    ]

    private static let receipt = ResponseSchema<SocialPost>("SocialPostReceipt", receiptMembers)
    private static let post = ResponseSchema<SocialPost>("SocialPost", receiptMembers + contentMembers)
}

extension Endpoint {
    package static let orderFeedback = Endpoint.post("/v1/orders/{order}/feedback")
}

extension ProblemKind {
    package static let feedbackClosed = ProblemKind("feedback-closed", 409, "The order cannot be rated now.")
}
