import DomainAccounts
import DomainCore
import DomainEvents
package import DomainNotifications
import KVStore

/// Adds the event's date and venue, links, the tickets and the calendar file to emails about tickets. All of them are
/// read when the email is sent.
package enum TicketMail {
    /// The kind of ``MailDocument`` whose content is ``tickets(in:)``.
    package static let documentKind = "tickets"

    /// Returns the valid tickets that an email concerns and that its recipient still holds.
    package static func tickets(in mail: MailContext) async throws -> [Ticket] {
        guard let user = mail.user else { return [] }
        let snapshot = mail.snapshot
        let id = mail.subject.id
        var tickets: [Ticket] = []
        if mail.subject.type == "event" {
            tickets = try await snapshot.tickets(of: user, for: EventID(id))
        } else if mail.subject.type == "ticket" {
            tickets = [try await snapshot.ticket(TicketID(id)).record]
        } else if let sale = try await reservation(in: mail) {
            let keys = sale.tickets.map { TicketKeys.ticket($0, of: sale.event) }
            let found: [Stored<Ticket>] = try await snapshot.records(at: keys)
            tickets = found.map(\.record)
        }
        return Array(
            tickets.filter { $0.holder == user && $0.status == .valid }.prefix(Int(ReservationDraft.placesLimit))
        )
    }

    /// Returns the reservation whose purchase an email confirms.
    private static func purchase(in mail: MailContext) async throws -> Reservation? {
        mail.isOne(of: [Notices.tickets]) ? try await reservation(in: mail) : nil
    }

    /// The documents and payment instructions that an email about a sale carries.
    package struct Enclosures: Sendable {
        package let sale: Reservation
        package var hasReceipt = false
        package var hasInvoice = false
        package var hasBankDetails = false
    }

    /// Returns the enclosures of an email about a purchase, an invoice or an order's payment, and nil for any other
    /// email. Other capabilities attach them.
    package static func enclosures(of mail: MailContext) async throws -> Enclosures? {
        guard mail.isOne(of: [Notices.tickets, Notices.paymentRequested, Notices.ticketInvoice, Notices.orderPaid]),
            let sale = try await reservation(in: mail)
        else { return nil }
        var found = Enclosures(sale: sale)
        // An order that was issued unpaid gets its documents with the emails about its payment.
        let isPurchase = mail.isOne(of: [Notices.tickets]) && sale.staffOrder?.price == nil
        let isPayment = mail.isOne(of: [Notices.orderPaid])
        found.hasBankDetails = mail.isOne(of: [Notices.paymentRequested])
        found.hasReceipt = sale.isPricedSale && (isPurchase || isPayment)
        // A payment email carries the invoice only if a final payment of another amount has replaced that invoice.
        let isNew = isPayment ? sale.price.amount != sale.listPrice : isPurchase || !mail.isOne(of: [Notices.tickets])
        found.hasInvoice = sale.isPricedSale && sale.billing != nil && isNew
        return found
    }

    /// Returns the label of the link through which an email's recipient can pay for an order or a promise, or nil if
    /// the email has no such link.
    package static func paymentLabel(in mail: MailContext) -> String? {
        let isOrder = mail.isOne(of: [Notices.paymentRequested]) && mail.text("variant") != OrderMail.noCardVariant
        guard isOrder || mail.text("page") == "commitments",
            case .money(let total)? = mail.facts.first(where: { $0.name == "total" })?.value
        else { return nil }
        let amount = total.formatted(in: mail.language)
        return mail.language.choose(
            en: "Pay \(amount):",
            de: "\(amount) bezahlen:",
            es: "Pagar \(amount):",
            fr: "Payer \(amount) :"
        )
    }

    /// Returns what is added to an email's template before each attempt to send it, or nil to drop the email.
    static func content(for mail: MailContext) async throws -> MailContent? {
        var content = MailContent()
        let words = TicketMailWords.in(mail.language)
        let site = mail.settings.siteURL
        if mail.isOne(of: [Notices.paymentRequested]) {
            guard let order = try await reservation(in: mail), order.isHeld || order.isUnpaid else { return nil }
            if let name = order.statedName { content.greeting = .named(name) }
        } else if mail.isOne(of: [Notices.orderOverdue]) || mail.text("variant") == Notice.toOrganizer {
            content.paragraphs = ["\(site)/reservations/\(mail.subject.id)"]
            return content
        }
        guard let user = mail.user, let id = try await event(in: mail),
            let stored = try await mail.snapshot.storedEvent(id)
        else { return content }
        content.organization = stored.record.organizationID
        if mail.isOne(of: [Notices.ticketReceived]) {
            content.arguments["giver"] = try await giver(in: mail).map(DirectionalText.isolated) ?? words.somebody
        }
        if mail.isOne(of: [Notices.ticketsCancelled]), let sale = try await reservation(in: mail),
            let gift = try await mail.snapshot.keptGift(of: sale)
        {
            content.paragraphs.append(keptGiftText(gift, in: mail.language))
        }
        let carriers = [
            Notices.tickets, Notices.ticketTransferred, Notices.ticketReceived, Notices.ticketSent, Notices.eventMoved,
        ]
        let isOffer = mail.isOne(of: [Notices.placesOffered, Notices.paymentRequested])
        guard isOffer || mail.isOne(of: carriers), stored.record.status != .cancelled else { return content }
        let held = isOffer ? [] : try await tickets(in: mail)
        // Drop the email if the recipient no longer holds the ticket, for example because the address was corrected.
        if held.isEmpty, mail.isOne(of: [Notices.ticketSent]) { return nil }
        if !isOffer, held.isEmpty, !mail.isOne(of: [Notices.eventMoved]) { return content }

        let zone = try await mail.snapshot.profile(of: stored.record.organizationID)?.timeZone
        if let text = words.dateAndPlace(of: stored.record.details, in: mail.language, orZone: zone) {
            content.paragraphs.append(text)
        }
        let sale = try await purchase(in: mail)
        if sale?.hasTables == true || held.contains(where: \.isWithHost) {
            content.paragraphs.append(words.nameGuests)
        } else if sale?.isComplimentary != false, try await lackAnswers(held, mail.snapshot) {
            content.paragraphs.append(words.giveAnswers)
        }
        // A guest's link is added by the capability that signs it.
        if !user.isGuest {
            let path = mail.subject.type == "event" ? "/me/tickets" : "/\(mail.subject.type)s/\(mail.subject.id)"
            content.paragraphs.append("\(isOffer ? words.pay : words.showTickets)\n\(site)\(path)")
        }
        content.paragraphs.append("\(words.eventPage)\n\(site)/events/\(id)")
        if isOffer { return content }
        content.documents = [MailDocument(kind: documentKind, id: mail.subject.id)]
        if let file = EventCalendarFile(stored, site: site) {
            content.attachments = [
                MailAttachment(name: EventCalendarFile.name, mediaType: EventCalendarFile.mediaType, bytes: file.bytes)
            ]
        }
        return content
    }

    private static func keptGiftText(_ gift: Money, in language: Language) -> String {
        let amount = gift.formatted(in: language)
        return language.choose(
            en: "Your gift of \(amount) stays with the organizer. Contact them if you want it back.",
            de:
                "Ihre Spende von \(amount) bleibt beim Organisator. Wenden Sie sich an ihn, wenn Sie sie zurückmöchten.",
            es: "Su donación de \(amount) se queda con el organizador. Escríbale si desea recuperarla.",
            fr: "Votre don de \(amount) reste acquis à l'organisateur. Contactez-le si vous souhaitez le récupérer."
        )
    }

    /// Returns whether any of the tickets lacks a required name or answer. A buyer answers before paying, but a guest
    /// whom somebody else has named may not have been asked yet.
    private static func lackAnswers(_ tickets: [Ticket], _ snapshot: Snapshot) async throws -> Bool {
        guard let event = tickets.first?.event,
            let questions = try await snapshot.record(TicketSales.self, at: TicketKeys.sales(of: event))?.record
                .questions
        else { return false }
        return tickets.contains { !questions.isAnswered(by: $0.attendee, for: $0.type) }
    }

    private static func event(in mail: MailContext) async throws -> EventID? {
        switch mail.subject.type {
        case "event": return EventID(mail.subject.id)
        case "ticket":
            let key = TicketKeys.event(of: TicketID(mail.subject.id))
            return try await mail.snapshot.record(TicketIndexEntry.self, at: key)?.record.event
        default: return try await reservation(in: mail)?.event
        }
    }

    private static func reservation(in mail: MailContext) async throws -> Reservation? {
        guard let user = mail.user else { return nil }
        let key = TicketKeys.reservation(ReservationID(mail.subject.id), of: user)
        return try await mail.snapshot.record(Reservation.self, at: key)?.record
    }

    /// Returns the name of the user who gave the ticket away. The notification stores only the giver's id, so the
    /// giver's erasure need not find the notification.
    private static func giver(in mail: MailContext) async throws -> String? {
        guard let giver = mail.text("giverId").flatMap({ UserID($0) }) else { return nil }
        guard giver.isGuest else {
            return try await mail.snapshot.disclose(.acting(giver)).name
        }
        let ticket = try await mail.snapshot.ticket(TicketID(mail.subject.id)).record
        let key = TicketKeys.reservation(ticket.reservation, of: giver)
        return try await mail.snapshot.record(Reservation.self, at: key)?.record.guest?.name
    }
}

extension MailContext {
    fileprivate func isOne(of notices: [Notice]) -> Bool { notices.contains { $0.rawValue == notice.rawValue } }
}
