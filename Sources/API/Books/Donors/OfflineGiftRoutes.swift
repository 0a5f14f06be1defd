import APIGiving
import APIPageFramework
package import APIRequestHandling
package import APISiteServices
import KVStore

struct OfflineGiftRoutes: PlatformRouteGroup {
    static let title = "Offline gifts"
    static let about = """
        Cash, cheques and transfers that an organization received itself. They count in `offline` of an event's totals, \
        and never in `raised`, `count` or the balance. Sponsors do not match them, and Gala does not pay them out. \
        A gift's `donor` finds or creates a contact: two gifts have the same contact if name and e-mail address agree \
        and, without an e-mail address, the postal addresses do not differ.
        """
    static let problems = [contactExists, .dailyLimitReached]

    static let contactExists = ProblemKind("contact-exists", 409, "There is such a contact already.")

    private let platform: Platform
    private let gifts: OfflineGifts
    private let contacts: DonorContacts
    private let pdfs: PDFRoutes

    init(_ services: APIServices, _ platform: Platform) {
        self.platform = platform
        pdfs = PDFRoutes(services, platform)
        gifts = platform.offlineGifts
        contacts = platform.donorContacts
    }

    var routes: [Route] { giftRoutes + changeRoutes + contactRoutes }

    private var giftRoutes: [Route] {
        let path = Endpoint.recordOfflineGift.path + "/{gift}"
        return [
            Route(
                .recordOfflineGift,
                "Records an offline gift. Without `donor` or `contactId`, it is anonymous.",
                for: .users(foreign: 404),
                key: .optional,
                body: OfflineGiftSchemas.draft,
                reply: .recorded(OfflineGiftSchemas.gift),
                problems: [
                    .eventClosed, .balanceLimit, .dailyLimitReached, .noMailServer, .organizationHidden,
                ]
            ) { call in
                try await gifts.record(
                    call.body,
                    for: call.id("id"),
                    by: call.user(),
                    once: call.key,
                    answer: OfflineGiftSchemas.created
                )
            }.allowingKeys(.recordGifts),
            Route(
                .get(path),
                "Returns an offline gift.",
                for: .users(foreign: 404),
                reply: .value(OfflineGiftSchemas.gift)
            ) { call in
                try await gifts.gift(call.id("gift"), of: call.id("id"), for: call.user()).gift
            }.allowingKeys(.readGifts),
            Route(
                .post(path + "/void"),
                "Takes an offline gift out of its cause's and its donor's totals. It stays in the list. Idempotent.",
                details: """
                    A deposited gift bounces today. Any other gift is removed or, if staff have recorded a refund, \
                    bounces on the day on which it was received, so that the refund stays in the books.
                    """,
                for: .users(foreign: 404),
                key: .optional,
                reply: .recorded(OfflineGiftSchemas.gift, statuses: [200]),
                problems: [.illegalTransition]
            ) { call in
                try await apply(.void, to: call.id("gift"), of: call.id("id"), by: call.user(), once: call.key)
            },
            Route(
                .put(path + "/tax-terms"),
                "Sets how much of an offline gift is deductible. Its receipt is replaced. Idempotent.",
                details: """
                    An empty object makes all of it deductible. Absent members are cleared, including `postmarkedOn`, \
                    which is at most 31 days before the gift's `date`. The receipt's `eligible` is the amount less \
                    refunds and `valueReceived`, and at least 0. With `noTaxReceipt`, it is 0.
                    """,
                for: .users(foreign: 404),
                body: TaxTerms.read(_:),
                reply: .value(OfflineGiftSchemas.gift),
                problems: [.notPaid]
            ) { call in
                try await gifts.setTerms(call.body, of: call.id("gift"), in: call.id("id"), by: call.user())
            },
            receipt(),
        ]
    }

    private var changeRoutes: [Route] {
        func route(_ endpoint: Endpoint, _ summary: String, _ body: @escaping ChangeReader) -> Route {
            Route(
                endpoint,
                summary,
                for: .users(foreign: 404),
                key: .optional,
                body: body,
                reply: .recorded(OfflineGiftSchemas.gift, statuses: [200]),
                problems: [.illegalTransition]
                    + (endpoint.path == Endpoint.moveOfflineGift.path ? [.eventClosed, .balanceLimit] : [])
            ) { call in
                try await apply(call.body, to: call.id("gift"), of: call.id("id"), by: call.user(), once: call.key)
            }
        }
        let amount = IntegerRule(range: 1...OfflineGift.maxAmount, unit: "minor units")
        return [
            route(.moveOfflineGift, "Moves an offline gift to another cause in the same currency. Idempotent.") {
                .correct(.init(event: $0.required("eventId", .id(EventID.self))))
            },
            route(.refundOfflineGift, "Records that all or part of an offline gift went back. No money moves.") {
                .refund(.init($0.required("amount", amount), on: $0.required("date", .date, "The day of the refund.")))
            },
            route(.removeOfflineRefund, "Removes the refund of an offline gift that was recorded last.") { _ in
                .removeLastRefund
            },
        ]
    }

