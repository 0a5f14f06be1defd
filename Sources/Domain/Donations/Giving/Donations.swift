import DomainAccounts
package import DomainConfiguration
public import DomainCore
import DomainEvents
import DomainLedger
public import DomainPayments
public import KVStore

/// Accepts donations to causes from wallets and cards, and reads donors' histories.
///
/// A wallet donation is one transaction without reads, normally confined to the donor's partition:
///
///     donor's rows    wallet balance, one entry per leg, donation, donor index, request, follow-up job
///     cause's rows    open marker (checked), balance, donation count, entry, transfer
///
/// Every operation is a check, insert or add, so any number of donations to one cause commute. The store refuses the
/// commit if the wallet's balance is too low or an open marker is missing. Only then does the service read the events,
/// to find the reason.
///
/// A cause can have its rows in every partition: see ``CauseHomes``. If an open cause has no open marker in the donor's
/// partition yet, the service creates the marker and commits again. If the donor's home is split over several
/// partitions, it does so only for ``BusyCauses``.
///
/// A card donation first holds its transfers, and ``DonationPurpose`` later applies the payment gateway's decision.
///
/// A donation writes both histories and its follow-up job, although each row costs processor time on every replica.
/// Omitting the entry in the wallet's history gains nothing measurable. Receipts take about a quarter of a donation's
/// processor time, but even writing only the two balances, the donation and the request lowers the p99 latency by only
/// about a fifth. No record is therefore dropped or merged for speed.
public struct Donations: Sendable {
    package let services: Services
    @Boxed package var payments: Payments?
    /// Nil if the service was created without a cluster's settings.
    package var settings: ClusterSettings?
    package var busyCauses = BusyCauses()

    /// Creates the service.
    ///
    /// - Parameter payments: Handles card payments, or nil to allow only wallet donations.
    public init(_ services: Services, payments: Payments? = nil) {
        self.services = services
        _payments = Boxed(wrappedValue: payments)
    }

    package var cardFee: CardFee {
        var fee = settings.map(CardFee.init) ?? CardFee(basisPoints: 0, fixed: 0)
        fee.payments = payments
        return fee
    }

    /// Donates from the donor's wallet, atomically for all causes.
    ///
    /// - Parameter answer: Builds the response.
    /// - Returns: The outcome. Refusals: `insufficient-funds`, `event-closed`, `balance-limit`.
    /// - Throws: ``DomainError`` `invalid` if `gift` fails validation, or if an event is unknown, hidden or in another
    ///   currency; or ``TransactionError``. A guest has no wallet, and is refused.
    public func give(
        _ gift: Gift,
        once key: RequestKey,
        answer: (Donation) -> RecordedResponse
    ) async throws -> IdempotentResult {
        try validate(gift)
        let donation = try await place(gift)
        return try await give(donation, of: gift, once: key, answer(donation), refusal: pledgeRefusal(of: gift))
    }

    /// Validates a donation and its options.
    @inline(never) package func validate(_ gift: Gift) throws(DomainError) {
        try gift.validate()
        if !gift.options.isEmpty { try gift.validateDeclaration() }
    }

    /// - Parameters:
    ///   - first: The error from an earlier attempt to commit this donation, if any.
    ///   - refusal: The error to report, unless the request repeats one that has succeeded.
    ///   - more: Additional writes for the commit.
    package func give(
        _ donation: Donation,
        of gift: Gift,
        once key: RequestKey,
        _ answer: RecordedResponse,
        after first: TransactionError? = nil,
        refusal: DomainError? = nil,
        and more: ((Transaction) async throws(TransactionError) -> Void)? = nil
    ) async throws -> IdempotentResult {
        precondition(key.caller == gift.donor, "the caller must be the donor")
        if gift.donor.isGuest { throw DomainError.guestHasNoWallet() }
        let once = IdempotentRequest(database: services.database, key: key)
        let runResult = try await once.run(.init(.donation, donation.id), after: first) { txn in
            if let refusal { throw refusal }
            try write(donation, in: txn)
            try await more?(txn)
            return .concluded(.answered(answer))
        } explaining: { reason, refusedKey in
            try await explain(reason, refusedKey, gift, donation)
        }
        guard case .concluded(let conclusion) = runResult.progress else {
            throw TransactionError.unreadable("a donation is recorded as begun")
        }
        return IdempotentResult(conclusion, isReplay: runResult.isReplay, at: runResult.at)
    }

