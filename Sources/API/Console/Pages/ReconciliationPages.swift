import APIPageFramework
import APIRequestHandling
import APISiteServices
import HTTPTypes
import KVStore

/// The console's equivalent of `galactl ledger reconcile` and `galactl ledger test-money`.
struct ReconciliationPages: SimplePageGroup {
    let platform: Platform
    private var reconciliation: Reconciliation { platform.reconciliation }
    private var ledger: LedgerIdentity { platform.payments.ledger }

    var routes: [PageRoute] {
        [
            PageRoute(
                "/console/reconciliation",
                for: .admins,
                performing: [
                    .post("/v1/ledger/reconciliation"), .post("/v1/ledger/reconciliation/accept"),
                    .post("/v1/ledger/reconciliation/assign"), .post("/v1/ledger/reconciliation/refund"),
                ],
                show: show,
                send: run
            ),
            PageRoute(
                "/console/test-money",
                for: .admins,
                performing: [.post("/v1/ledger/test-money/accept"), .post("/v1/ledger/test-money/write-off")],
                show: showTestMoney,
                send: review
            ),
        ]
    }

    // MARK: Reconciliation

    private struct View: Sendable {
        let isSupported: Bool
        let completed: String?
        /// The gateway's error that ended the latest run.
        let failure: String?
        /// Whether the run that the admin has just started has left work for another run.
        let hasMore: Bool
        let counts: [ConsoleFact]
        let compared: String?
        let balances: [Balance]
        let differences: [Difference]
        let hasMoreDifferences: Bool
        let gap: String?
    }

    private struct Balance: Sendable {
        let currency: String
        let facts: [ConsoleFact]
        let difference: String
    }

    private struct Difference: Sendable {
        let id: String
        let amount: String
        let detail: String
        let isAcceptable: Bool
        /// The page on which a charge is assigned or refunded.
        let link: String?