    private typealias ChangeReader = @Sendable (inout Body) -> PaymentChange

    private func apply(
        _ change: PaymentChange,
        to id: OfflineGiftID,
        of organization: OrganizationID,
        by user: UserID,
        once key: RequestKey?
    ) async throws -> IdempotentResult {
        let target = OfflinePayments.Target(id, of: organization, among: .gifts)
        return try await platform.offlinePayments.apply(change, to: target, by: user, once: key) {
            guard let gift = $0.gift else { throw DomainError.notFound }
            return OfflineGiftSchemas.gift.recorded(gift, status: 200)
        }
    }

    /// - Parameter organization: The name of the path parameter, which differs on pages.
    func receipt(organization: String = "id") -> Route {
        Route(
            .get("/v1/organizations/{\(organization)}/offline-gifts/{gift}/receipt"),
            "Returns the latest receipt for an offline gift, in the caller's language if its tax form allows that.",
            details: "For a void gift, it is the cancelled copy, or `not-paid` if the register has none.",
            for: .users(foreign: 404),
            query: [PDFRoutes.size],
            reply: .paper,
            problems: [.notPaid, PDFRoutes.noFonts]
        ) { call in
            let gift = try await gifts.gift(call.id("gift"), of: call.id(organization), for: call.user()).gift
            let receipt = try await platform.receipts.receipt(ofOfflineGift: gift.id, of: gift.organization)
            return try await pdfs.print([receipt], as: "receipt-\(gift.id)", call)
        }
    }

    private var contactRoutes: [Route] {
        let path = Endpoint.createContact.path + "/{contact}"
        return [
            Route(
                .createContact,
                "Creates a contact. The list of donors includes the contacts.",
                for: .users(foreign: 404),
                key: .optional,
                body: OfflineGiftSchemas.details,
                reply: .recorded(OfflineGiftSchemas.contact),
                problems: [Self.contactExists]
            ) { call in
                let organization: OrganizationID = try call.id("id")
                return try await contacts.create(call.body, in: organization, by: call.user(), once: call.key) {
                    OfflineGiftSchemas.created($0, in: organization)
                }
            },
            Route(
                .get(path),
                "Returns a contact.",
                for: .users(foreign: 404),
                reply: .stored(OfflineGiftSchemas.contact.stored)
            ) { call in
                try await contacts.contact(call.id("contact"), of: call.id("id"), for: call.user())
            }.allowingKeys(.readGifts),
            Route(
                .patch(path),
                "Corrects a contact.",
                for: .users(foreign: 404),
                hasVersion: true,
                body: OfflineGiftSchemas.contactChanges.readChanges,
                reply: .stored(OfflineGiftSchemas.contact.stored),
                problems: [Self.contactExists]
            ) { call in
                try await contacts.change(
                    call.id("contact"),
                    of: call.id("id"),
                    seen: call.version,
                    by: call.user(),
                    call.body.apply
                )
            },
            Route(
                .delete(path),
                "Deletes a contact. Their gifts stay, without a donor, a note or a reference. Idempotent.",
                for: .users(foreign: 404),
                reply: .nothing
            ) { call in
                try await contacts.delete(call.id("contact"), of: call.id("id"), by: call.user())
            },
        ]
    }
}

