import DomainCore
import DomainLedger
import KVStore

/// Marks an event or an associate that was paid from a wallet, after the wallet got a top-up or a refund that was later
/// taken back. The recipient may hold stolen money, so its payouts need an override. The flag lapses if the dispute is
/// won.
struct PayoutFlag: Record, Hashable {
    /// The flagged event, or ``Payout/noEvent`` if an associate is flagged.
    let event: EventID
    let associate: UserID?
    /// The card payment from which the wallet got the money.
    let payment: PaymentID
    let payer: UserID
    var unknownFields = UnknownFields()

    init(_ event: EventID, _ payment: Payment, associate: UserID? = nil) {
        self.event = event
        self.associate = associate
        self.payment = payment.id
        payer = payment.payer
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        event = try reader.id(ifPresent: 1) ?? Payout.noEvent
        payment = try reader.id(2)
        payer = try reader.id(3)
        associate = event == Payout.noEvent ? try reader.id(4, as: UserID.self) : nil
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, associate == nil ? event : nil)
        writer.id(2, payment)
        writer.id(3, payer)
        writer.id(4, associate)
    }

    var key: DomainKey {
        (associate.map(PayoutKeys.flags(ofAssociate:)) ?? PayoutKeys.flags(of: event)).appending(payment)
    }
}

extension PayoutKeys {
    static func flags(of event: EventID) -> DomainKey {
        DomainKey(.payoutFlags, in: Bucket(of: event)).appending(event)
    }

    static func flags(ofAssociate user: UserID) -> DomainKey {
        DomainKey(.payoutFlags, in: Bucket(of: user)).appending(Payout.noEvent).appending(user)
    }
}

extension Snapshot {
    /// Returns the commit timestamps of the flags on a payout's event or associate that have not lapsed.
    func flagTimes(of payout: Payout) async throws(TransactionError) -> [Timestamp] {
        let prefix = payout.associate.map(PayoutKeys.flags(ofAssociate:)) ?? PayoutKeys.flags(of: payout.event)
        let flags = try await allRecords(PayoutFlag.self, under: prefix)
        let keys = flags.map { PaymentKeys.payment($0.record.payment, of: $0.record.payer) }
        var times: [Timestamp] = []
        for (index, entry) in try await entries(at: keys).enumerated() {
            guard let entry else { throw .unreadable("a payout flag has no payment") }
            let payment = try Stored<Payment>(entry, at: keys[index].bytes).record
            let isReversed = payment.disputed > 0 || payment.purpose.kind == .topUp && payment.refunded > 0
            if isReversed { times.append(flags[index].version) }
        }
        return times
    }
}

/// Flags the events and associates that a wallet has paid since a card payment credited it. Each run reads one page of
/// the wallet's history.
///
/// A chargeback's own commit writes the flags for the newest page, so that no payout slips through. This job adds the
/// flags for older pages, and for payments that raced with the chargeback. After a spent top-up is refunded in the
/// gateway's dashboard, the job writes all the flags.
struct TopUpReversed: Job {
    static let kind = JobKind(73, "top-up-reversed")
    private static let pageSize = 200

    let payment: PaymentID
    let payer: UserID
    let revision: UInt64
    /// The cursor in the wallet's history, or nil to start with the newest entry.
    let after: [UInt8]?
    var subject: UInt64 { payment.rawValue }
    var unknownFields = UnknownFields()

    init(_ payment: Payment, revision: UInt64, after: [UInt8]? = nil) {
        self.payment = payment.id
        payer = payment.payer
        self.revision = revision
        self.after = after
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        payment = try reader.id(1)
        payer = try reader.id(2)
        revision = try reader.number(3)
        after = try reader.bytes(ifPresent: 4)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, payment)
        writer.id(2, payer)
        writer.number(3, revision)
        writer.bytes(4, after)
    }

    /// Returns the flags for one page of the wallet's history, and the cursor of the next page if that must be read
    /// too.
    static func flags(
        of payment: Payment,
        after: [UInt8]? = nil,
        in snapshot: Snapshot
    ) async throws(TransactionError) -> (flags: [PayoutFlag], next: [UInt8]?) {
        guard let credited = try await firstCredit(from: payment, in: snapshot) else { return ([], nil) }
        let page = try await snapshot.entries(of: .wallet(payment.payer), PageRequest(limit: pageSize, after: after))
        // Histories are ordered by id, which only approximates the order of commits.
        let later = page.items.filter { $0.at >= credited }.map(\.entry)
        let spent = later.filter { $0.money.amount < 0 && $0.money.currency == payment.money.currency }
        let flags = Set(spent.compactMap(\.counterpart.event)).sorted().map { PayoutFlag($0, payment) }
        let associates = spent.compactMap { if case .associate(let user) = $0.counterpart { user } else { nil } }
        let ofAssociates = Set(associates).sorted().map { PayoutFlag(Payout.noEvent, payment, associate: $0) }
        return (flags + ofAssociates, later.isEmpty && !page.items.isEmpty ? nil : page.next)
    }

    /// Returns when a payment first credited its payer's wallet, as a top-up or by a refund. Nil if it never did.
    static func firstCredit(
        from payment: Payment,
        in snapshot: Snapshot
    ) async throws(TransactionError) -> Timestamp? {
        guard payment.purpose.kind == .topUp else {
            let refunds = try await snapshot.allRecords(Refund.self, under: RefundKeys.refunds(to: payment.payer))
            return refunds.filter { $0.record.payment == payment.id && $0.record.target == .wallet }.map(\.version)
                .min()
        }
        guard let credited = try await snapshot.get(LedgerKeys.transfer(TransferID(payment.purpose.id)).bytes) else {
            throw .unreadable("the top-up of payment \(payment.id) has no transfer")
        }
        return credited.version
    }

    static func handler() -> JobHandler {
        JobHandler.commit(TopUpReversed.self) { job, run in
            let payment = try await run.snapshot.existingPayment(job.payment, of: job.payer).record
            let (found, cursor) = try await flags(of: payment, after: job.after, in: run.snapshot)
            // Skip existing flags, because writing a flag again would void the overrides given since.
            let stored = try await run.snapshot.entries(at: found.map(\.key))
            let flags = zip(found, stored).filter { $1 == nil }.map(\.0)
            let revision = try await run.mint(1)[0]
            return { txn in
                for flag in flags { txn.put(flag, at: flag.key) }
                guard let cursor else { return }
                try txn.schedule(TopUpReversed(payment, revision: revision, after: cursor), at: run.home, due: run.now)
            }
        }
    }
}
