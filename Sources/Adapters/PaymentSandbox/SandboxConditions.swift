/// What can be wrong with the merchant's account.
public struct SandboxConditions: Hashable, Sendable {
    /// Whether new sessions and charges are refused.
    public var isPaused = false
    /// The permissions that the key lacks. The book itself checks no key.
    public var denied: [String] = []
    /// The payment methods that are not activated.
    public var inactiveMethods: [String] = []
    /// Whether new refunds wait for funds, whatever the balance.
    public var lacksFunds = false
    /// Whether requests for refunds fail with a server error, which is stored under their idempotency key.
    public var areRefundsFailing = false
    /// Whether charges are credited without their fee.
    package var hasStandaloneFees = false
    /// The amount that automatic payouts leave in the balance.
    package var minimumBalance: Int64 = 0
    package var delays = Delays()

    /// In milliseconds. They apply to later transactions.
    public struct Delays: Codable, Hashable, Sendable {
        /// Until the money of a charge can be paid out.
        package let pending: Int64
        /// Until the account's list has a transaction. The balance and its payout's list have it at once.
        package let listing: Int64
        /// Until a payout reaches the bank.
        package let arrival: Int64

        package init(pending: Int64 = 0, listing: Int64 = 0, arrival: Int64 = 0) {
            self.pending = pending
            self.listing = listing
            self.arrival = arrival
        }
    }

    public enum Change: Codable, Hashable, Sendable {
        case paused(Bool)
        case denied([String])
        case inactiveMethods([String])
        /// When funds are available again, the refunds that wait for them succeed.
        case lacksFunds(Bool)
        case refundsFailing(Bool)
        case standaloneFees(Bool)
        case minimumBalance(Int64)
        case delays(Delays)
    }
}

extension SandboxBook {
    mutating func apply(_ change: SandboxConditions.Change) -> SandboxResponse {
        switch change {
        case .paused(let isPaused): conditions.isPaused = isPaused
        case .denied(let names): conditions.denied = names
        case .inactiveMethods(let names): conditions.inactiveMethods = names
        case .refundsFailing(let areFailing): conditions.areRefundsFailing = areFailing
        case .standaloneFees(let areStandalone): conditions.hasStandaloneFees = areStandalone
        case .minimumBalance(let amount): conditions.minimumBalance = min(max(0, amount), Self.maxAmount)
        case .delays(let delays): conditions.delays = delays
        case .lacksFunds(let lacksFunds):
            conditions.lacksFunds = lacksFunds
            if !lacksFunds { endWaitingRefunds(failure: nil) }
        }
        return .done
    }

    mutating func endWaitingRefunds(failure: String?) {
        for refund in Self.inCreationOrder(refunds) where refund.awaitsFunds {
            finishRefund(refund.id, failure: failure)
        }
    }

    /// Returns the error with which the conditions refuse a command. Stripe gives these errors no code.
    func refusal(of command: SandboxCommand) -> SandboxResponse? {
        switch command {
        case .confirm where conditions.isPaused, .createSession where conditions.isPaused:
            .refused("", "Your account cannot currently make live charges.")
        case .createSession(let parameters):
            parameters.methods?.first(where: conditions.inactiveMethods.contains).map {
                .refused("", "The payment method type provided: \($0) is invalid. Activate it in your dashboard.")
            }
        case .refund where conditions.areRefundsFailing: .serverError
        default: nil
        }
    }
}
