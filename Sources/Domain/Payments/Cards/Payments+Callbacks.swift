public import DomainCore
import DomainLedger
import KVStore

/// Work that needs the gateway cannot be done now: for example, the gateway does not respond, refuses the key, or does
/// not have the ledger's mode.
public struct GatewayUnavailable: Error {
    public let reason: String
}

/// Handles the gateway's callbacks. A callback is only a hint to fetch the intent from the gateway, so duplicate, late
/// or reordered callbacks are harmless.
extension Payments {
    /// Handles a callback about an intent. The intents of other systems are ignored. If a successful charge has no
    /// matching payment, `recover(_:)` rebuilds the payment or books the money to `suspense`.
    ///
    /// - Parameter payment: The payment named in the callback, if any. If it is fully settled or an open checkout, the
    ///   gateway is not queried.
    /// - Throws: ``GatewayUnavailable`` or ``TransactionError``. The gateway must then resend the callback.
    public func heard(ofIntent id: String, payment named: PaymentID?) async throws {
        let gateway = try await matchingGateway()
        if let named, let known = try await find(named) {
            if known.intent == id, !known.isOpen { return }
            // The session has a callback of its own, which may reach another node.
            if known.checkout?.session != nil, known.status == .processing || known.intent == id { return }
        }
        let intent: PaymentIntent
        switch await GatewayResult(gateway.fetchIntent(id, timeout: .seconds(5))) {
        case .done(let found): intent = found
        case .refused: return
        case .unknown(let reason): throw GatewayUnavailable(reason: reason)
        }
        guard let id = intent.payment else { return }
        let found = try await find(id, chargedBy: intent.id)
        guard try await owns(intent: intent.id, ledger: intent.ledger, naming: found) else { return }
        guard var payment = found, payment.status != .declined else {
            try await recover(intent)
            return
        }
        // Only the session decides a checkout, and a declined card leaves the session open.
        if payment.checkout != nil, payment.status == .processing, intent.status != .succeeded { return }
        if payment.checkout?.session != nil, payment.status == .processing {
            payment = try await refresh(payment)
            if payment.status == .processing { throw GatewayUnavailable(reason: "The session is not complete yet.") }
        }
        if payment.intent == nil, payment.status == .processing, intent.isUnderWay {
            // The store was restored from a backup taken before the intent was attached.
            guard await attach(intent, of: payment) else { throw TransactionError.unknown }
            payment.intent = intent.id
        }
        if payment.intent == intent.id, payment.status != .declined {
            if payment.isOpen { _ = try await refresh(payment, intent) }
        } else {
            try await recover(intent)
        }
    }

    /// Returns whether an intent with Gala's metadata was made for this ledger. Another Gala may share the account.
    ///
    /// - Parameters:
    ///   - owner: The ledger id in its metadata. Intents of earlier releases have none.
    ///   - payment: The stored payment with the id in its metadata, if there is one.
    func owns(intent: String, ledger owner: String?, naming payment: Payment?) async throws -> Bool {
        if owner != nil { return try await ledger.owns(owner) }
        if let payment, payment.intent == intent || payment.intent == nil && payment.status == .processing {
            return true
        }
        // An earlier release may have booked the intent to `suspense`.
        return try await services.database.snapshot().get(PaymentKeys.unmatched(intent).bytes) != nil
    }

    func find(_ id: PaymentID) async throws -> Payment? {
        let snapshot = try await services.database.snapshot()
        guard let owner: Stored<PayerOf> = try await snapshot.record(at: PaymentKeys.payer(of: id)) else { return nil }
        return try await snapshot.record(at: PaymentKeys.payment(id, of: owner.record.payer))?.record
    }

    /// Books a charge to `suspense` if it was made for this cluster but matches no payment, so that the ledger agrees
    /// with the gateway. Each intent is booked once.
    func bookUnmatched(_ intent: PaymentIntent, because obstacle: RebuildObstacle? = nil) async throws {
        guard intent.status == .succeeded, let money = intent.money, let payment = intent.payment else { return }
        let home = Home(namedBy: payment)
        let ids = try await services.ids.mint(at: [home, home]).map { TransferID($0) }
        _ = try await services.database.transact { txn in
            let key = PaymentKeys.unmatched(intent.id)
            guard try await txn.get(key.bytes) == nil else { return }
            if try await txn.rebuiltCharge(intent.id) != nil { return }
            var unmatched = UnmatchedIntent(payment, ids[0])
            unmatched.reason = obstacle?.reason
            unmatched.event = obstacle?.event
            try txn.insert(unmatched, at: key)
            let clearing = LedgerAccount.platform(.gatewayClearing, home)
            try Ledger.post(
                Transfer(id: ids[0], from: clearing, to: .platform(.suspense, home), money, .unmatched, reference: 0),
                in: txn
            )
            guard let fee = intent.fee, fee > 0 else { return }
            let cost = Money(fee, money.currency)
            try Ledger.post(
                Transfer(
                    id: ids[1],
                    from: .platform(.gatewayFees, home),
                    to: clearing,
                    cost,
                    .gatewayFee,
                    reference: 0
                ),
                in: txn
            )
        }
    }
}

extension Payments {
    /// The largest distance between two ids that were minted together: four seconds.
    private static let mintDistance: UInt64 = 1 << 34

    /// Returns whether the commit that booked an unmatched charge also booked its fee.
    ///
    /// ``UnmatchedIntent`` does not record this. The fee's transfer is recognized by that commit's timestamp, and by an
    /// id just after the id of the charge's transfer.
    func isFeeBooked(ofUnmatched intent: String) async throws -> Bool {
        let snapshot = try await services.database.snapshot()
        guard let booked = try await snapshot.record(UnmatchedIntent.self, at: PaymentKeys.unmatched(intent)) else {
            return false
        }
        let fees = LedgerKeys.entries(of: .platform(.gatewayFees, Home(namedBy: booked.record.payment)))
        let charge = booked.record.transfer.rawValue
        let end = fees.appendingNewestFirst(charge).bytes
        var start: [UInt8]? = fees.appendingNewestFirst(charge + Self.mintDistance).bytes
        while let lower = start {
            let page = try await snapshot.scan(KeyRange(lower, end), limit: 500)
            if page.entries.contains(where: { $0.entry.version == booked.version }) { return true }
            start = page.next
        }
        return false
    }
}

extension PaymentIntent {
    /// Whether the intent has been confirmed and has not failed.
    var isUnderWay: Bool {
        switch status {
        case .succeeded, .processing, .requiresAction: true
        case .requiresConfirmation, .requiresPaymentMethod, .canceled: false
        }
    }
}

/// A charge at the gateway that matches no payment.
struct UnmatchedIntent: Record {
    /// The payment named by the intent, which the store does not link to it.
    let payment: PaymentID
    /// The transfer to the `suspense` account.
    let transfer: TransferID
    /// Why the payment could not be rebuilt; see ``RebuildObstacle``.
    var reason: String?
    var event: EventID?
    /// Whether an administrator has ordered a refund of the charge.
    var isRefunding = false
    var unknownFields = UnknownFields()

    init(_ payment: PaymentID, _ transfer: TransferID) {
        self.payment = payment
        self.transfer = transfer
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        payment = try reader.id(1)
        transfer = try reader.id(2)
        reason = try reader.text(ifPresent: 3)
        event = try reader.id(ifPresent: 4)
        isRefunding = try reader.flag(ifPresent: 5) ?? false
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, payment)
        writer.id(2, transfer)
        writer.text(3, reason)
        writer.id(4, event)
        writer.flag(5, isRefunding ? true : nil)
    }
}
