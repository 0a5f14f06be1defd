import APIPageFramework
import APIRequestHandling
import APISiteServices
import APISpreadsheets
import DomainCommitments
import KVStore

/// The organizers' pages for the promises that guests made at a paddle raise (commitments), and for their payments.
struct CommitmentPages: PageGroup {
    private static let path = "/organize/{event}/commitments"

    private let lookup: OrganizerLookup
    private let budget: MemoryBudget
    private var platform: Platform { lookup.platform }

    init?(_ services: PageServices) {
        guard let lookup = OrganizerLookup(services) else { return nil }
        self.lookup = lookup
        budget = services.bodies.budget
    }

    var routes: [PageRoute] {
        [
            PageRoute(
                Self.path,
                for: .users,
                performing: [.post("/v1/events/{event}/commitment-links"), .put("/v1/events/{event}/raise-levels")],
                show: showAll,
                send: change
            ),
            PageRoute(Self.path + ".csv", for: .users) { call in
                let all = try await platform.commitments.export(of: call.id("event"), for: call.user())
                return .other(try DonorExport(commitments: all).response(within: budget))
            },
            PageRoute(
                Self.path + "/{promiser}",
                for: .users,
                keeping: ["q"],
                performing: [
                    .payCommitmentsOffline, .writeOffCommitment,
                    .post("/v1/events/{event}/commitments/{commitment}/reopen"),
                    .put("/v1/events/{event}/promisers/{promiser}/address"),
                    .post("/v1/events/{event}/promisers/{promiser}/attached-gifts"),
                    .delete("/v1/events/{event}/promisers/{promiser}/attached-gifts/{gift}"),
                ],
                show: showOne,
                send: settle
            ),
        ]
    }

    private struct Line: Sendable {
        let id: String
        let amount: String
        let state: String
        let tone: String
        /// The paid, due and written-off parts as text. Nil if the whole amount is in one of these states.
        let parts: String?
        let isOpen: Bool
        let isPartlyPaid: Bool
        let takesPayment: Bool
        let due: String
        let hasWriteOff: Bool

        init(_ commitment: Commitment, _ balance: CommitmentBalance, of own: PartyCommitments) {
            let currency = own.currency
            due = MoneyText.short(Money(balance.due, currency))
            hasWriteOff = own.hasWriteOff(commitment, balance)
            id = commitment.id.description
            amount = MoneyText.short(Money(commitment.amount, currency))
            (state, tone) = balance.label
            let all = [(balance.paid, "paid"), (balance.due, "due"), (balance.writtenOff, "written off")]
                .filter { $0.0 > 0 }.map { MoneyText.short(Money($0.0, currency)) + " " + $0.1 }
            parts = all.count > 1 ? all.joined(separator: ", ") : nil
            isOpen = balance.due > 0
            isPartlyPaid = balance.paid > 0
            takesPayment = balance.paid < commitment.amount || !commitment.gifts.contains(where: \.isOffline)
        }
    }

    private struct Row: Sendable {
        let id: String
        let who: String
        let details: String
        let lines: [Line]

        init(_ found: CommitmentStatement) {
            let own = found.own
            let person = found.person
            id = own.id.description
            who = person.name ?? "No name"
            let mails = ["No link sent yet", "Link sent", "Link and one reminder sent", "Link and two reminders sent"]
            let mail =
                person.promiser.user != nil ? mails[min(Int(own.mailsSent), mails.count - 1)] : "No email address"
            let excess = Money(found.gifts.reduce(0) { $0 + $1.net - $1.applied }, own.currency)
            details =
                "Paddle \(person.paddle ?? own.commitments.last?.paddle ?? 0). \(mail)"
                + (excess.amount > 0 ? ". Gave \(MoneyText.short(excess)) more than promised" : "")
            lines = found.lines.map { Line($0.commitment, $0.balance, of: own) }
        }
    }

