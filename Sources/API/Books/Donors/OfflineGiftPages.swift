import APIGiving
import APIPageFramework
import APIRequestHandling
import APISiteServices
import HTTPTypes
import Hummingbird
import KVStore

/// Records and shows offline gifts, serves their receipts, and changes their deductible part.
struct OfflineGiftPages: PlatformPageGroup {
    private static let path = "/organizations/{organization}/offline-gifts"

    private let platform: Platform
    private let gifts: OfflineGifts
    private let receipt: Route
    private let dependencies: RouteDependencies

    init?(_ services: PageServices, _ platform: Platform) {
        guard let receipt = OfflineGiftSchemas.receiptRoute(services.api) else { return nil }
        self.platform = platform
        self.receipt = receipt
        gifts = platform.offlineGifts
        dependencies = RouteDependencies(bodies: services.bodies, timestamps: nil)
    }

    var routes: [PageRoute] {
        [
            PageRoute(Self.path + "/new", for: .users, performing: [.recordOfflineGift], show: showForm, send: record),
            PageRoute(Self.path + "/{gift}", for: .users, show: show),
            PageRoute(
                Self.path + "/{gift}/tax-terms",
                for: .users,
                performing: [.put("/v1/organizations/{id}/offline-gifts/{gift}/tax-terms")],
                show: showTerms,
                send: saveTerms
            ),
            PageRoute(Self.path + "/{gift}/receipt.pdf", for: .users) { call in
                guard let respond = receipt.respond else { throw Problem.notFound() }
                return .other(try await respond(call.request, call.context, dependencies))
            },
        ]
    }

    // MARK: Recording

    private struct FormView {
        let causes: [SelectOption]
        let chosen: DonorCard?
        let donor: DonorField
        let donorQuestion: DonorQuestion?
        let hasMail: Bool
        let asksPostmark: Bool
        let opensTerms: Bool
    }

    @Sendable private func showForm(_ call: PageCall) async throws -> PageReply {
        let visit = try await DonorsVisit(call, platform)
        var form = call.prefilledForm(["event", "contact"])
        form.suggest(visit.overview.today.description, for: "date")
        var chosen: Donor?
        if let id = form.text("contact").flatMap({ DonorID($0) }) {
            chosen = try await platform.donorLists.donor(id.rawValue, of: visit.organization, for: visit.user).whole
        }
        let view = FormView(
            causes: visit.causeOptions(chosen: form.text("event")) + visit.cancelledOptions(chosen: form.text("event")),
            chosen: chosen.map { DonorCard($0.id, $0.details, visit) },
            donor: DonorField("name", label: "Name", of: visit.organization, in: form),
            donorQuestion: try await donorQuestion(call, visit),
            hasMail: try await platform.organizerMessages.quota(of: visit.organization, for: visit.user).hasMail,
            asksPostmark: try await platform.receipts.asksPostmark(of: visit.organization),
            opensTerms: TaxTerms.areStated(in: form)
        )
        return .page("offline-gift-form", view, title: "Record a gift", form: form)
    }

    private func donorQuestion(_ call: PageCall, _ visit: DonorsVisit) async throws -> DonorQuestion? {
        var form = call.form
        guard form.text("contact") == nil, form.donor("name")?.name != nil else { return nil }
        return try await DonorQuestion(about: form.contactDetails(), of: visit.organization, call, platform)
    }

    @Sendable private func record(_ call: PageCall) async throws -> PageReply {
        let visit = try await DonorsVisit(call, platform)
        let known = try await donorQuestion(call, visit)?.answer(in: call.form) ?? call.form.donor("name")?.id
        guard let draft = try call.read({ Self.draft(&$0, from: known, visit) }) else { throw Problem.notFound() }
        let key = try call.formKey(for: .recordOfflineGift.with(visit.organization))
        return try await call.confirming("We are recording the gift") {
            let response = try await call.runIdempotent {
                try await gifts.record(
                    draft,
                    for: visit.organization,
                    by: visit.user,
                    once: key,
                    answer: OfflineGiftSchemas.created
                )
            }
            let note = draft.sendsReceipt ? "mailed" : "recorded"
            return .redirect("\(visit.root)/offline-gifts/\(try response.made(OfflineGiftID.self))?\(note)")
        }
    }

