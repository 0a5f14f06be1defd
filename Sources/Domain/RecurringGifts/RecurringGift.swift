import DomainCalendar
public import DomainCore
public import DomainDonations
import DomainEvents
package import DomainPayments

/// A donation that repeats until the donor, or the organization that receives it, ends it. An organization ends only
/// its own shares. The others continue, or wait for the donor if they are too small for a card payment.
///
///     processing ── first donation paid ──▶ active ◀──▶ paused
///         └── first donation declined ──▶ declined                  any status ──▶ ended
///
/// A gift from a wallet begins as `active`. A failed payment leaves the gift active, and is retried up to three times
/// before the gift is paused. The gift is also paused by its donor, by its organizations, when its events have closed,
/// or when its card must not be charged again: see ``PauseReason`` and ``StopCause``. Each date charges only the shares
/// whose events accept gifts then: see ``Installment``. While its donor is blocked, its dates pass without a donation.
///
/// Only an active gift has a current ``Renewal`` job, which saving the record schedules. The job carries a
/// ``revision``. Every change of the schedule increments the revision, so a job that is already running or was retried
/// does nothing.
///
/// At most one donation awaits the payment gateway's decision (``undecided``), and the next renewal waits for it.
/// Pausing does not stop that payment. Ending the gift cancels only a donation that still waits at the checkout.
public struct RecurringGift: Record, Hashable {
    public let id: RecurringGiftID
    /// The donation to make on each date.
    public internal(set) var gift: Gift
    public let interval: GiftInterval
    /// Whether a card pays rather than the donor's wallet.
    public internal(set) var isFromCard: Bool
    /// The creation time, which is also the date of the first donation.
    public let made: Instant
    public private(set) var status: Status
    /// The reason for the pause, or nil if not paused.
    public internal(set) var pauseReason: PauseReason?
    /// The most recently begun donation.
    public internal(set) var lastDonation: DonationID
    /// The next date to charge. While a failed payment is being retried, the date that failed.
    var date: Instant
    /// The time of the next attempt: ``date``, or later for a retry.
    var nextTry: Instant
    /// The day of the month chosen by the donor. Dates return to it after shorter months.
    var day: Int
    /// The time zone of ``day``: that of the first event's organization when the day was chosen. It is UTC if the day
    /// was chosen below feature level 9.
    var zone: NamedTimeZone
    /// The revision of the current timer. A job with any other revision is stale.
    var revision: UInt64 = 0
    /// The number of consecutive failed attempts, even across dates. A payment, resuming or choosing a new date resets
    /// it.
    var failures: UInt64 = 0
    /// The donation awaiting the gateway's decision, if any.
    var undecided: Undecided?
    /// The saved card. It is nil for a gift from a wallet, and until the first donation is paid.
    var card: KeptCard?
    /// The donor's latest attempt to enter a new card.
    package internal(set) var cardChange: CardChange?
    /// Why the card must not be charged again without the donor's action, or nil.
    package internal(set) var stopCause: StopCause?
    /// When the donor was last told of a ``DataGap``.
    var announcedGap: Instant?
    /// The events whose shares the donor knows to be skipped. It decides only whether to notify the donor, because each
    /// date asks the events again.
    var skipped: [EventID] = []
    /// Whether the shares that are not skipped are too small for a card payment. If the gift is active, its donor knows.
    var isTooSmall = false
    /// Whether the latest date has passed without a donation, because the donor was blocked.
    var wasDonorBlocked = false
    /// The events whose shares are paused. Their organizations have done that, except for those in ``pausedByDonor``.
    package internal(set) var withheld: [EventID] = []
    /// The events in ``withheld`` whose shares only the donor may resume. See `RecurringGifts+Parts.swift`.
    var pausedByDonor: [EventID] = []
    /// The events in ``pausedByDonor`` whose shares had lapsed, and still have, because the donor resumed only the others.
    var unpaid: [EventID] = []
    /// Whether this value lacks some shares of the record, and so must not be stored. See ``without(_:)``.
    package internal(set) var isPart = false
    /// The URL at which the donor must pay or confirm a payment. Copied from the payment; not stored in this record.
    public internal(set) var nextAction: String?
    public var unknownFields = UnknownFields()

    /// The time of the next attempt, or nil if none is scheduled.
    public var next: Instant? { status == .active ? nextTry : nil }

    /// Whether the gift is active after a failed payment. ``next`` is the earlier of a retry and the next renewal.
    public var isTriedAgain: Bool { status == .active && failures > 0 && undecided == nil }

    /// The events that are ``skipped`` or ``withheld``.
    package var uncharged: [EventID] {
        gift.allocations.map(\.event).filter { skipped.contains($0) || withheld.contains($0) }
    }

    /// Whether the first donation or a repair, both of which the donor has begun, awaits the gateway's decision.
    package var awaitsDonorsPayment: Bool { status == .processing || undecided?.isRepair == true }