    private struct All: Sendable {
        let promised: String
        let paid: String
        let writtenOff: String
        let parties: [Row]
        let sign: String
        /// Whether a guest has yet to be emailed the link to pay.
        let hasUnsent: Bool
        let isSent: Bool
        let isSaved: Bool
        /// Whether commitments are open although the event takes no card gifts.
        let isClosed: Bool
    }

    @Sendable private func showAll(_ call: PageCall) async throws -> PageReply {
        let event = try await lookup.event(call).record
        let all = try await platform.commitments.statements(of: event.id, for: call.user())
        func sum(_ part: (CommitmentBalance) -> Int64) -> String {
            MoneyText.short(Money(all.reduce(0) { $0 + $1.sum(part).amount }, event.currency))
        }
        let form = try await call.editing(storedLevels(of: event, call))
        let view = All(
            promised: sum(\.due),
            paid: sum(\.paid),
            writtenOff: sum(\.writtenOff),
            parties: all.map(Row.init),
            sign: MoneyText.sign(event.currency),
            hasUnsent: event.acceptsPromisedGifts && all.contains(where: \.awaitsLink),
            isSent: call.request.isRead && call.query["sent"] != nil,
            isSaved: call.request.isRead && call.query["saved"] != nil,
            isClosed: !event.acceptsPromisedGifts && all.contains { !$0.own.open.isEmpty }
        )
        return .page("commitments", view, title: "Paddle raise: " + event.details.name, form: form)
    }

    @Sendable private func change(_ call: PageCall) async throws -> PageReply {
        let event = try await lookup.event(call).record
        guard call.form.text("step") == "levels" else {
            try await call.repeating { try await platform.commitments.sendLinks(of: event.id, by: call.user()) }
            return .redirect("/organize/\(event.id)/commitments?sent")
        }
        return try await call.savingChanges(to: storedLevels(of: event, call)) { try await saveLevels(of: event, $0) }
    }

    private func storedLevels(of event: Event, _ call: PageCall) -> PageCall.StoredFields {
        { form in
            let levels = try await platform.commitments.levels(of: event.id, for: call.user())
            let amounts = levels.map { MoneyText.plain(Money($0, event.currency)) }
            form.suggest(amounts.joined(separator: " "), for: "levels")
        }
    }

    private func saveLevels(of event: Event, _ call: PageCall) async throws -> PageReply {
        let typed = (call.form.text("levels") ?? "").replacing(", ", with: " ").split(whereSeparator: \.isWhitespace)
        let levels = typed.compactMap { MoneyText.amount(String($0), in: event.currency) }
        guard levels.count == typed.count else {
            throw call.form.rejecting(
                "levels",
                "Levels",
                "Please enter amounts with spaces between them, such as 1000 250 50."
            )
        }
        try await call.repeating { try await platform.commitments.setLevels(levels, of: event.id, by: call.user()) }
        return .redirect("/organize/\(event.id)/commitments?saved")
    }

    // MARK: One guest

    private struct One: Sendable {
        struct GiftRow: Sendable {
            let id: UInt64
            let amount: String
            let details: String
            let isAttached: Bool
            var link: String?
        }

        /// A promise that the payment can pay.
        struct Choice: Sendable {
            let line: Line
            let isTicked: Bool
        }

        let party: Row
        let currency: String
        let choices: [Choice]
        let offersReceipt: Bool
        let takesAddress: Bool
        let asksPostmark: Bool
        /// Whether the fields for the tax terms start unfolded.
        let opensTerms: Bool
        let gifts: [GiftRow]
        /// Existing gifts that may be this guest's payment, and that staff can attach.
        let likely: [GiftRow]
        let opensGifts: Bool
        let donor: DonorField
        let donorQuestion: DonorQuestion?
    }

    private func statement(_ call: PageCall) async throws -> (Event, CommitmentStatement) {
        let event = try await lookup.event(call).record
        return (
            event, try await platform.commitments.statement(of: call.id("promiser"), at: event.id, for: call.user())
        )
    }

