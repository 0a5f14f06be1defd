internal import APIFrame
internal import APIKit
internal import APIPlatform
internal import APISpreadsheets
internal import DomainCommitments
internal import KVStore

/// The organizers' pages for each party's commitments and payments.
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
            PageRoute(Self.path, for: .users, show: showAll, send: sendLinks),
            PageRoute(Self.path + ".csv", for: .users) { call in
                let parties = try await platform.commitments.parties(of: call.id("event"), for: call.user())
                return .other(try DonorExport(commitments: parties).response(within: budget))
            },
            PageRoute(Self.path + "/{reservation}", for: .users, show: showOne, send: settle),
        ]
    }

    private struct Line: Sendable {
        let id: String
        let amount: String
        let state: String
        let tone: String
        let isOpen: Bool
        /// False once an offline gift was recorded for it.
        let takesPayment: Bool

        init(_ commitment: Commitment, in currency: Currency) {
            id = commitment.id.description
            amount = MoneyText.short(Money(commitment.amount, currency))
            (state, tone) = commitment.label
            isOpen = commitment.status == .open
            takesPayment = !commitment.gifts.contains(where: \.isOffline)
        }
    }

    private struct Row: Sendable {
        let id: String
        let who: String
        let details: String
        let lines: [Line]

        init(_ own: PartyCommitments, _ party: Party) {
            id = party.id.description
            who = party.name ?? "No name"
            let mails = ["No link sent yet", "Link sent", "Link and one reminder sent", "Link and two reminders sent"]
            let mail = own.isReachable ? mails[min(Int(own.mailsSent), mails.count - 1)] : "No email address"
            details = "Paddle \(party.paddle ?? 0). \(mail)"
            lines = own.commitments.filter { $0.status != .undone }.map { Line($0, in: own.currency) }
        }
    }

    private struct All: Sendable {
        let promised: String
        let paid: String
        let writtenOff: String
        let parties: [Row]
        let hasUnsent: Bool
        let isSent: Bool
        /// Whether commitments are open although the event takes no card gifts.
        let isClosed: Bool
    }

    @Sendable private func showAll(_ call: PageCall) async throws -> PageReply {
        let event = try await lookup.event(call).record
        let parties = try await platform.commitments.parties(of: event.id, for: call.user())
        let (all, open) = (parties.flatMap(\.own.commitments), parties.map(\.own).filter { !$0.open.isEmpty })
        func sum(_ status: Commitment.Status) -> String {
            MoneyText.short(Money(all.filter { $0.status == status }.reduce(0) { $0 + $1.amount }, event.currency))
        }
        let view = All(
            promised: sum(.open),
            paid: sum(.paid),
            writtenOff: sum(.writtenOff),
            parties: parties.map { Row($0.own, $0.party) },
            hasUnsent: event.acceptsDonations && open.contains { $0.isReachable && $0.mailsSent == 0 },
            isSent: call.request.isRead && call.query["sent"] != nil,
            isClosed: !event.acceptsDonations && !open.isEmpty
        )
        return .page("commitments", view, title: "Paddle raise: " + event.details.name)
    }

    @Sendable private func sendLinks(_ call: PageCall) async throws -> PageReply {
        let event = try await lookup.event(call).record.id
        try await call.repeating { try await platform.commitments.sendLinks(of: event, by: call.user()) }
        return .redirect("/organize/\(event)/commitments?sent")
    }

    // MARK: One party

    private struct One: Sendable {
        let party: Row
        let currency: String
        let takesPayment: Bool
        let offersReceipt: Bool
    }

    private func party(_ call: PageCall) async throws -> (event: Event, own: PartyCommitments, party: Party) {
        let (event, id): (Event, ReservationID) = (try await lookup.event(call).record, try call.id("reservation"))
        let parties = try await platform.commitments.parties(of: event.id, for: call.user())
        guard let found = parties.first(where: { $0.party.id == id }) else { throw Problem.notFound() }
        return (event, found.own, found.party)
    }

    @Sendable private func showOne(_ call: PageCall) async throws -> PageReply {
        let (event, own, party) = try await party(call)
        var form = call.form
        form.suggest(event.today(platform).description, for: "date")
        form.suggest(party.name, for: "name")
        let row = Row(own, party)
        let view = One(
            party: row,
            currency: event.currency.code,
            takesPayment: row.lines.contains(where: \.takesPayment),
            offersReceipt: party.email != nil && platform.guests.hasMail
        )
        return .page("party-commitments", view, title: "Paddle raise: " + row.who, form: form)
    }

    @Sendable private func settle(_ call: PageCall) async throws -> PageReply {
        let (event, own, _) = try await party(call)
        return try await call.confirming("We are saving the change") {
            if let id = call.form.text("writeOff").flatMap({ CommitmentID($0) }) {
                let key = try call.key(for: .writeOffCommitment.with(event.id).with(id), nil)
                _ = try await call.runIdempotent {
                    try await platform.commitments.writeOff(
                        id,
                        at: event.id,
                        by: call.user(),
                        once: key,
                        answer: CommitmentSchemas.changed
                    )
                }
            } else {
                let payment = try call.read { Self.payment(&$0, of: own) }
                let key = try call.formKey(for: .payCommitmentsOffline.with(event.id))
                _ = try await call.runIdempotent {
                    try await platform.commitments.record(
                        payment,
                        at: event.id,
                        once: key,
                        answer: OfflineGiftSchemas.created
                    )
                }
            }
            return .redirect("/organize/\(event.id)/commitments")
        }
    }

    private static func payment(_ form: inout Form, of own: PartyCommitments) -> Commitments.OfflinePayment {
        let chosen = own.commitments.map(\.id).filter { [form] in form.isTicked("commitment-\($0)") }
        if chosen.isEmpty { form.refuse("commitments", "What it pays", "Please tick at least one.") }
        var payment = Commitments.OfflinePayment(
            for: chosen,
            method: form.required("method", "Payment method", .choice(OfflineGift.Method.self)),
            date: form.required("date", "Received on", .date)
        )
        payment.amount = form.amount("amount", "Amount", in: own.currency)
        payment.reference = form.optional("reference", "Reference", OfflineGiftSchemas.reference)
        payment.name = form.optional("name", "Donor", OfflineGiftSchemas.name)
        payment.sendsReceipt = form.isTicked("sendReceipt")
        return payment
    }
}
