import APISiteServices
import DomainDocuments
import PDF

/// Prints the PDF file that is attached to an email with tickets.
extension TicketsCapability: MailDocumentProvider {
    static func mailPrinters(_ platform: Platform) -> [String: MailPrinter] {
        let contents = DocumentContents(
            platform.services,
            donations: platform.donations,
            tickets: platform.tickets.holders
        )
        let printer: MailPrinter = { _, mail in
            let tickets = try await TicketMail.tickets(in: mail)
            guard let first = tickets.first else { return nil }
            var pages: [TicketDocument] = []
            for ticket in tickets {
                let facts = try await contents.ticket(ticket.id, for: ticket.holder)
                pages.append(try await TicketDocument(facts, platform))
            }
            let size = PaperSize(defaultFor: first.price.currency)
            let document = TicketDocument.document(pages, in: DocumentLanguage(mail.language), size)
            return try await MailAttachment(pdf: document, named: "tickets-\(first.id)", platform)
        }
        return [TicketMail.documentKind: printer]
    }
}

extension TicketDocument {
    init(_ facts: DocumentContents.Admission, _ platform: Platform) async throws {
        let details = facts.event.details
        self.init(
            letterhead: try await platform.letterheads.printable(facts.letterhead, in: .init(facts.language)),
            number: facts.ticket.id.description,
            event: details.name,
            organization: facts.organization,
            starts: details.starts.map { Int64($0.milliseconds) },
            ends: details.ends.map { Int64($0.milliseconds) },
            timeZone: details.timeZone ?? facts.letterhead.timeZone,
            place: details.location,
            type: facts.type,
            price: Amount(facts.price),
            holder: facts.holder,
            madeAt: Int64(facts.changed.milliseconds),
            code: Self.code(facts)
        )
        shortCode = facts.ticket.shortCode(of: facts.code)?.description
    }

    private static func code(_ facts: DocumentContents.Admission) -> Code {
        switch facts.ticket.status {
        case .valid:
            let code = QRCode(facts.code)
            return .valid(SquarePattern(code.modules, rowLength: code.width))
        case .used: return .used
        case .refunded, .cancelled: return .cancelled
        case .suspended: return .suspended
        }
    }
}
