package import APIRequestHandling
package import APISiteServices
import DomainDocuments
import HTTPTypes
import Hummingbird
import KVStore
import Logging
package import PDF

/// Serves receipts, annual statements and tickets as PDF files.
package struct PDFRoutes: PlatformRouteGroup {
    package static let title = "Papers"
    package static let about = """
        Receipts and tickets as PDF files, in the donor's or holder's notification language unless a tax form requires \
        another.
        """
    package static let problems = [noFonts, tooManyGifts]

    package static let noFonts = ProblemKind("no-fonts", 503, "This node has no fonts for rendering PDFs.")
    package static let tooManyGifts = ProblemKind("too-many-gifts", 409, "Too many donations for one document.")
    private static let year = QueryParameter<IntegerRule>("year", .integer(1970...9_998), "Defaults to this year.")
    package static let size = QueryParameter(
        "size",
        .choice(PaperSize.self),
        "The paper size. Defaults to `letter` for USD, CAD and MXN, and to `a4` for other currencies."
    )

    private let facts: DocumentContents
    private let platform: Platform

    package init(_ services: APIServices, _ platform: Platform) {
        facts = DocumentContents(platform.services, donations: platform.donations, tickets: platform.tickets.holders)
        self.platform = platform
    }

    package var routes: [Route] {
        [
            Route(
                .donationReceipt,
                "Returns the receipt for a settled donation. For its donor.",
                details: """
                    It has a page for each organization. After a refund or a correction, it is the latest \
                    replacement. Unless it is anonymous, admins may read it too, and so may the events' organizers \
                    once the donor is erased.
                    """,
                for: .users(foreign: 404),
                guests: .object(.donation),
                query: [Self.size],
                reply: .paper,
                problems: [.notPaid, Self.noFonts]
            ) { call in
                let user = try call.user()
                let isPrivileged = call.context.isAdmin
                let facts = try await facts.receipt(of: call.id("donation"), for: user, isPrivileged: isPrivileged)
                return try await print(facts, call)
            },
            Route(
                .transactionReceipt,
                "Returns the receipt for the donation that a transaction belongs to.",
                details: "For organizers, who may read a receipt once its donor is erased, unless it is anonymous.",
                for: .users(foreign: 404),
                query: [Self.size],
                reply: .paper,
                problems: [.notPaid, Self.noFonts]
            ) { call in
                let id = try call.id("transaction", as: TransferID.self)
                let user = try call.user()
                return try await print(
                    facts.receipt(ofTransfer: id, for: user, isPrivileged: call.context.isAdmin),
                    call
                )
            },
            Route(
                .get("/v1/users/me/donations/statement"),
                "Returns a statement of the caller's settled donations in a year.",
                details: """
                    Years are in the time zone of the site's owner, or else in UTC. \
                    Later refunds and chargebacks are subtracted. `GET /v1/users/me/statements` lists statements that \
                    follow each organization's time zone and tax year, and include an account's gifts as a guest.
                    """,
                for: .users,
                guests: .address,
                query: [Self.year, Self.size],
                reply: .paper,
                problems: [Self.tooManyGifts, Self.noFonts]
            ) { call in
                let year = try call.parameter(Self.year).map { Int($0) }
                let facts = try await facts.year(year, of: call.user())
                let usual = facts.gifts.last.map { PaperSize(defaultFor: $0.returned.currency) }
                let size = try call.parameter(Self.size) ?? usual ?? .a4
                let document = try await GiftStatement(facts, platform)
                    .document(in: DocumentLanguage(facts.language), size)
                return try await print(document, as: "gifts-\(facts.year)", call.context)
            },
            Route(
                .printedTicket,
                "Returns a printable ticket with its code. For its holder.",
                details: "An invalid ticket is marked as such and has no code.",
                for: .users(foreign: 404),
                guests: .object(.ticket),
                query: [Self.size],
                reply: .paper,
                problems: [Self.noFonts]
            ) { call in
                let facts = try await facts.ticket(call.id("ticket"), for: call.user())
                let size = try call.parameter(Self.size) ?? PaperSize(defaultFor: facts.ticket.price.currency)
                let page = try await TicketDocument(facts, platform)
                let document = TicketDocument.document([page], in: DocumentLanguage(facts.language), size)
                return try await print(document, as: "ticket-\(facts.ticket.id)", call.context)
            },
        ]
    }

    /// Prints a donation's receipts. An organizer gets only those of the organizations that they manage, and a guest
    /// only those of the shares that their pass opens.
    private func print(_ facts: DocumentContents.Receipt, _ call: Call<Void>) async throws -> PDFFile {
        var found = try await platform.receipts.receipts(ofDonation: facts.donation.id, by: facts.donation.donor)
        if let pass = call.context.caller?.guest, facts.donation.legs.count > 1 {
            let stored = try await platform.donations.donation(facts.donation.id, for: pass.user, isPrivileged: false)
            found = found.filter(try await platform.guests.part(of: stored, openTo: pass).record.isListed)
        }
        if try call.user() != facts.donation.donor, !call.context.isAdmin {
            found = try await platform.receipts.managed(among: found, by: call.user())
        }
        let document = try await found.document(in: facts.language, size: try call.parameter(Self.size), platform)
        return try await print(document, as: "receipt-\(facts.donation.id)", call.context)
    }

    /// Prints receipts or statements in the caller's language.
    package func print(_ receipts: [Receipt], as name: String? = nil, _ call: Call<Void>) async throws -> PDFFile {
        let language = try await platform.services.database.snapshot().language(ofUser: call.user())
        let document = try await receipts.document(in: language, size: try call.parameter(Self.size), platform)
        return try await print(document, as: name ?? receipts[0].fileName, call.context)
    }

    package func print(_ document: Document, as name: String, _ context: APIContext) async throws -> PDFFile {
        let document = await platform.payments.ledger.isTestMode ? document.markedAsTest() : document
        do {
            let printed = try await (document.isLong ? DocumentRenderer.background : .shared).print(document)
            if !printed.missing.isEmpty {
                let characters = printed.missing.prefix(20).map { "U+" + String($0.value, radix: 16, uppercase: true) }
                context.logger.warning(
                    "characters without an installed font were rendered as boxes: install fonts-noto-core, -cjk, -extra",
                    metadata: ["characters": .array(characters.sorted().map { .string($0) })]
                )
            }
            return PDFFile(name: name, bytes: printed.bytes)
        } catch RenderError.busy {
            throw Problem.overloaded("Too many PDFs are being rendered.")
        } catch RenderError.noFonts {
            context.logger.error("no fonts are installed for rendering PDFs: install fonts-noto-core")
            throw Problem(
                status: .serviceUnavailable,
                code: Self.noFonts.code,
                title: Self.noFonts.title,
                detail: "Try another node, or ask the operator to install fonts-noto-core."
            )
        }
    }
}

