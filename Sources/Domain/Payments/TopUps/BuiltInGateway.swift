public import DomainCore

/// The gateway that charges top-ups if no ``PaymentGateway`` is configured. It is used for no other payment. The server
/// always uses ``SandboxGateway``, so nobody pays for those top-ups.
///
/// Responses may be late, duplicated or lost, and the gateway may have taken the money without responding. A missing
/// response is therefore never treated as a decline.
public protocol BuiltInGateway: Sendable {
    /// A human-readable list of the sources that ``accepts(_:)`` allows.
    var sources: String { get }

    /// Returns whether this gateway can charge `source`.
    func accepts(_ source: String) -> Bool

    /// Takes the money. Repeating a charge takes nothing more and returns its current status.
    func charge(_ charge: Charge) async -> ChargeResult

    /// Returns the status of a charge that was requested `age` ago.
    func status(of charge: Charge, age: Duration) async -> ChargeResult
}

/// A request to take money through the built-in gateway.
public struct Charge: Hashable, Sendable {
    /// The idempotency key: the gateway charges each reference once.
    public let reference: UInt64
    public let money: Money
    /// The gateway's token for the card or account.
    public let source: String
}

/// The status of a charge, as reported by the gateway.
public enum ChargeResult: Hashable, Sendable {
    /// The money was taken.
    case succeeded
    /// The money was not taken and never will be.
    case declined(reason: String)
    /// The outcome is not known yet.
    case processing
}

/// A built-in gateway that moves no real money. The source token selects its behaviour:
///
///     tok_ok         succeeds immediately
///     tok_declined   declines
///     tok_late       reports success after a few seconds
///     tok_timeout    takes the money without responding; a later query reports success
///     tok_twice      reports success twice, starting with the first query
///
/// It is stateless: the response depends only on the charge and its age, so all nodes agree.
public struct SandboxGateway: BuiltInGateway {
    /// The age at which a late charge succeeds.
    private static let settlementDelay = Duration.seconds(2)

    public init() {}

    private enum Source: String, CaseIterable {
        case ok = "tok_ok"
        case declined = "tok_declined"
        case late = "tok_late"
        case timeout = "tok_timeout"
        case twice = "tok_twice"
    }

    public var sources: String { Source.allCases.map(\.rawValue).joined(separator: ", ") }

    public func accepts(_ source: String) -> Bool { Source(rawValue: source) != nil }

    public func charge(_ charge: Charge) async -> ChargeResult {
        switch Source(rawValue: charge.source) {
        case .ok: .succeeded
        case .late, .timeout, .twice: .processing
        case .declined, nil: .declined(reason: "The card was declined.")
        }
    }

    public func status(of charge: Charge, age: Duration) async -> ChargeResult {
        switch Source(rawValue: charge.source) {
        case .late, .timeout: age < Self.settlementDelay ? .processing : .succeeded
        case .twice: .succeeded
        default: await self.charge(charge)
        }
    }
}
