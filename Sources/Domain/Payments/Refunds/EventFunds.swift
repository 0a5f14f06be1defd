package import DomainCore
import KVStore

/// Counters of the money that has left an event's accounts, by reason. Income needs no counter: it is the balance plus
/// these outflows.
///
///     spent   0x10 │ bucket of the event │ 0x3E │ event │ fund │ use      counter
///     open    0x10 │ bucket of the event │ 0x3F │ event                   counter
///
/// Pending outflows are included, because they have already been deducted from the balance.
package enum EventFunds {
    /// The reason for an outflow.
    package enum Use: UInt8, CaseIterable {
        case refunded = 1
        case disputed = 2
        case paidOut = 3
        /// Write-offs and repayments of the event's debts. They are not income, so they count as a negative outflow.
        case debtSettled = 4
        /// The gateway's fees.
        case fees = 5
    }

    package static func spent(_ use: Use, from purse: Fund, of event: EventID) -> DomainKey {
        DomainKey(.spentFunds, in: Bucket(of: event)).appending(event)
            .appending(byte: UInt8(purse.rawValue)).appending(byte: use.rawValue)
    }

    /// The part of the balance that is not payable until a fee is deducted. See ``RecipientFees/reserves(of:)``.
    package static func feeReserve(in fund: Fund, of event: EventID, at home: Home? = nil) -> DomainKey {
        DomainKey(.feeReserves, in: Bucket(of: event).moved(to: home ?? Home(of: event)))
            .appending(event).appending(byte: UInt8(fund.rawValue))
    }

    /// The number of the event's refunds that wait for the gateway's decision.
    package static func openRefunds(of event: EventID) -> DomainKey {
        DomainKey(.openRefunds, in: Bucket(of: event)).appending(event)
    }
}