    /// Whether the first donation was paid and the gift has not ended.
    var isRunning: Bool { status == .active || status == .paused }

    public enum Status: UInt64, Hashable, Sendable, CaseIterable {
        /// The first donation awaits the gateway's decision.
        case processing = 1
        /// Donations are made on schedule.
        case active = 2
        /// No donations are made until the donor resumes, and the dates that pass are not charged later.
        case paused = 3
        /// The first donation was declined, so no others were made.
        case declined = 4
        /// Ended by the donor, or by the organization that it went to.
        case ended = 5

        /// The name used in the API.
        public var name: String { "\(self)" }
    }

    /// An event in the life cycle of a recurring gift.
    enum Event: Hashable {
        case begin
        case decline
        case pause
        case resume
        case end
    }

    static let lifeCycle = LifeCycle<Status, Event>([
        .init(.processing, .begin, .active), .init(.processing, .decline, .declined), .init(.active, .pause, .paused),
        .init(.paused, .resume, .active), .init(.processing, .end, .ended), .init(.active, .end, .ended),
        .init(.paused, .end, .ended), .init(.declined, .end, .ended),
    ])

    /// The reason why a recurring gift is paused.
    public enum PauseReason: UInt64, Hashable, Sendable, CaseIterable {
        /// The donor paused it.
        case donor = 1
        /// Payment failed several times in a row, or a ``StopCause`` applies.
        case notPaid = 2
        /// Its events are closed or cancelled, or their organizations have ended their shares, except for shares that
        /// are too small for a card payment. Below feature level 9, one event that was closed or over was enough.
        case eventClosed = 3
        /// Its organizations have paused all its shares.
        case organizer = 4

        /// The name used in the API.
        public var name: String {
            switch self {
            case .donor: "donor"
            case .notPaid: "not-paid"
            case .eventClosed: "event-closed"
            case .organizer: "organizer"
            }
        }
    }

    /// A donation awaiting the gateway's decision.
    struct Undecided: Hashable {
        let donation: DonationID
        /// The ``RecurringGift/revision`` when the donation began. If it differs now, the donor has made a change
        /// since.
        let revision: UInt64
        /// Whether the donor pays a failed date at the checkout. See `RecurringGifts+Repair.swift`.
        var isRepair = false
    }

    /// - Parameters:
    ///   - donation: The first donation.
    ///   - status: `active` if that donation was paid immediately.
    init(
        _ id: RecurringGiftID,
        _ draft: RecurringGiftDraft,
        first donation: Donation,
        made: Instant,
        in zone: NamedTimeZone,
        _ status: Status
    ) {
        self.id = id
        gift = draft.gift
        interval = draft.interval
        isFromCard = draft.card != nil
        self.made = made
        self.status = status
        lastDonation = donation.id
        self.zone = zone
        day = zone.date(at: made).day
        date = interval.dates(until: made, from: made, day: day, in: zone).next
        nextTry = date
        if status == .processing { undecided = Undecided(donation: donation.id, revision: 0) }
    }

    /// Returns the last date at or before `time`, and the date after it.
    ///
    /// - Parameter first: A date that has been reached. By default, it is ``date``.
    func dates(until time: Instant, from first: Instant? = nil) -> (last: Instant, next: Instant) {
        interval.dates(until: time, from: first ?? date, day: day, in: zone)
    }

    /// Applies a life-cycle event.
    ///
    /// - Returns: False if it had already been applied.
    @discardableResult
    mutating func take(_ event: Event) throws(DomainError) -> Bool {
        guard let next = try Self.lifeCycle.next(from: status, on: event, naming: \.name) else { return false }
        status = next
        if status != .paused { pauseReason = nil }
        return true
    }

    // MARK: Encoding