extension GiftStatement {
    init(_ facts: DocumentContents.Year, _ platform: Platform) async throws {
        let entries = facts.gifts.flatMap { gift in
            zip(gift.shares, gift.lines).map { share, line in
                line.entry(on: facts.zone.date(at: gift.made), GiftReceipt.Share(share, gift.returned.currency))
            }
        }
        let letterhead = try await platform.letterheads.printable(facts.letterhead, in: .init(facts.language))
        self.init(letterhead: letterhead, donor: facts.donor, year: facts.year, entries: entries)
        guard facts.zone != .utc else { return }
        let days = TaxYearStart.january.days(of: facts.year)
        period = Period(
            label: "\(facts.year)",
            first: days.lowerBound.midnight,
            last: days.upperBound.midnight,
            zone: facts.zone.label
        )
    }
}

extension PaperSize: NamedCase {
    package var name: String { rawValue }

    /// The most common paper size in the countries that use the currency.
    package init(defaultFor currency: Currency) {
        self = ["USD", "CAD", "MXN"].contains(currency.code) ? .letter : .a4
    }
}

extension DocumentLanguage {
    package init(_ language: Language) {
        switch language {
        case .english: self = .english
        case .german: self = .german
        case .spanish: self = .spanish
        case .french: self = .french
        }
    }
}

extension GiftReceipt.Share {
    fileprivate init(_ share: DocumentContents.Receipt.Share, _ currency: Currency) {
        self.init(
            cause: share.cause,
            organization: share.organization,
            transaction: share.leg.transfer.description,
            amount: Amount(Money(share.leg.amount, currency))
        )
    }
}

extension Amount {
    package init(_ money: Money) {
        self.init(money.amount, decimals: money.currency.exponent, currency: money.currency.code)
    }
}

extension Endpoint {
    package static let donationReceipt = Endpoint.get("/v1/donations/{donation}/receipt")
    package static let transactionReceipt = Endpoint.get("/v1/transactions/{transaction}/receipt")
    package static let printedTicket = Endpoint.get("/v1/tickets/{ticket}/paper")
}