        init(_ difference: ReconciliationReport.Difference) {
            id = difference.id
            amount = difference.money.map(MoneyText.exact) ?? ""
            detail = difference.detail
            isAcceptable = difference.kind != .unbooked
            let isCharge = difference.kind == .unmatched && difference.money?.amount ?? 0 > 0
            link = isCharge ? "/console/reconciliation?charge=\(URLText.encoded(difference.id))" : nil
        }
    }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let report = try await reconciliation.report()
        if let id = call.query["charge"] ?? call.form.text("charge"),
            let charge = report.differences.first(where: { $0.id == id && $0.kind == .unmatched })
        {
            return try await show(charge, call)
        }
        let totals = report.totals
        let counts = [
            ("Transactions at the payment provider", totals.count),
            ("Not booked: other systems, minimum balance", totals.foreignCount),
            ("Waiting to be booked", totals.waitingCount),
        ]
        let view = View(
            isSupported: reconciliation.isSupported,
            completed: report.completedAt?.consoleText,
            failure: report.failure,
            hasMore: call.query["more"] != nil,
            counts: counts.map { ConsoleFact($0, MoneyText.grouped($1.magnitude)) },
            compared: report.comparedAt?.consoleText,
            balances: report.balances.map(Self.balance),
            differences: report.differences.map { Difference($0) },
            hasMoreDifferences: report.hasMoreDifferences,
            gap: report.gap.map(Self.text)
        )
        return .page("console-reconciliation", view, title: "Reconciliation")
    }

    private struct ChargeView: Sendable {
        let charge: Difference
        let words: String?
        let events: [SelectOption]
    }

    /// Offers the event that the charge was meant for, and the latest ones that match the search.
    private func show(_ charge: ReconciliationReport.Difference, _ call: PageCall) async throws -> PageReply {
        let actor = try call.actor()
        let words = call.query["q"].flatMap { $0.isEmpty ? nil : String($0.prefix(200)) }
        let chosen = call.form.text("eventId").flatMap { EventID($0) } ?? charge.event
        var events = try await ListCursor(pageSize: 100) {
            try await platform.events.review($0, only: nil, words: words, under: platform.policy, actor)
        }.page(PageRequest(limit: 100)).items
        if let chosen, !events.contains(where: { $0.event.id == chosen }),
            let older = try? await platform.events.review(chosen, under: platform.policy, actor)
        {
            events.insert(older, at: 0)
        }
        let options = events.map { found in
            let name = found.event.details.name + (found.organizer.map { ", by \($0)" } ?? "")
            return SelectOption(value: found.event.id.description, text: name, isChosen: found.event.id == chosen)
        }
        let view = ChargeView(charge: Difference(charge), words: words, events: options)
        return .page("console-charge", view, title: "A charge without a payment")
    }

    private static func text(of gap: DataGap) -> String {
        let period = gap.isExact ? "between \(gap.since.consoleText) and" : "before"
        return "Changes \(period) \(gap.until.consoleText) may be missing. "
            + "Card payments rebuilt from that time: \(MoneyText.grouped(gap.rebuiltPayments))."
    }

    private static func balance(_ balance: BalanceComparison) -> Balance {
        let text = { (amount: Int64) in MoneyText.exact(Money(amount, balance.gateway.currency)) }
        let parts = [
            ("Top-ups of the built-in gateway", -balance.builtIn), ("Other systems", balance.foreign),
            ("Converted", balance.converted), ("Waiting to be booked", balance.waiting),
        ]
        return Balance(
            currency: balance.gateway.currency.code,
            facts: [
                ConsoleFact("At the provider", text(balance.gateway.amount)),
                ConsoleFact("In the ledger", text(balance.ledger)),
            ]
                + parts.filter { $0.1 != 0 }.map { ConsoleFact($0, text($1)) },
            difference: text(balance.difference)
        )
    }

    /// Handles all forms of the page: it accepts a difference, assigns or refunds a charge, or else reconciles now.
    @Sendable private func run(_ call: PageCall) async throws -> PageReply {
        // Accepting books a difference of the balances to `suspense`. An unmatched charge stays there.
        if let id = call.form.text("accept") {
            try await call.repeating { try await reconciliation.accept(difference: id) }
            return .redirect("/console/reconciliation")
        }
        do {
            if let charge = call.form.text("charge") { return try await decide(charge, call) }
            return .redirect("/console/reconciliation" + (try await reconciliation.run().hasMore ? "?more=1" : ""))
        } catch let error as GatewayUnavailable {
            throw FormRejection(form: call.form.withNotice(error.reason), status: 503)
        }
    }

    private func decide(_ charge: String, _ call: PageCall) async throws -> PageReply {
        if call.form.text("step") == "refund" {
            try await call.repeating { _ = try await reconciliation.refund(charge: charge) }
            return .redirect("/console/reconciliation")
        }
        let (event, email) = try call.read { form in
            (form.required("eventId", "Event", .id(EventID.self)), form.optional("email", "Donor's email", .email))
        }
        try await call.repeating {
            try await reconciliation.assign(charge: charge, to: event, address: email, by: call.user())
        }
        return .redirect("/console/reconciliation")
    }

    // MARK: Test money

    private struct TestMoneyView: Sendable {
        let isTest: Bool
        /// Whether the ledger's mode is stored, which the first payment does for good.
        let isFixed: Bool
        /// The total of the built-in gateway's top-ups. Nil if the ledger is not live, or has no such top-ups.
        let sum: String?
        /// Whether the sum was accepted or written off. Nil until the whole sum is decided.
        let outcome: String?
        let topUps: [TopUpRow]
        let more: String?
    }

    private struct TopUpRow: Sendable {
        let user: String
        let amount: String
        let when: String
    }

    @Sendable private func showTestMoney(_ call: PageCall) async throws -> PageReply {
        let stored = try await ledger.storedMode()
        let earlier = try await ledger.earlierTestMoney().flatMap { $0.count > 0 ? $0 : nil }
        let page = earlier == nil ? nil : try await BuiltInTopUps(platform.services).list(call.page(limit: 100))
        let names = try await AdminNames(page?.items.map(\.user) ?? [], platform.services)
        let outcome = earlier?.decision == .accept ? "accepted" : "written off"
        let view = TestMoneyView(
            isTest: (stored ?? ledger.gatewayMode) == .test,
            isFixed: stored != nil,
            sum: earlier?.total.all.map(MoneyText.exact).joined(separator: " and "),
            outcome: earlier?.unreviewed.all.isEmpty == true ? outcome : nil,
            topUps: (page?.items ?? []).map {
                TopUpRow(user: names[$0.user], amount: MoneyText.exact($0.money), when: $0.begun.consoleText)
            },
            more: page.flatMap(call.next)
        )
        return .page("console-test-money", view, title: "Test money")
    }

    @Sendable private func review(_ call: PageCall) async throws -> PageReply {
        guard let decision = EarlierTestMoney.Decision.allCases.first(where: { $0.name == call.form.text("decision") })
        else { throw FormRejection(form: call.form.withNotice("Please accept the sum or write it off")) }
        try await call.repeating { _ = try await ledger.review(decision, by: call.user()) }
        return .redirect("/console/test-money")
    }
}

/// A line of a definition list.
struct ConsoleFact: Sendable {
    let name: String
    let value: String

    init(_ name: String, _ value: String) {
        self.name = name
        self.value = value
    }
}