    private static func draft(_ form: inout Form, from known: DonorID?, _ visit: DonorsVisit) -> OfflineGifts.Draft? {
        guard let event = visit.cause(&form) else { return nil }
        if form.text("amount") == nil { form.refuse("amount", "Amount", "Please enter the amount.") }
        let amount = form.amount("amount", "Amount", in: event.currency) ?? 1
        let date = form.required("date", "Received on", .date)
        let method = form.required("method", "Payment method", .choice(OfflineGift.Method.self))
        let isNamed = ["name", "email", "address", "company"].contains { form.text($0) != nil }
        var entry = OfflineGiftEntry(
            amount: amount,
            date: date,
            method: method,
            donor: isNamed && known == nil ? form.contactDetails() : nil,
            reference: form.optional("reference", "Reference", OfflineGiftSchemas.reference),
            note: form.optional("note", "Note", OfflineGiftSchemas.note)
        )
        entry.showsName = form.isTicked("showName")
        entry.terms = TaxTerms.read(from: &form, in: event.currency)
        let contact = form.optional("contact", "Donor", .id(DonorID.self)) ?? known
        let sendsReceipt = form.isTicked("sendReceipt")
        if sendsReceipt, contact == nil, form.text("email") == nil {
            form.refuse("email", "Email address", "Please enter an address for the receipt, or untick sending it.")
        }
        return OfflineGifts.Draft(event: event.id, entry: entry, contact: contact, sendsReceipt: sendsReceipt)
    }

    // MARK: One gift

    private struct GiftView {
        let id: String
        let link: String
        let moveLink: String
        let receiptLink: String?
        let offersGiftAid: Bool
        let event: String
        let cause: String
        let amount: String
        let day: String
        let method: String
        let who: String
        let donorLink: String?
        let reference: String?
        let remark: String?
        let benefit: String?
        let valueReceived: String
        let isDeductible: Bool
        let opensTerms = true
        let asksPostmark: Bool
        let importLink: String?
        let payment: PaymentView
        /// Whether the gift is older than the first day of the books, and so is not in the books.
        let isHistory: Bool
        let isVoid: Bool
        let wasRecorded: Bool
        let wasMailed: Bool
    }

    private func view(_ call: PageCall) async throws -> GiftView {
        let visit = try await DonorsVisit(call, platform)
        let found = try await gifts.gift(call.id("gift"), of: visit.organization, for: visit.user)
        let gift = found.gift
        let payment = try await platform.offlinePayments.payment(.init(gift.id, of: gift.organization), for: visit.user)
        return GiftView(
            id: gift.id.description,
            link: "\(visit.root)/offline-gifts/\(gift.id)",
            moveLink: "\(visit.root)/gifts/\(gift.id)/move",
            receiptLink: gift.contact.map { _ in "\(visit.root)/gifts/\(gift.id)/receipt" },
            offersGiftAid: try await platform.services.database.snapshot().offersGiftAid(visit.organization),
            event: gift.event.description,
            cause: found.event.details.name,
            amount: MoneyText.short(gift.money),
            day: DonorsText.day(gift.date),
            method: CountText.capital(gift.method.name),
            who: found.contact?.details.name ?? (gift.contact == nil ? "Anonymous" : "Deleted contact"),
            donorLink: found.contact.map { "\(visit.root)/donors/\($0.id)" },
            reference: gift.reference,
            remark: gift.note,
            benefit: gift.terms.benefit,
            valueReceived: MoneyText.short(Money(gift.terms.valueReceived, gift.money.currency)),
            isDeductible: gift.terms.isDeductible,
            asksPostmark: try await platform.receipts.asksPostmark(of: gift.organization)
                || gift.terms.postmarkedOn != nil,
            importLink: gift.importID.map { "\(visit.root)/imports/\($0)" },
            payment: PaymentView(payment),
            isHistory: gift.isHistory,
            isVoid: gift.isVoid,
            wasRecorded: !gift.isVoid && (call.query["recorded"] != nil || call.query["mailed"] != nil),
            wasMailed: call.query["mailed"] != nil
        )
    }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        .page("offline-gift", try await view(call), title: "An offline gift")
    }

    private func gift(_ call: PageCall) async throws -> OfflineGift {
        try await gifts.gift(call.id("gift"), of: call.id("organization"), for: call.user()).gift
    }

    @Sendable private func showTerms(_ call: PageCall) async throws -> PageReply {
        let view = try await view(call)
        let gift = try await gift(call)
        if view.isVoid { return .redirect(view.link) }
        let form = call.form.editing { gift.terms.suggest(in: &$0, gift.money.currency) }
        return .page("tax-terms", view, title: "Change the deductible part", form: form)
    }

    @Sendable private func saveTerms(_ call: PageCall) async throws -> PageReply {
        let gift = try await gift(call)
        let stored: PageCall.StoredFields = { try await self.gift(call).terms.suggest(in: &$0, gift.money.currency) }
        return try await call.confirming("We are saving the change") {
            try await call.savingChanges(to: stored) { call in
                let terms = try call.read { TaxTerms.read(from: &$0, in: gift.money.currency) }
                try await call.repeating {
                    _ = try await gifts.setTerms(terms, of: gift.id, in: gift.organization, by: call.user())
                }
            }
            return .redirect("/organizations/\(gift.organization)/offline-gifts/\(gift.id)")
        }
    }
}