    @Sendable private func showOne(_ call: PageCall) async throws -> PageReply {
        let (event, found) = try await statement(call)
        var form = call.form.editing { $0.suggest(found.person.email, for: "email") }
        form.suggest(event.today(platform).description, for: "date")
        form.suggest(found.person.name, for: "name")
        let row = Row(found)
        let search = String((form.text("q") ?? "").prefix(200))
        let likely = try await platform.commitments
            .likelyGifts(of: found.own.id, at: event.id, matching: search, for: call.user())
        func text(_ amount: Int64) -> String { MoneyText.short(Money(amount, event.currency)) }
        // A refused payment keeps its ticks. Otherwise, every open promise is ticked.
        let isPaymentSent = !call.request.isRead && form.text("step") == nil && form.text("writeOff") == nil
        let view = One(
            party: row,
            currency: event.currency.code,
            choices: row.lines.filter(\.takesPayment).map { line in
                One.Choice(line: line, isTicked: isPaymentSent ? form.isTicked("commitment-\(line.id)") : line.isOpen)
            },
            offersReceipt: found.person.email != nil && platform.guests.hasMail,
            takesAddress: found.person.promiser.isAddressChangeable,
            asksPostmark: try await platform.receipts.asksPostmark(of: event.organizationID),
            opensTerms: TaxTerms.areStated(in: form),
            gifts: found.gifts.map { gift in
                let kind = gift.reference.isOffline ? "Offline" : "Online"
                let rest =
                    gift.net == 0
                    ? ", returned" : gift.applied < gift.net ? ", \(text(gift.applied)) of it for the promise" : ""
                return One.GiftRow(
                    id: gift.reference.id,
                    amount: text(gift.net),
                    details: kind + rest,
                    isAttached: gift.isAttached,
                    link: gift.reference.isOffline
                        ? "/organizations/\(event.organizationID)/offline-gifts/\(gift.reference.id)" : nil
                )
            },
            likely: likely.map { gift in
                let details = [gift.donor?.name, gift.donor?.email, gift.date.description].compactMap(\.self)
                return One.GiftRow(
                    id: gift.id,
                    amount: text(gift.net.amount),
                    details: details.joined(separator: ", "),
                    isAttached: false
                )
            },
            opensGifts: !likely.isEmpty || !search.isEmpty,
            donor: DonorField("name", label: "Donor", of: event.organizationID, in: form),
            donorQuestion: try await donorQuestion(found, at: event, call)
        )
        return .page("party-commitments", view, title: "Paddle raise: " + row.who, form: form)
    }

    /// Asks whether the typed payer is a known donor. Returns nil if no donor is similar, or if the gift joins the
    /// record of a guest with an email address.
    private func donorQuestion(
        _ found: CommitmentStatement,
        at event: Event,
        _ call: PageCall
    ) async throws -> DonorQuestion? {
        var form = call.form
        let payment = Self.payment(&form, of: found)
        guard let name = payment.name, found.person.email == nil || !payment.isFromOwnRecord(of: found.person) else {
            return nil
        }
        let typed = ContactDetails(name: name, address: payment.address)
        return try await DonorQuestion(about: typed, of: event.organizationID, call, platform)
    }

    @Sendable private func settle(_ call: PageCall) async throws -> PageReply {
        let (event, found) = try await statement(call)
        let commitments = platform.commitments
        let id = found.own.id
        let user = try call.user()
        return try await call.confirming("We are saving the change") {
            switch call.form.text("step") {
            case "address":
                let stored: PageCall.StoredFields = {
                    $0.suggest(try await statement(call).1.person.email, for: "email")
                }
                try await call.savingChanges(to: stored) { call in
                    let address = try call.read { $0.required("email", "Email", .email) }
                    try await call.repeating {
                        try await commitments.setAddress(address, of: id, at: event.id, by: user)
                    }
                }
            case "attach":
                let gift = try Self.gift(in: call)
                try await call.repeating { try await commitments.attach(gift, to: [], of: id, at: event.id, by: user) }
            case "reopen":
                let line = try call.read { $0.required("commitment", "Promise", .id(CommitmentID.self)) }
                try await call.repeating { try await commitments.reopen(line, at: event.id, by: user) }
            case "detach":
                let gift = try Self.gift(in: call)
                try await call.repeating { try await commitments.detach(gift, from: id, at: event.id, by: user) }
            default:
                try await writeOffOrRecord(found, at: event, call)
                return .redirect("/organize/\(event.id)/commitments")
            }
            return .redirect("/organize/\(event.id)/commitments/\(id)")
        }
    }

