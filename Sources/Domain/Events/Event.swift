import DomainAccounts
public import DomainCore

/// A cause that people donate to, or an occasion that they attend. One record can be both.
///
/// Two independent properties decide whether an event takes money:
///
/// - Its ``status`` is open, closed or cancelled, and never returns to an earlier value. See ``Status``.
/// - It is hidden (``isHidden``) while it is a draft, or while an admin has hidden it or its organization. Only its
///   organizers and admins then see its pages, but issued tickets stay valid. Hiding does not change the status. An
///   admin can undo it, whereas a published event cannot become a draft again.
///
/// The event accepts donations while it is open and not hidden. Organizers edit its ``details``, but its ``currency``
/// is fixed. An event with a start time has its page under `/events`, and any other under `/causes`.
///
/// The record holds no totals. Balances and counts of gifts are separate counters, so a gift does not change the
/// record's version, and does not conflict with an organizer's edit.
public struct Event: Record, Hashable {
    public let id: EventID
    /// The user who created the event. That gives them no rights in an organization's event.
    public let owner: UserID
    /// The owning organization. For a personal event it is nil or the owner's personal organization.
    public internal(set) var organization: OrganizationID?
    /// The currency of its donations. It never changes.
    public let currency: Currency
    /// The details that an organizer can edit.
    public internal(set) var details: EventDetails
    public internal(set) var status: Status
    /// The creation time, or nil if the event was created by the commit that wrote this record.
    public internal(set) var made: Instant?
    /// Whether an admin has hidden this event in particular.
    package internal(set) var isHiddenItself = false
    /// A copy of its organization's state, because donations and reservations do not read the organization.
    package internal(set) var isHiddenWithOrganization = false
    /// Whether the event has not been published yet.
    package internal(set) var isDraft = false
    package internal(set) var picture: EventPicture?
    /// Every slug that the event has had.
    var slugs: [String] = []
    /// The latest ``EventDetails/statedDate`` that was made earlier or removed after tickets had been sold. Until that
    /// date, a payout of ticket sales counts as a risk.
    package internal(set) var withdrawnDate: Instant?
    public var unknownFields = UnknownFields()

    /// The state of an event.
    ///
    ///     open ──▶ closed ──▶ cancelled
    ///       └──────────────────▲
    public enum Status: UInt64, Hashable, Sendable, CaseIterable {
        /// The event accepts donations, unless it is hidden.
        case open = 1
        /// The event accepts no more donations or reservations, and keeps its money. Staff can still issue tickets.
        case closed = 2
        /// The event will not take place. Its online ticket sales are refunded, but it keeps its donations.
        case cancelled = 3

        /// The name used in the API.
        public var name: String {
            switch self {
            case .open: "open"
            case .closed: "closed"
            case .cancelled: "cancelled"
            }
        }

        /// The legal next states.
        package var next: [Status] {
            switch self {
            case .open: [.closed, .cancelled]
            case .closed: [.cancelled]
            case .cancelled: []
            }
        }
    }

    init(
        id: EventID,
        owner: UserID,
        organization: OrganizationID?,
        currency: Currency,
        details: EventDetails
    ) {
        self.id = id
        self.owner = owner
        self.organization = organization
        self.currency = currency
        self.details = details
        status = .open
    }

    public init(from reader: inout RecordReader) throws(RecordError) {
        id = try reader.id(1)
        owner = try reader.id(2)
        organization = try reader.id(ifPresent: 3)
        guard let currency = Currency(try reader.text(4)) else { throw RecordError("field 4 is not a valid currency") }
        self.currency = currency
        status = try reader.choice(5)
        details = try reader.record(6)
        made = try reader.instant(ifPresent: 7)
        isHiddenItself = try reader.flag(ifPresent: 8) ?? false
        isDraft = try reader.flag(ifPresent: 9) ?? false
        picture = try reader.record(ifPresent: 10)
        slugs = try reader.texts(11)
        isHiddenWithOrganization = try reader.flag(ifPresent: 12) ?? false
        withdrawnDate = try reader.instant(ifPresent: 13)
    }

    public func write(to writer: inout RecordWriter) {
        writer.id(1, id)
        writer.id(2, owner)
        writer.id(3, organization)
        writer.text(4, currency.code)
        writer.choice(5, status)
        writer.record(6, details)
        writer.instant(7, made)
        writer.flag(8, isHiddenItself ? true : nil)
        writer.flag(9, isDraft ? true : nil)
        writer.record(10, picture)
        writer.texts(11, slugs)
        writer.flag(12, isHiddenWithOrganization ? true : nil)
        writer.instant(13, withdrawnDate)
    }
}

