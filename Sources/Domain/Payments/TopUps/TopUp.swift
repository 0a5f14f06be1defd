public import DomainCore

/// A payment into a user's wallet from an external source. It shares its id with its transfer.
public struct TopUp: Record, Hashable {
    public let id: TransferID
    /// The owner of the wallet.
    public let user: UserID
    public let money: Money
    /// The gateway's token for the card or account, or `checkout` or `rebuilt` as in ``Payment/source``.
    public let source: String
    /// The creation time.
    public let begun: Instant
    public internal(set) var status: Status
    /// The reason for a decline by the built-in gateway. For a card payment, the ``Payment`` has the reason instead.
    public internal(set) var reason: String?
    /// The amount added to the user's unsettled counter, or nil if the top-up is not counted. See ``TopUpLimits``.
    var unsettledWeight: Int64?
    /// The card payment, or nil if the built-in gateway is used.
    public internal(set) var payment: PaymentID?
    /// The URL at which the payer must confirm the payment. Copied from the payment; not stored in this record.
    public internal(set) var nextAction: String?
    public var unknownFields = UnknownFields()

    public enum Status: UInt64, Hashable, Sendable {
        /// The gateway's decision is not known yet. With the built-in gateway, this state never times out. A top-up by
        /// card ends together with its payment, which can expire.
        case processing = 1
        /// The wallet was credited. A later refund or chargeback does not change this status.
        case succeeded = 2
        /// The charge was declined, or the card payment has expired or was cancelled.
        case declined = 3

        /// The name used in the API.
        public var name: String {
            switch self {
            case .processing: "processing"
            case .succeeded: "succeeded"
            case .declined: "declined"
            }
        }
    }

    /// The error returned for a declined top-up.
    public var refusal: DomainError {
        DomainError(.declined, "payment-declined", reason ?? "The payment was declined.")
    }

    /// The request sent to the gateway.
    var charge: Charge { Charge(reference: id.rawValue, money: money, source: source) }

    init(id: TransferID, user: UserID, money: Money, source: String, begun: Instant) {
        self.id = id
        self.user = user
        self.money = money
        self.source = source
        self.begun = begun
        status = .processing
    }

    public init(from reader: inout RecordReader) throws(RecordError) {
        id = try reader.id(1)
        user = try reader.id(2)
        money = try reader.money(3)
        source = try reader.text(4)
        begun = try reader.instant(5)
        status = try reader.choice(6)
        reason = try reader.text(ifPresent: 7)
        unsettledWeight = try reader.signed(ifPresent: 8)
        payment = try reader.id(ifPresent: 9)
    }

    public func write(to writer: inout RecordWriter) {
        writer.id(1, id)
        writer.id(2, user)
        writer.money(3, money)
        writer.text(4, source)
        writer.instant(5, begun)
        writer.choice(6, status)
        writer.text(7, reason)
        writer.signed(8, unsettledWeight)
        writer.id(9, payment)
    }
}

/// The keys of a user's top-ups, and of the counters of ``TopUpLimits``.
enum WalletKeys {
    static func topUp(_ id: TransferID, of user: UserID) -> DomainKey {
        DomainKey(.topUps, in: Bucket(of: user)).appending(user).appendingNewestFirst(id)
    }
}
