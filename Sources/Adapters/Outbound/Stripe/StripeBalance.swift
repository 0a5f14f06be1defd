import DomainCore
import DomainPayments

struct StripeBalance: Decodable {
    let livemode: Bool?
    let available: [Funds]
    let pending: [Funds]?
    /// Refunds and disputes can be paid from this balance, so it counts as a part of the account's.
    let prefunding: Detail?

    private enum CodingKeys: String, CodingKey {
        case livemode, available, pending
        case prefunding = "refund_and_dispute_prefunding"
    }

    struct Detail: Decodable {
        let available: [Funds]?
        let pending: [Funds]?
    }

    struct Funds: Decodable {
        let amount: Int64
        let currency: String
    }

    var account: GatewayAccount {
        let parts: [[Funds]?] = [available, pending, prefunding?.available, prefunding?.pending]
        let funds: [Funds] = parts.flatMap { $0 ?? [] }
        let sums = Dictionary(funds.map { ($0.currency, $0.amount) }, uniquingKeysWith: &+)
        return GatewayAccount(
            mode: livemode == true ? .live : .test,
            balances: sums.sorted { $0.key < $1.key }.compactMap { StripeAmount.money($0.value, $0.key) }
        )
    }
}

struct StripePayout: Decodable {
    private let arrival: Int64
    private let reconciliation: String?

    private enum CodingKeys: String, CodingKey {
        case arrival = "arrival_date"
        case reconciliation = "reconciliation_status"
    }

    var status: GatewayPayoutStatus {
        let listing: GatewayPayoutStatus.Listing =
            switch reconciliation {
            case "completed": .available
            case "in_progress": .inProgress
            default: .unavailable
            }
        return GatewayPayoutStatus(listing: listing, arrival: Instant(stripeTime: arrival))
    }
}

/// A balance transaction without its source.
struct StripeSettlement: Decodable {
    let id: String
    let amount: Int64
    let fee: Int64
    let currency: String
    let created: Int64?
    let exchangeRate: Double?

    private enum CodingKeys: String, CodingKey {
        case id, amount, fee, currency, created
        case exchangeRate = "exchange_rate"
    }

    var settled: SettledAmount? {
        guard let gross = StripeAmount.money(amount, currency), let fee = StripeAmount.money(fee, currency) else {
            return nil
        }
        return SettledAmount(transaction: id, currency: gross.currency, amount: gross.amount, fee: fee.amount)
    }
}

/// A balance transaction with its source and the source's intent expanded.
struct StripeBalanceTransaction: Decodable {
    private let settlement: StripeSettlement
    private let type: String
    private let balanceType: String?
    private let source: Expandable<Source>?

    private enum CodingKeys: String, CodingKey {
        case type, source
        case balanceType = "balance_type"
    }

    init(from decoder: any Decoder) throws {
        let members = try decoder.container(keyedBy: CodingKeys.self)
        settlement = try StripeSettlement(from: decoder)
        type = try members.decode(String.self, forKey: .type)
        balanceType = try members.decodeIfPresent(String.self, forKey: .balanceType)
        source = try members.decodeIfPresent(Expandable<Source>.self, forKey: .source)
    }

    private enum Source: Decodable {
        case charge(Charge)
        case refund(StripeRefund)
        case dispute(StripeDispute)
        case payout(PayoutOutcome)
        case other

        private enum CodingKeys: String, CodingKey { case object }

        init(from decoder: any Decoder) throws {
            switch try decoder.container(keyedBy: CodingKeys.self).decodeIfPresent(String.self, forKey: .object) {
            case "charge": self = .charge(try Charge(from: decoder))
            case "refund": self = .refund(try StripeRefund(from: decoder))
            case "dispute": self = .dispute(try StripeDispute(from: decoder))
            case "payout": self = .payout(try PayoutOutcome(from: decoder))
            default: self = .other
            }
        }
    }

    private struct Charge: Decodable {
        let amount: Int64
        let currency: String
        let intent: Expandable<StripeOwner>?

        private enum CodingKeys: String, CodingKey {
            case amount, currency
            case intent = "payment_intent"
        }
    }

    private struct PayoutOutcome: Decodable {
        let code: String?
        let message: String?

        private enum CodingKeys: String, CodingKey {
            case code = "failure_code"
            case message = "failure_message"
        }
    }

    private var payoutFailure: String? {
        guard type == "payout_failure" else { return nil }
        guard case .payout(let payout)? = source?.object, let code = payout.code else { return "No reason was given." }
        return payout.message.map { "\($0) (\(code))" } ?? code
    }

    var transaction: BalanceTransaction {
        var transaction = BalanceTransaction(
            id: settlement.id,
            created: Instant(stripeTime: settlement.created ?? 0),
            source: .other(type: type),
            settled: settlement.settled
        )
        // The available and pending funds are the payments balance. Reserves and Issuing have balances of their own.
        if let balanceType, ["risk_reserved", "issuing"].contains(balanceType) {
            transaction.settled = nil
            return transaction
        }
        var intent: Expandable<StripeOwner>?
        switch source?.object ?? .other {
        case .charge(let charge):
            intent = charge.intent
            guard type == "charge" || type == "payment" else { break }
            transaction.source = .charge
            transaction.charge = source?.id
            transaction.money = StripeAmount.money(charge.amount, charge.currency)
        case .refund(let found):
            let isReturn = settlement.amount > 0
            intent = found.intent
            transaction.source = isReturn ? .refundFailure(found.refund) : .refund(found.refund)
            transaction.money = found.refund.money.map { Money(isReturn ? $0.amount : -$0.amount, $0.currency) }
        case .dispute(let found):
            let dispute = found.dispute
            intent = found.intent
            transaction.source = .dispute(dispute)
            if let currency = dispute.money?.currency,
                let movement = dispute.movements.first(where: { $0.id == settlement.id })
            {
                transaction.money = Money(movement.amount, currency)
            }
        case .payout, .other:
            switch type {
            case "payout", "payout_cancel", "payout_failure":
                transaction.source = .payout(id: source?.id ?? settlement.id)
                transaction.payoutFailure = payoutFailure
            case "stripe_fee", "stripe_fx_fee", "tax_fee": transaction.source = .fee
            default: break
            }
        }
        transaction.intent = intent?.id
        transaction.payment = intent?.object?.payment
        transaction.ledger = intent?.object?.ledger
        return transaction
    }
}
