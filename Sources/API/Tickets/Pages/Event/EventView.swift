import APIGiving
import APIPageFramework
import APISiteServices
import KVStore

/// The public view of an event, for the template `event`.
struct EventView: Sendable {
    let path: String
    let picture: String
    let name: String
    let lead: String?
    let story: [String]
    let when: String?
    let zone: String?
    let location: String?
    let isCancelled: Bool
    let types: [PlaceView]
    /// The reason no tickets can be selected; nil if some can.
    let closed: String?
    let hasPrices: Bool
    let action: String
    let hint: String
    /// The refund and transfer rules.
    let rules: [String]
    /// The places that the visitor holds or is waiting for.
    let holdings: [Holding]
    /// The URL of the organizer dashboard; nil unless the visitor is an organizer.
    let desk: String?
    let presentation: EventPresentation
    /// Whether the form asks for a guest's name and address. Guests need a card to pay, or an email to confirm free
    /// places.
    let admitsGuests: Bool
    let organizer: OrganizerByline?
    /// What gifts have raised; nil if the event is cancelled, or if it has tickets and no gift yet. The total leaves
    /// out ticket sales, so a zero would suggest that nothing has been sold.
    let progress: CauseProgress?
    /// The URL of the gift form; nil if the event takes no gifts.
    let giftForm: String?

    struct Holding: Sendable {
        let text: String
        let address: String
        let action: String
    }

    init(_ state: EventState, _ form: Form, own: OwnPlaces, isSignedIn: Bool, isOrganizer: Bool, _ platform: Platform) {
        let event = state.event
        let places = state.places
        let now = state.timestamp.instant
        let details = event.details
        path = "/events/\(event.id)"
        // The table illustration, in the same palette as the event's cover image.
        picture = "scene-table-" + (CoverImages.name(of: event.id).split(separator: "-").last ?? "dusk.svg")
        name = details.name
        let paragraphs = details.description?.paragraphs ?? []
        lead = paragraphs.first.flatMap { $0.count <= 240 ? $0 : nil }
        story = Array(paragraphs.dropFirst(lead == nil ? 0 : 1))
        when = details.starts.map { TimeText.span($0, details.ends, in: details.timeZone, now: now) }
        zone = TimeText.zone(details.timeZone)
        location = details.location
        isCancelled = event.status == .cancelled
        // A type cannot be deleted, so an organizer withdraws it by setting its quantity to 0.
        let offered = places.types.enumerated().filter { $0.element.type.details.quantity != 0 }
        types = offered.map {
            PlaceView($1, at: $0, in: state, form, own: own, isOnly: offered.count == 1)
        }
        let isOpen = event.status == .open && types.contains(where: \.canBeChosen)
        closed = isOpen ? nil : Self.closed(event, places, now)
        hasPrices = offered.contains { $0.element.type.details.price > 0 }
        if own.changeable == nil {
            action = hasPrices ? tr("Hold these tickets") : tr("Register")
            hint =
                hasPrices
                ? tr("We will hold them for a few minutes while you pay.")
                : tr("Registration is free. You will get your ticket immediately.")
        } else {
            action = tr("Change my tickets")
            hint = tr("Your new choice replaces the tickets that are held for you.")
        }
        rules = Self.rules(offered.map(\.element.type), in: details.timeZone, now)
        holdings =
            own.holds.map { Holding($0) } + own.entries.filter { $0.reservation == nil }.map { Holding($0, places) }
        presentation = EventPresentation(event, site: platform.site, scene: picture)
        admitsGuests = !isSignedIn && (hasPrices ? platform.acceptsCards : platform.guests.hasMail)
        organizer = state.organizer
        let hasGifts = state.totals.combined.amount > 0
        progress = !isCancelled && (hasGifts || offered.isEmpty) ? CauseProgress(event, state.totals) : nil
        giftForm = event.acceptsDonations ? "/causes/\(event.id)#give" : nil
        desk = isOrganizer ? "/organize/\(event.id)" : nil
    }

    private static func closed(_ event: Event, _ places: Availability, _ now: Instant) -> String {
        switch event.status {
        case .cancelled: tr("No tickets are on sale.")
        case .closed: tr("Tickets are no longer on sale.")
        case .open where event.details.isOver(at: now): tr("This event is over.")
        case .open where places.types.isEmpty: tr("No tickets are needed.")
        case .open: tr("Nothing can be booked at the moment.")
        }
    }

    private static func rules(_ types: [TicketType], in zone: String?, _ now: Instant) -> [String] {
        guard !types.isEmpty else { return [] }
        let untils = Set(types.map(\.details.refundableUntil))
        var rules: [String] = []
        if untils.count == 1, let until = untils.first ?? nil {
            let day = TimeText.span(until, nil, in: zone, now: now)
            rules.append(
                until > now
                    ? tr("Return your tickets by \(day) for a full refund.")
                    : tr("Tickets could be returned until \(day). Now only the organizer can refund them.")
            )
        } else if untils == [nil] {
            rules.append(tr("Only the organizer can refund a ticket."))
        } else {
            for type in types {
                let until = type.details.refundableUntil.map { TimeText.span($0, nil, in: zone, now: now) }
                rules.append(
                    "\(type.details.name): " + (until.map { tr("refundable until \($0)") } ?? tr("no refund")) + "."
                )
            }
        }
        if types.allSatisfy(\.details.isTransferable) {
            rules.append(tr("You can transfer a ticket to someone else from your page."))
        }
        return rules
    }
}