    private static func gift(in call: PageCall) throws -> UInt64 {
        if let id = call.form.text("giftId").flatMap({ OfflineGiftID(String($0.trimmingPrefix("#"))) }) {
            return id.rawValue
        }
        throw call.form.rejecting("giftId", "Gift", "Please choose a gift.")
    }

    private func writeOffOrRecord(_ found: CommitmentStatement, at event: Event, _ call: PageCall) async throws {
        let commitments = platform.commitments
        if let id = call.form.text("writeOff").flatMap({ CommitmentID($0) }) {
            let key = try call.key(for: .writeOffCommitment.with(event.id).with(id), nil)
            _ = try await call.runIdempotent {
                try await commitments.writeOff(
                    id,
                    at: event.id,
                    by: call.user(),
                    once: key,
                    answer: CommitmentSchemas.changed
                )
            }
            return
        }
        if Self.ticksUndonePromise(call.form, of: found), !Row(found).lines.contains(where: \.takesPayment) {
            let notice =
                "Nothing was recorded, because the promise has been undone. Enter the money under “Record a gift”."
            throw FormRejection(form: call.form.withNotice(notice), status: 409)
        }
        var entered = try call.read { Self.payment(&$0, of: found) }
        if let id = try await donorQuestion(found, at: event, call)?.answer(in: call.form)
            ?? call.form.donor("name")?.id
        {
            let known = try await platform.donorLists.donor(id.rawValue, of: event.organizationID, for: call.user())
            entered.donor = id
            entered.name = known.whole.name
        }
        let payment = entered
        let key = try call.formKey(for: .payCommitmentsOffline.with(event.id))
        _ = try await call.runIdempotent {
            try await commitments.record(payment, at: event.id, once: key, answer: OfflineGiftSchemas.created)
        }
    }

    private static func ticksUndonePromise(_ form: Form, of found: CommitmentStatement) -> Bool {
        found.own.commitments.contains { $0.status == .undone && form.isTicked("commitment-\($0.id)") }
    }

    private static func payment(_ form: inout Form, of found: CommitmentStatement) -> Commitments.OfflinePayment {
        let chosen = found.lines.filter { [form] in form.isTicked("commitment-\($0.commitment.id)") }
        if ticksUndonePromise(form, of: found) {
            let advice = "A promise that you ticked has been undone meanwhile. Please check the ticks and the amount."
            form.refuse("commitments", "What it pays", advice)
        } else if chosen.isEmpty {
            form.refuse("commitments", "What it pays", "Please tick at least one.")
        }
        var payment = Commitments.OfflinePayment(
            for: chosen.map(\.commitment.id),
            method: form.required("method", "Payment method", .choice(OfflineGift.Method.self)),
            date: form.required("date", "Received on", .date)
        )
        payment.amount = form.amount("amount", "Amount", in: found.own.currency)
        if payment.amount == nil, chosen.contains(where: { $0.balance.due == 0 && $0.balance.paid > 0 }) {
            form.refuse(
                "amount",
                "Amount",
                "Please enter the amount: nothing is due of a promise that you have ticked."
            )
        }
        payment.settles = form.text("rest") == "write-off"
        payment.reference = form.optional("reference", "Reference", OfflineGiftSchemas.reference)
        if form.donor("name")?.id == nil { payment.name = form.optional("name", "Donor", OfflineGiftSchemas.name) }
        payment.address = form.optional("address", "Postal address", OfflineGiftSchemas.address)
        payment.isCompany = form.isTicked("company")
        payment.terms = TaxTerms.read(from: &form, in: found.own.currency)
        payment.sendsReceipt = form.isTicked("sendReceipt")
        return payment
    }
}
