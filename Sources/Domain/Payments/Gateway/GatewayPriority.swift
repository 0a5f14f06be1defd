/// The urgency of a call that waits for this node's limit on requests to the payment gateway, most urgent first.
///
/// `RequestPacer` prefers urgent calls, but gives each priority a share of the requests, so that none starves.
package enum GatewayPriority: Int, CaseIterable, Sendable {
    /// A payer waits to begin a payment.
    case checkout
    /// Money has probably moved, or is to move.
    case settlement
    /// Nothing suggests that the payment has changed.
    case poll

    /// The priority of this task's calls.
    @TaskLocal package static var current = GatewayPriority.settlement
}
