package import DomainCore
import DomainLedger
package import KVStore

/// A purpose that can write the first commit of a lost payment again.
package protocol RebuildablePurpose: PaymentPurpose {
    /// Prepares the purchase of a lost charge. The purchase keeps its old ids, unless the store has used them for an
    /// attempt that it records as failed.
    ///
    /// - Throws: ``RebuildObstacle`` if an administrator must decide, or ``DomainError`` to be tried again later.
    func rebuild(_ lost: LostCharge, _ snapshot: Snapshot) async throws -> RebuiltPurchase
}

/// The purpose that takes the charges which an administrator assigns to an event.
package protocol AssignablePurpose: PaymentPurpose {
    /// Prepares a purchase that gives the money to an event.
    ///
    /// - Throws: ``DomainError`` if the event cannot take the money.
    func assign(
        _ money: Money,
        of payer: UserID,
        to event: EventID,
        _ snapshot: Snapshot
    ) async throws -> RebuiltPurchase
}

/// A successful charge whose payment is missing.
package struct LostCharge: Sendable {
    /// An existing user, or a guest user who is created with the payment.
    package let payer: UserID
    package let money: Money
    package let memo: ChargeMemo

    /// The id that the purchase had.
    package var purchase: UInt64 { memo.purpose.id }

    /// Decodes ``CardOrder/details``.
    package func details<R: Record>(_ type: R.Type) throws(RebuildObstacle) -> R {
        guard let found = memo.details.flatMap({ try? R(encoded: $0) }) else { throw .damagedMemo }
        return found
    }
}

/// The purpose's part of a rebuilt payment's first commit.
package struct RebuiltPurchase: Sendable {
    package typealias Writes = @Sendable (Payment, Transaction) async throws -> Void

    let purpose: Payment.Purpose
    let giftPart: GiftPart?
    let write: Writes

    package init(_ purpose: Payment.Purpose, giftPart: GiftPart? = nil, write: @escaping Writes) {
        self.purpose = purpose
        self.giftPart = giftPart
        self.write = write
    }
}

/// Why a payment cannot be rebuilt.
package struct RebuildObstacle: Error {
    /// The explanation for administrators. It is stored, and must not name or identify the payer.
    let reason: String
    /// The event that the money was meant for, if there is one.
    let event: EventID?

    package init(_ reason: String, event: EventID? = nil) {
        self.reason = reason
        self.event = event
    }

    package static let damagedMemo = Self("Its metadata at the gateway were changed.")
}

extension TopUpPurpose: RebuildablePurpose {
    /// Prepares a lost top-up. The money has already been taken, so the limits on top-ups do not apply.
    package func rebuild(_ lost: LostCharge, _ snapshot: Snapshot) async throws -> RebuiltPurchase {
        guard !lost.payer.isGuest else {
            throw RebuildObstacle("It topped up the wallet of an account that is missing.")
        }
        let old = TransferID(lost.purchase)
        let isTaken = try await snapshot.get(LedgerKeys.transfer(old).bytes) != nil
        let id = isTaken ? TransferID(try await services.ids.mint(at: [Home(of: lost.payer)])[0]) : old
        return RebuiltPurchase(.init(.topUp, id)) { payment, txn in
            var topUp = TopUp(id: id, user: lost.payer, money: lost.money, source: payment.source, begun: payment.begun)
            topUp.payment = payment.id
            let clearing = LedgerAccount.platform(.gatewayClearing, Home(namedBy: id))
            let transfer = Transfer(
                id: id,
                from: clearing,
                to: .wallet(lost.payer),
                lost.money,
                .topUp,
                reference: id.rawValue
            )
            try Ledger.hold(transfer, since: payment.begun, in: txn)
            try txn.insert(topUp, at: WalletKeys.topUp(id, of: lost.payer))
        }
    }
}
