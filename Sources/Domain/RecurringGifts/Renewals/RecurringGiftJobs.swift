public import DomainCore
import DomainDonations
import DomainEvents
import DomainPayments
import KVStore

/// Begins the next donation of a recurring gift. The job is written for a ``RecurringGift/revision`` and does nothing
/// if the revision has changed since.
///
/// A wallet renewal is a commit job. A card renewal is a call job even though it makes no external call itself, so that
/// no payments pile up while operators have outbound calls suspended.
struct Renewal<Payer: RenewalPayer>: Job {
    static var kind: JobKind { Payer.kind }
    let gift: RecurringGiftID
    let donor: UserID
    let revision: UInt64
    var subject: UInt64 { gift.rawValue }
    var unknownFields = UnknownFields()

    init(_ gift: RecurringGift) {
        self.gift = gift.id
        donor = gift.gift.donor
        revision = gift.revision
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        gift = try reader.id(1)
        donor = try reader.id(2)
        revision = try reader.number(3)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, gift)
        writer.id(2, donor)
        writer.number(3, revision)
    }

    var key: DomainKey { RecurringGiftKeys.gift(gift, of: donor) }

    /// Returns the recurring gift if it is active and this job is its current timer.
    func due(in view: some RecordView) async throws(TransactionError) -> RecurringGift? {
        guard let found = try await view.record(RecurringGift.self, at: key)?.record else {
            throw .unreadable("recurring gift \(gift) is missing")
        }
        return found.status == .active && found.revision == revision ? found : nil
    }
}

/// The payment source of a renewal.
protocol RenewalPayer: Sendable { static var kind: JobKind { get } }

/// Renews a recurring gift from the donor's wallet.
enum WalletPayer: RenewalPayer { static let kind = JobKind(48, "recurring-gift") }

/// Renews a recurring gift from a saved card.
enum CardPayer: RenewalPayer { static let kind = JobKind(49, "recurring-gift-by-card") }

extension RecurringGifts {
    /// The maximum number of concurrent card renewals per node, and likewise of card deletions.
    private static let maxConcurrency = 16
    private static let maxRetryDelay = Duration.hours(1)
    /// How long the deletion of a saved card is retried.
    private static let cardDeletionTimeout = Duration.days(3)

    /// The handlers for this capability's jobs.
    public var handlers: [JobHandler] {
        [
            JobHandler.commit(Renewal<WalletPayer>.self) { job, run in try await renew(job, run) },
            JobHandler.call(
                Renewal<CardPayer>.self,
                limit: Self.maxConcurrency,
                { job, run in
                    try await renew(job, run)
                    return .done
                },
                conclude: { job, result, run, _ in result == .done ? .over : .again(after: Self.retryDelay(job, run)) }
            ),
            JobHandler.call(
                CardDeletion.self,
                limit: Self.maxConcurrency,
                { job, _ in
                    guard let gateway = try? await donations.payments?.matchingGateway() else {
                        return .refusedForNow(reason: "This node has no payment gateway of the ledger's mode.")
                    }
                    // A refusal means that the gateway no longer has the card.
                    let result = GatewayResult(await gateway.detachCard(job.card, timeout: .seconds(10)))
                    guard case .unknown(let reason) = result else { return .done }
                    return .refusedForNow(reason: reason)
                },
                conclude: { job, result, run, _ in
                    if result == .done { return .over }
                    return run.now.duration(since: run.firstTry) > Self.cardDeletionTimeout
                        ? .dead : .again(after: Self.retryDelay(job, run))
                }
            ), CauseClosed.handler(), closedCauseHandler, notificationHandler, cardChangeHandler,
            RecurringGiftChanged.handler,
        ]
    }

    private static func retryDelay(_ job: some Job, _ run: JobRun) -> Duration {
        min(maxRetryDelay, Backoff.delay(after: run.attempt, first: .seconds(1), of: JobIdentity(of: job)))
    }
}

/// Deletes the saved card from the gateway after the donor has replaced it or ended the recurring gift.
struct CardDeletion: Job {
    static let kind = JobKind(53, "forgotten-card")
    let gift: RecurringGiftID
    let card: KeptCard
    /// A unique number for a replaced card; 0 for the last one.
    let revision: UInt64
    var subject: UInt64 { gift.rawValue }
    var unknownFields = UnknownFields()

    init(_ card: KeptCard, of gift: RecurringGiftID, number: UInt64 = 0) {
        revision = number
        self.gift = gift
        self.card = card
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        gift = try reader.id(1)
        card = try reader.record(2)
        revision = try reader.number(ifPresent: 3) ?? 0
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, gift)
        writer.record(2, card)
        writer.number(3, revision == 0 ? nil : revision)
    }
}
