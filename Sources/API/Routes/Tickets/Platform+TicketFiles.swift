package import APIKit
package import Domain
internal import HTTPTypes
package import Hummingbird
internal import NIOCore
internal import PDF

/// The files that routes, pages and mails make of tickets.
extension Platform {
    /// Returns the guest list as CSV. It is read while it is sent, and an error on the way aborts the connection.
    package func guestListFile(of event: EventID, for user: UserID, _ context: APIContext) async throws -> Response {
        let guests = tickets.guests
        let (zone, questions) = try await guests.beginExport(of: event, by: user)
        let csv = GuestListCSV(zone: zone, questions: questions)
        let memory = try context.budget.reserve(responseBytes: 1 << 20)
        let body = ResponseBody { writer in
            try await writer.write(ByteBuffer(bytes: csv.header))
            var after: [UInt8]?
            repeat {
                let page = try await guests.entries(of: event, for: user, PageRequest(limit: 500, after: after))
                if !page.items.isEmpty { try await writer.write(ByteBuffer(bytes: csv.rows(page.items))) }
                after = page.next
            } while after != nil
            try await writer.finish(nil)
            withExtendedLifetime(memory) {}
        }
        return Response(
            status: .ok,
            headers: Self.headers("guests-\(event).csv", "text/csv; charset=utf-8"),
            body: body
        )
    }

    private static func headers(_ name: String, _ mediaType: String) -> HTTPFields {
        [
            .contentType: mediaType, .cacheControl: "no-store", .xContentTypeOptions: "nosniff",
            .contentDisposition: "attachment; filename=\"\(name)\"",
        ]
    }
}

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
                pages.append(TicketDocument(facts, platform: platform.name, site: platform.site))
            }
            let size = PaperSize(defaultFor: first.price.currency)
            let document = TicketDocument.document(pages, in: DocumentLanguage(mail.language), size)
            return try await MailAttachment(pdf: document, named: "tickets-\(first.id)", platform)
        }
        return [TicketMail.documentKind: printer]
    }
}

extension TicketDocument {
    init(_ facts: DocumentContents.Admission, platform: String, site: String) {
        let details = facts.event.details
        self.init(
            platform: platform,
            site: site,
            number: facts.ticket.id.description,
            event: details.name,
            organization: facts.organization,
            starts: details.starts.map { Int64($0.milliseconds) },
            ends: details.ends.map { Int64($0.milliseconds) },
            timeZone: details.timeZone,
            place: details.location,
            type: facts.type,
            price: Amount(facts.ticket.price),
            holder: facts.holder,
            madeAt: Int64(facts.changed.milliseconds),
            code: Self.code(facts)
        )
        shortCode = facts.ticket.shortCode(of: facts.code)?.description
        issuer = facts.issuer
    }

    private static func code(_ facts: DocumentContents.Admission) -> Code {
        switch facts.ticket.status {
        case .valid:
            let code = QRCode(facts.code)
            return .valid(SquarePattern(code.modules, rowLength: code.width))
        case .used: return .used
        case .refunded: return .refunded
        case .cancelled: return .cancelled
        case .suspended: return .suspended
        }
    }
}