/// The editable details of an event.
public struct EventDetails: Record, Hashable {
    public var name: String
    public var description: String?
    /// The fundraising goal, in minor units.
    public var goal: Int64?
    /// The start time.
    public var starts: Instant?
    /// The end time, which must not precede the start.
    public var ends: Instant?
    /// The IANA name of the event's time zone.
    public var timeZone: String?
    /// The venue, as free text.
    public var location: String?
    /// The maximum number of attendees.
    public var capacity: Int64?
    /// The long text of the event's page, in Markdown.
    package var story: String?
    /// See ``EventSlug``.
    package var slug: String?
    /// The amounts that the donation form offers, in minor units. Empty for the default amounts.
    package var suggestedAmounts: [Int64] = []
    /// The organizer's text for donors who have given.
    package var thankYou: String?
    public var unknownFields = UnknownFields()

    /// The upper limit of ``capacity``.
    public static let greatestCapacity: Int64 = 10_000_000

    public init(name: String) { self.name = name }

    /// Validates the details and adds any errors to the collector.
    public func validate(_ faults: inout ValidationErrorCollector) {
        faults.check("/name", name, characters: 1...200)
        if let description { faults.check("/description", description, characters: 0...5_000, lines: true) }
        if let location { faults.check("/location", location, characters: 1...500) }
        if let goal, !(1...Money.greatestAmount).contains(goal) {
            faults.add("/goal", "out-of-range", "must be from 1 to \(Money.greatestAmount) minor units")
        }
        if let capacity, !(1...Self.greatestCapacity).contains(capacity) {
            faults.add("/capacity", "out-of-range", "must be from 1 to \(Self.greatestCapacity)")
        }
        if let starts, let ends, ends < starts {
            faults.add("/endsAt", "before-start", "must not be before startsAt")
        }
        if let timeZone, !TimeZoneNames.contains(timeZone) {
            faults.add("/timeZone", "unknown-time-zone", "must be a name of the IANA time zone database")
        }
        validatePresentation(&faults)
    }

    public init(from reader: inout RecordReader) throws(RecordError) {
        name = try reader.text(1)
        description = try reader.text(ifPresent: 2)
        goal = try reader.signed(ifPresent: 3)
        starts = try reader.instant(ifPresent: 4)
        ends = try reader.instant(ifPresent: 5)
        timeZone = try reader.text(ifPresent: 6)
        location = try reader.text(ifPresent: 7)
        capacity = try reader.signed(ifPresent: 8)
        story = try reader.text(ifPresent: 9)
        slug = try reader.text(ifPresent: 10)
        suggestedAmounts = try reader.numbers(11).map { Int64(truncatingIfNeeded: $0) }
        thankYou = try reader.text(ifPresent: 12)
    }

    public func write(to writer: inout RecordWriter) {
        writer.text(1, name)
        writer.text(2, description)
        writer.signed(3, goal)
        writer.instant(4, starts)
        writer.instant(5, ends)
        writer.text(6, timeZone)
        writer.text(7, location)
        writer.signed(8, capacity)
        writer.text(9, story)
        writer.text(10, slug)
        writer.numbers(11, suggestedAmounts.map { UInt64(truncatingIfNeeded: $0) })
        writer.text(12, thankYou)
    }
}

extension Event {
    /// Whether only its organizers and admins see the event. It then accepts no new donations or reservations.
    package var isHidden: Bool { isHiddenByAdmin || isDraft }

    package var isHiddenByAdmin: Bool { isHiddenItself || isHiddenWithOrganization }

    /// The path of the event's main page.
    package var pagePath: String { details.starts == nil ? "/causes/\(id)" : "/events/\(id)" }

    /// The path for links and QR codes.
    package var sharedPath: String { details.slug.map { "/c/" + $0 } ?? pagePath }

    /// Whether the event has open-cause markers.
    package var acceptsDonations: Bool { status == .open && !isHidden }

    /// The owning organization, which defaults to the owner's personal one.
    package var organizationID: OrganizationID { organization ?? .personal(owner) }

    /// The owning organization, unless it is the owner's personal one, which has neither a record nor a public name.
    package var namedOrganization: OrganizationID? { organization == .personal(owner) ? nil : organization }
}
