import APIGiving
import APIPageFramework
import APIRequestHandling
import APISiteServices
import DomainDispatch
import HTTPTypes
import KVStore

/// The console's equivalent of `galactl debt`. A debt is the negative balance of a wallet, a helper or an event. An
/// admin settles all or part of it, by recording a repayment or by writing it off.
struct DebtPages: PlatformPageGroup {
    private let services: Services
    private let debts: Debts

    init(_ services: PageServices, _ platform: Platform) {
        self.services = platform.services
        debts = Debts(platform.services)
    }

    var routes: [PageRoute] {
        [
            PageRoute("/console/debts", for: .admins, show: list),
            PageRoute(
                "/console/debts/{kind}/{id}/{currency}",
                for: .admins,
                performing: [
                    .post("/v1/users/{id}/debt/repayment"), .post("/v1/users/{id}/debt/write-off"),
                    .post("/v1/events/{event}/debt/repayment"), .post("/v1/events/{event}/debt/write-off"),
                ],
                show: show,
                send: settle
            ),
        ]
    }

    private struct Row: Sendable {
        let link: String
        let debtor: String
        let amount: String
        /// The currency's symbol or code.
        let sign: String
    }

    private struct SettlementRow: Sendable {
        let what: String
        let debtor: String
        let when: String
        let reason: String?
        let amount: String
    }

    private struct View: Sendable {
        let rows: [Row]
        let settlements: [SettlementRow]
        let more: String?
        let moreSettlements: String?
    }

    private func name(of debtor: Debtor) async throws -> String {
        try await debts.name(of: debtor).map { "\($0) (\(debtor.kindText))" } ?? "A former \(debtor.kindText)"
    }

    private func row(_ debtor: Debtor, _ money: Money) async throws -> Row {
        Row(
            link: "/console/debts/\(debtor.path)/\(money.currency)",
            debtor: try await name(of: debtor),
            amount: MoneyText.exact(money),
            sign: MoneyText.sign(money.currency)
        )
    }

    @Sendable private func list(_ call: PageCall) async throws -> PageReply {
        let page = try await debts.all(call.page(ofList: "debts", limit: 50))
        var rows: [Row] = []
        for debt in page.items { rows.append(try await row(debt.debtor, debt.money)) }
        let settled = try await debts.settlements(call.page(ofList: "settlements", limit: 20))
        var names: [String] = []
        for settlement in settled.items { names.append(try await name(of: settlement.debtor)) }
        let settlements = zip(settled.items, names).map { settlement, name in
            let what =
                switch settlement.kind {
                case .writeOff: "Written off"
                case .repayment: "Repaid"
                case .writeOffReversal: "Write-off reversed"
                }
            return SettlementRow(
                what: what,
                debtor: name,
                when: settlement.made.consoleText,
                reason: settlement.reason,
                amount: MoneyText.exact(settlement.money)
            )
        }
        let view = View(
            rows: rows,
            settlements: settlements,
            more: call.next(page, ofList: "debts"),
            moreSettlements: call.next(settled, ofList: "settlements")
        )
        return .page("console-debts", view, title: "Debts")
    }

    private static func account(_ call: PageCall) throws(Problem) -> (debtor: Debtor, currency: Currency) {
        guard let currency = Currency(call.part("currency")) else { throw .notFound() }
        switch call.part("kind") {
        case "users": return (.user(try call.id("id")), currency)
        case "associates": return (.associate(try call.id("id")), currency)
        case "events": return (.event(try call.id("id")), currency)
        default: throw .notFound()
        }
    }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let (debtor, currency) = try Self.account(call)
        let snapshot = try await services.database.snapshot()
        let owed: Money?
        switch debtor {
        case .user(let user): owed = try await snapshot.debts(of: user).first { $0.currency == currency }
        case .associate(let user):
            owed = Money(-(try await snapshot.associateBalance(of: user, in: currency)), currency)
        case .event(let id):
            guard let event = try await snapshot.record(Event.self, at: EventKeys.event(id))?.record,
                event.currency == currency
            else { throw Problem.notFound() }
            owed = Money(try await snapshot.debt(of: event), currency)
        }
        guard let owed, owed.amount > 0 else { return .redirect("/console/debts") }
        var form = call.form
        form.suggest(MoneyText.plain(owed), for: "amount")
        return .page("console-debt", try await row(debtor, owed), title: "Settle a debt", form: form)
    }

    @Sendable private func settle(_ call: PageCall) async throws -> PageReply {
        let (debtor, currency) = try Self.account(call)
        let admin = try call.user()
        let isRepaid = call.form.text("kind") == "repayment"
        let (amount, reason) = try call.read { form in
            let amount = form.amount("amount", "Amount", in: currency)
            if amount == nil, form.faults.isEmpty { form.refuse("amount", "Amount", "Please fill this in.") }
            return (amount ?? 1, form.required("reason", "Reason", .text(1...500, lines: true)))
        }
        let order = DebtSettlement.Order(
            isRepaid ? .repayment : .writeOff,
            currency: currency,
            amount: amount,
            reason: reason,
            by: admin
        )
        let endpoint = Endpoint.post("/v1/\(debtor.path)/debt/\(isRepaid ? "repayment" : "write-off")")
        // The key includes the form's attempt id, so an equal settlement from a newly opened form is recorded again.
        let key = try call.key(
            for: endpoint,
            choosing: .array([.string(currency.code), .integer(amount), .string(reason)])
        )
        do {
            _ = try await call.runIdempotent {
                try await debts.settle(debtor, order, once: key, answer: DebtRoutes.answer)
            }
        } catch let error as DomainError where error.code == "no-debt" {
            var form = call.form.renewed()
            form.refuse("amount", "Amount", "This is more than is owed.")
            throw FormRejection(form: form, status: 409)
        } catch TransactionError.unknown {
            return ConfirmingView(
                "We are recording it",
                "Check again in a moment. It will not be recorded twice.",
                call
            ).reply
        }
        return .redirect("/console/debts")
    }
}

extension Debtor {
    fileprivate var path: String {
        switch self {
        case .user(let id): "users/\(id)"
        case .associate(let id): "associates/\(id)"
        case .event(let id): "events/\(id)"
        }
    }

    fileprivate var kindText: String {
        switch self {
        case .user: "user"
        case .associate: "helper"
        case .event: "event"
        }
    }
}