    public init(from reader: inout RecordReader) throws(RecordError) {
        id = try reader.id(1)
        let donor: UserID = try reader.id(2)
        guard let currency = Currency(try reader.text(3)) else { throw RecordError("field 3 is not a currency") }
        let shares = try reader.records(4, as: Share.self)
        gift = Gift(
            donor: donor,
            allocations: shares.map(\.allocation),
            currency: currency,
            isAnonymous: try reader.flag(ifPresent: 5) ?? false,
            message: try reader.text(ifPresent: 6)
        )
        let months = try reader.number(ifPresent: 7) ?? 0
        let seconds = try reader.number(ifPresent: 8) ?? 0
        guard let interval = GiftInterval(months: months, seconds: seconds) else {
            throw RecordError("fields 7 and 8 are not an interval")
        }
        self.interval = interval
        isFromCard = try reader.flag(ifPresent: 9) ?? false
        made = try reader.instant(10)
        status = try reader.choice(11)
        pauseReason = try reader.choice(ifPresent: 12)
        lastDonation = try reader.id(13)
        date = try reader.instant(14)
        nextTry = try reader.instant(ifPresent: 15) ?? date
        let day = try reader.number(16)
        guard (1...31).contains(day) else { throw RecordError("field 16 is not a day of the month") }
        self.day = Int(day)
        revision = try reader.number(17)
        failures = try reader.number(ifPresent: 18) ?? 0
        if let donation = try reader.id(ifPresent: 19, as: DonationID.self) {
            undecided = Undecided(donation: donation, revision: try reader.number(20))
        }
        card = try reader.record(ifPresent: 21)
        cardChange = try reader.record(ifPresent: 22)
        stopCause = try StopCause(stored: reader.number(ifPresent: 23))
        gift.options = try reader.record(ifPresent: 24) ?? GiftOptions()
        gift.guest = try reader.record(ifPresent: 30)
        announcedGap = try reader.instant(ifPresent: 40)
        zone = NamedTimeZone(storedOrUTC: try reader.text(ifPresent: 50))
        skipped = try reader.numbers(51).map { EventID($0) }
        isTooSmall = try reader.flag(ifPresent: 52) ?? false
        withheld = try reader.numbers(53).map { EventID($0) }
        if try reader.flag(ifPresent: 54) == true { undecided?.isRepair = true }
        wasDonorBlocked = try reader.flag(ifPresent: 55) ?? false
        pausedByDonor = try reader.numbers(56).map { EventID($0) }
        unpaid = try reader.numbers(57).map { EventID($0) }
    }

    public func write(to writer: inout RecordWriter) {
        precondition(!isPart, "a part of a recurring gift is never stored")
        writer.id(1, id)
        writer.id(2, gift.donor)
        writer.text(3, gift.currency.code)
        writer.records(4, gift.allocations.map { Share($0) })
        writer.flag(5, gift.isAnonymous ? true : nil)
        writer.text(6, gift.message)
        writer.number(7, interval.months == 0 ? nil : UInt64(interval.months))
        writer.number(8, interval.seconds == 0 ? nil : UInt64(interval.seconds))
        writer.flag(9, isFromCard ? true : nil)
        writer.instant(10, made)
        writer.choice(11, status)
        writer.choice(12, pauseReason)
        writer.id(13, lastDonation)
        writer.instant(14, date)
        writer.instant(15, nextTry == date ? nil : nextTry)
        writer.number(16, UInt64(day))
        writer.number(17, revision)
        writer.number(18, failures == 0 ? nil : failures)
        writer.id(19, undecided?.donation)
        writer.number(20, undecided?.revision)
        writer.record(21, card)
        writer.record(22, cardChange)
        writer.choice(23, stopCause)
        if !gift.options.isEmpty { writer.record(24, gift.options) }
        writer.record(30, gift.guest)
        writer.instant(40, announcedGap)
        writer.text(50, zone == .utc ? nil : zone.name)
        writer.numbers(51, skipped.map(\.rawValue))
        writer.flag(52, isTooSmall ? true : nil)
        writer.numbers(53, withheld.map(\.rawValue))
        writer.flag(54, undecided?.isRepair == true ? true : nil)
        writer.flag(55, wasDonorBlocked ? true : nil)
        writer.numbers(56, pausedByDonor.map(\.rawValue))
        writer.numbers(57, unpaid.map(\.rawValue))
    }

    /// The stored form of an allocation.
    struct Share: Record {
        let allocation: Gift.Allocation
        var unknownFields = UnknownFields()

        init(_ allocation: Gift.Allocation) { self.allocation = allocation }

        init(from reader: inout RecordReader) throws(RecordError) {
            allocation = Gift.Allocation(event: try reader.id(1), amount: try reader.signed(2))
        }

        func write(to writer: inout RecordWriter) {
            writer.id(1, allocation.event)
            writer.signed(2, allocation.amount)
        }
    }
}

/// A request to create a recurring gift.
public struct RecurringGiftDraft: Sendable {
    /// The donation to make on each date.
    public var gift: Gift
    public var interval: GiftInterval
    /// The card to charge, or nil for the donor's wallet.
    public var card: Card?

    /// The card details for the first payment.
    public struct Card: Sendable {
        /// The gateway's token for the card: `tok_…`, `pm_…`.
        public var source: String
        /// The URL to which the donor returns after confirming with their bank. If nil, they cannot be asked to
        /// confirm.
        public var returnURL: String?
        /// Whether the donor enters the card on the gateway's hosted page.
        private var isCheckout = false

        public init(source: String, returnURL: String? = nil) {
            self.source = source
            self.returnURL = returnURL
        }

        package init(_ source: CardSource) {
            self.init(source: source.name, returnURL: source.returnURL)
            isCheckout = source.isCheckout
        }

        var cardSource: CardSource {
            if isCheckout, let returnURL {
                .checkout(returnURL: returnURL)
            } else {
                .token(source, returnURL: returnURL)
            }
        }
    }

    public init(_ gift: Gift, _ interval: GiftInterval, from card: Card? = nil) {
        self.gift = gift
        self.interval = interval
        self.card = card
    }
}