    package func write(_ donation: Donation, in txn: Transaction) throws(TransactionError) {
        for leg in donation.legs {
            let account = CauseAccount(leg.event, donation.currency, in: leg.home)
            let transfer = account.credit(
                leg.amount,
                from: .wallet(donation.donor),
                as: leg.transfer,
                .donation,
                reference: donation.id.rawValue,
                isAnonymous: donation.isAnonymous
            )
            account.checkOpen(in: txn)
            try Ledger.post(transfer, message: donation.message, in: txn)
            try account.countDonation(in: txn)
        }
        try txn.insert(donation, at: DonationKeys.donation(donation.id, of: donation.donor), isNew: true)
        // This key depends only on the id, so the insert also proves that the other rows with this id are new.
        try txn.insert(DonorOf(donation.donor), at: DonationKeys.donor(of: donation.id))
        let settled = DonationSettled(donation.id, by: donation.donor)
        try txn.schedule(settled, at: donation.slice ?? Home(namedBy: donation.id), due: services.now, isNew: true)
    }

    /// Maps the store's refusal of a donation to a domain error. Validation errors take precedence over conflicts.
    func explain(
        _ reason: TransactionError.Refusal,
        _ refusedKey: [UInt8],
        _ gift: Gift,
        _ donation: Donation
    ) async throws -> DomainError? {
        let snapshot = try await services.database.snapshot()
        let keys = gift.allocations.map { EventKeys.event($0.event).bytes }
        var faults = ValidationErrorCollector()
        var closed: (EventID, Event.Status)?
        for (position, entry) in try await snapshot.get(keys).enumerated() {
            guard let event = try entry.map({ try Stored<Event>($0, at: keys[position]).record }), !event.isHidden
            else {
                faults.add("/allocations/\(position)/eventId", "unknown-event", "must be an event that exists")
                continue
            }
            if event.currency != gift.currency {
                faults.add(
                    "/currency",
                    "currency-mismatch",
                    "must be \(event.currency), the currency of event \(event.id)"
                )
            } else if !(gift.options.party == nil ? event.acceptsDonations : event.acceptsPromisedGifts), closed == nil
            {
                closed = (event.id, event.status)
            }
        }
        try faults.finish()
        if let (event, status) = closed {
            return DomainError(.conflict, "event-closed", "Event \(event) is \(status.name) and accepts no donations.")
        }
        guard reason == .boundReached else {
            try await open(donation, refusedKey)
            return nil
        }
        guard refusedKey == LedgerKeys.balance(of: .wallet(gift.donor), gift.currency).bytes else {
            return DomainError(.conflict, "balance-limit", "The amount exceeds a cause's balance limit.")
        }
        return DomainError(.conflict, "insufficient-funds", "The wallet balance is too low.")
    }

    /// Opens the causes in the donation's homes if it was refused because one of them lacks an open marker there.
    private func open(_ donation: Donation, _ refused: [UInt8]) async throws {
        let keys = donation.legs.map { EventKeys.openCause($0.event, donation.currency, in: $0.home).bytes }
        if keys.contains(refused) { try await openCauses(of: donation) }
    }

    // MARK: Queries

    /// Returns a donation.
    ///
    /// - Parameter isPrivileged: Whether the caller may see all donations that are not anonymous.
    /// - Throws: ``DomainError`` `not-found`, also for another user's donation; or ``TransactionError``.
    public func donation(_ id: DonationID, for user: UserID, isPrivileged: Bool) async throws -> Stored<Donation> {
        let snapshot = try await services.database.snapshot()
        var donor = user
        if isPrivileged {
            guard let owner: Stored<DonorOf> = try await snapshot.record(at: DonationKeys.donor(of: id)) else {
                throw DomainError.notFound
            }
            donor = owner.record.donor
        }
        guard let found: Stored<Donation> = try await snapshot.record(at: DonationKeys.donation(id, of: donor)) else {
            throw DomainError.notFound
        }
        guard found.record.isKnown(to: user) else { throw DomainError.notFound }
        return try await look(at: found)
    }

    /// Returns a user's donations, including those of their guest users, newest first.
    ///
    /// - Parameter timestamp: The time to read at, or nil for now.
    public func history(
        of user: UserID,
        _ page: PageRequest,
        at timestamp: Timestamp? = nil
    ) async throws(TransactionError) -> Page<Stored<Donation>> {
        let snapshot = try await services.database.snapshot(at: timestamp)
        return try await snapshot.records(ofUserAndGuest: user, under: DonationKeys.history(of:), page)
    }
}
