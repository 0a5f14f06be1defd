package import DomainCore
import KVStore

/// The email deliveries that wait after a failed attempt on any node.
package struct WaitingMail: Sendable {
    /// One email and its last attempt.
    package struct Item: Sendable {
        package let createdAt: Instant
        package let lastTry: Instant
        /// The server's reply without addresses, or why there was none.
        package let reason: String

        /// The reply's code and enhanced status, such as `550 5.7.1`, or nil if the server did not reply.
        package var replyCode: String? { MailDeferral(reason).replyCode }
        package var party: FailureParty { MailDeferral(reason).party }
    }

    /// A sample, with the latest attempt first. Email behind an open circuit breaker has no attempt and is not
    /// included.
    package let items: [Item]
    /// The time of the read.
    package let at: Instant

    package var longestWait: Duration { items.map { at.duration(since: $0.createdAt) }.max() ?? .zero }

    static let samplePerHome = 10

    static func index(at home: Home) -> DomainKey { DomainKey(.waitingMail, in: home.firstBucket) }

    static func key(_ id: DeliveryID) -> DomainKey { index(at: Home(namedBy: id)).appendingNewestFirst(id) }
}

extension Transaction {
    /// Updates the index after an attempt. Email that is accepted at its first attempt costs no write.
    func updateWaitingMail(_ delivery: Delivery) {
        guard delivery.channel == .email else { return }
        if delivery.status == .waiting {
            put([1], at: WaitingMail.key(delivery.id).bytes)
        } else if delivery.tries.count > 1 {
            delete(WaitingMail.key(delivery.id))
        }
    }
}