package enum OfflineGiftSchemas {
    package static let name = TextRule.text(1...ContactDetails.nameCharacters)
    package static let email = EmailRule.email
    package static let address = TextRule.text(1...ContactDetails.addressCharacters, lines: true)
    package static let reference = TextRule.text(1...OfflineGift.referenceCharacters)
    package static let note = TextRule.text(1...OfflineGift.noteCharacters, lines: true)

    private static let contactFields = InputFields<ContactDetails> {
        InputField(required: "name", \.name, name)
        InputField("email", \.email, email)
        InputField("address", \.address, address, "The postal address.")
        InputField("allowContact", \.allowsContact, .flag, or: false, "Whether they agreed to messages.")
        InputField("firstName", \.firstName, name)
        InputField("lastName", \.lastName, name)
        InputField("company", \.isCompany, .flag, or: false)
        InputField("language", \.language, .choice(Language.self), "Defaults to the organization's.")
    }
    static let contactChanges = contactFields.described(as: [:])

    @Sendable static func details(_ body: inout Body) -> ContactDetails {
        contactFields.read(&body).applied(to: ContactDetails(name: ""))
    }

    @Sendable static func draft(_ body: inout Body) -> OfflineGifts.Draft {
        let event = body.required("eventId", .id(EventID.self))
        let amount = IntegerRule(range: 1...OfflineGift.maxAmount, unit: "minor units")
        var entry = OfflineGiftEntry(
            amount: body.required("amount", amount, "Minor units of the event's currency."),
            date: body.required("date", .date, "The day on which it was received."),
            method: body.required("method", .choice(OfflineGift.Method.self)),
            donor: body.optional("donor", .object(details), "Finds or creates the contact."),
            reference: body.optional("reference", reference, "Such as the number of a cheque."),
            note: body.optional("note", note)
        )
        entry.showsName = body.optional("showName", .flag, "Whether public pages may name the donor.") ?? false
        entry.terms = TaxTerms.read(&body)
        let contact = body.alternative(
            "contactId",
            .id(DonorID.self),
            "The id of any donor, in place of `donor`."
        )
        body.check(
            contact == nil || entry.donor == nil,
            at: "contactId",
            code: "conflict",
            "must be absent if `donor` is given"
        )
        let sendsReceipt = body.optional("sendReceipt", .flag, or: false, "Whether to mail the receipt to the donor.")
        return OfflineGifts.Draft(event: event, entry: entry, contact: contact, sendsReceipt: sendsReceipt)
    }

    static let gift = ResponseSchema<OfflineGift>("OfflineGift", giftBasics + giftDetails + giftTerms + giftBooks)

    private static let giftBooks: [ResponseSchema<OfflineGift>.Member] = [
        .member("refunds", .list(of: refund)) { $0.refunds },
        .flag("history", "True if it is older than the first day of the books, and not in them.") { $0.isHistory },
    ]

    private static let refund = ResponseSchema<OfflineRefund>(
        "OfflineRefund",
        [
            .member("date", .date) { $0.date },
            .integer("amount") { $0.amount },
        ]
    )

    private static let giftTerms: [ResponseSchema<OfflineGift>.Member] = [
        .text("benefit", .orAbsent) { $0.terms.benefit },
        .integer("valueReceived") { $0.terms.valueReceived },
        .flag("noTaxReceipt") { !$0.terms.isDeductible },
        .member("postmarkedOn", .date, .orAbsent) { $0.terms.postmarkedOn },
    ]

    private static let giftBasics: [ResponseSchema<OfflineGift>.Member] = [
        .id("id") { $0.id },
        .id("organizationId") { $0.organization },
        .id("eventId") { $0.event },
        .integer("amount") { $0.money.amount },
        .currency("currency") { $0.money.currency },
        .member("date", .date) { $0.date },
        .choice("method", OfflineGift.Method.allCases.map(\.name)) { $0.method.name },
    ]

    private static let giftDetails: [ResponseSchema<OfflineGift>.Member] = [
        .choice("status", ["recorded", "void"]) { $0.isVoid ? "void" : "recorded" },
        .id("contactId", .orAbsent) { $0.contact },
        .text("reference", .orAbsent) { $0.reference },
        .text("note", .orAbsent) { $0.note },
        .id("importId", .orAbsent) { $0.importID },
        .time("createdAt") { $0.recordedAt },
        .time("voidedAt", .orAbsent) { $0.voidedAt },
        .integer("refunded") { $0.refunded },
        .flag("showName") { $0.showsName },
    ]

    static let contact = ResponseSchema<DonorRecord>(
        "Contact",
        [
            .id("id") { $0.id },
            .text("name") { $0.details.name },
            .text("email", .orAbsent) { $0.details.email },
            .text("address", .orAbsent) { $0.details.address },
            .flag("allowContact") { $0.details.allowsContact },
            .integer("gifts") { Int64($0.giftCount) },
            .member("given", .list(of: .money)) { $0.given.all },
            .text("firstName", .orAbsent) { $0.details.firstName },
            .text("lastName", .orAbsent) { $0.details.lastName },
            .flag("company") { $0.details.isCompany },
            .text("language", .orAbsent) { $0.details.language?.name },
        ]
    )

    package static func created(_ made: OfflineGift) -> RecordedResponse {
        gift.recorded(made, location: "/v1/organizations/\(made.organization)/offline-gifts/\(made.id)")
    }

    package static func created(_ made: DonorRecord, in organization: OrganizationID) -> RecordedResponse {
        contact.recorded(made, location: "/v1/organizations/\(organization)/contacts/\(made.id)")
    }

    /// The route of the receipt, which pages serve to browser sessions too.
    package static func receiptRoute(_ services: APIServices) -> Route? {
        OfflineGiftRoutes(services)?.receipt(organization: "organization")
    }
}

extension Endpoint {
    package static let recordOfflineGift = Endpoint.post("/v1/organizations/{id}/offline-gifts")
    static let moveOfflineGift = Endpoint.post(recordOfflineGift.path + "/{gift}/cause")
    static let refundOfflineGift = Endpoint.post(recordOfflineGift.path + "/{gift}/refunds")
    static let removeOfflineRefund = Endpoint.post(recordOfflineGift.path + "/{gift}/remove-refund")
    package static let createContact = Endpoint.post("/v1/organizations/{id}/contacts")
}