extension EventView.Holding {
    init(_ hold: Reservation) {
        let address = "/reservations/\(hold.id)"
        guard hold.status == .held else {
            self.init(text: tr("Your payment is being confirmed"), address: address, action: tr("View"))
            return
        }
        let count = CountText.capital(CountText.number(hold.places))
        let text = tr(hold.places, "\(count) ticket held for you", "\(count) tickets held for you")
        self.init(text: text, address: address, action: hold.total.amount > 0 ? tr("Pay now") : tr("View"))
    }

    init(_ entry: WaitlistEntry, _ places: Availability) {
        let count = CountText.number(entry.quantity)
        let tickets = tr(
            entry.quantity,
            "You are on the waitlist for \(count) ticket",
            "You are on the waitlist for \(count) tickets"
        )
        let tables = tr(
            entry.quantity,
            "You are on the waitlist for \(count) table",
            "You are on the waitlist for \(count) tables"
        )
        let isTable = places.types.contains { $0.type.id == entry.type && $0.type.details.admits > 1 }
        let address = "/events/\(entry.event)/waitlist?type=\(entry.type)&entry=\(entry.id)"
        self.init(text: isTable ? tables : tickets, address: address, action: tr("View"))
    }
}

/// A ticket type in the selection form.
struct PlaceView: Sendable {
    let name: String
    let price: String
    let state: String
    /// The form field's name and id.
    let field: String
    let options: [Option]
    let canBeChosen: Bool
    let error: String?
    /// The URL of the waitlist, if fewer places are on sale than one person may buy and the visitor has not joined it.
    let waitlist: String?
    /// The part of the price that a buyer can deduct, if the organization's receipts state one.
    let deductible: String?

    struct Option: Sendable {
        let count: Int64
        let isChosen: Bool
    }

    init(
        _ places: Availability.OfType,
        at index: Int,
        in page: EventState,
        _ form: Form,
        own: OwnPlaces,
        isOnly: Bool
    ) {
        let event = page.event
        let details = places.type.details
        let now = page.timestamp.instant
        let valueReceived = page.statesDeductibleParts && details.price > 0 ? details.valueReceived : nil
        deductible = valueReceived.map { MoneyText.short(Money(max(0, details.price - $0), event.currency)) }
        name = details.name
        price = MoneyText.price(places.type.price)
        field = PlaceChoice.name(at: index)
        let left = page.places.available(of: places, releasing: own.changeable)
        let maxPlaces = min(details.maxPerOrder, left ?? .max)
        let field = field
        let typed = form.text(field).flatMap { Int64($0) }
        let chosen = min(typed ?? (isOnly ? 1 : 0), max(0, maxPlaces))
        options =
            places.isOnSale && maxPlaces > 0 ? (0...maxPlaces).map { Option(count: $0, isChosen: $0 == chosen) } : []
        canBeChosen = !options.isEmpty
        error = form.faults.first { $0.name == field }?.detail
        let isSoldOut = places.isOnSale && maxPlaces <= 0
        let isScarce = places.isOnSale && maxPlaces < details.maxPerOrder
        let isWaiting = own.entries.contains { $0.type == places.type.id }
        waitlist = isScarce && !isWaiting ? "/events/\(event.id)/waitlist?type=\(places.type.id)" : nil
        if isSoldOut {
            state = tr("Sold out. More tickets may become available.")
        } else if let starts = details.saleStarts, now < starts {
            state = tr("On sale from \(TimeText.span(starts, nil, in: event.details.timeZone, now: now))")
        } else if !places.isOnSale {
            state = tr("No longer sold")
        } else {
            let guests = details.admits > 1 ? tr("For \(details.admits) guests, whom you can name later.") : nil
            state = [guests, left.map { tr("\(MoneyText.grouped($0.magnitude)) left") }].compactMap(\.self).joined(
                separator: " "
            )
        }
    }
}

extension Availability {
    /// Returns how many tickets of a type a visitor can choose if their hold is released, or nil if there is no limit.
    fileprivate func available(of offered: OfType, releasing hold: Reservation?) -> Int64? {
        let type = offered.type
        let places = offered.places
        guard let hold else { return places.available }
        let taken = places.sold + places.held + places.blocked + places.returned - hold.quantity(of: type.id)
        let ofType = places.size.map { $0 - taken }
        let ofEvent = capacity.available.map { ($0 + hold.places) / type.details.admits }
        return [ofType, ofEvent].compactMap(\.self).min()
    }
}

extension TicketTypeDetails {
    /// The most places or tables of this type that one reservation or waitlist entry can have.
    var maxPerOrder: Int64 { min(placesPerUser, ReservationDraft.placesLimit / admits) }
}
