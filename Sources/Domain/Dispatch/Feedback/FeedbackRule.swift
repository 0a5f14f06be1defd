import DomainCore

/// Verifies feedback:
///
/// - A rating is by a party of a closed order.
/// - The ratings that users have received add up to those given.
/// - A post is feedback on its order and on no other.
struct FeedbackRule: GlobalVerificationRule {
    private static let rule = "order-feedback"

    private var given = (count: 0, sum: 0)
    private var received = (count: 0, sum: 0)

    mutating func check(_ item: ScannedEntry, _ report: inout VerificationReport) throws -> [Expectation]? {
        switch item.table {
        case .orderFeedback:
            let feedback: OrderFeedback = try item.record()
            try item.require(feedback.key)
            if let rating = feedback.rating { given = (given.count + 1, given.sum + rating) }
            return [expectation(of: feedback)]
        case .dispatchRatings:
            let rating: DispatchRating = try item.record()
            received = (received.count + rating.count, received.sum + rating.sum)
            return []
        case .socialPosts: return expectations(of: try item.record())
        default: return nil
        }
    }

    mutating func merge(_ later: Self, _ report: inout VerificationReport) {
        given = (given.count + later.given.count, given.sum + later.given.sum)
        received = (received.count + later.received.count, received.sum + later.received.sum)
    }

    func conclude(_ report: inout VerificationReport) {
        guard given != received else { return }
        let sides = [given, received].map { "\($0.count) ratings with a sum of \($0.sum)" }
        report.breach(Self.rule, "\(sides[0]) were given, but users have \(sides[1])")
    }

    private func expectation(of feedback: OrderFeedback) -> Expectation {
        let id = feedback.order
        switch feedback.source {
        case .party(let user, let role, _):
            return Expectation(Self.rule, OrderKeys.order(id), "order \(id), rated by \(user),") { (order: Order) in
                order.status == .closed && order.party(user) == role
            }
        case .post(let post):
            return Expectation(Self.rule, SocialPost.key(post), "post \(post) on order \(id)") { (found: SocialPost) in
                found.order == id
            }
        }
    }

    private func expectations(of post: SocialPost) -> [Expectation] {
        guard let order = post.order else { return [] }
        let key = OrderFeedback.key(of: order, from: post.id)
        return [Expectation(Self.rule, key, "the feedback of post \(post.id)") { (_: OrderFeedback) in true }]
    }
}
