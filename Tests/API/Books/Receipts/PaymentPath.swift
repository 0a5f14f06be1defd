import Domain
import DomainHarness
import HTTPTypes
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APITestSupport

/// A way in which money reaches an organization: a row of the matrix in ``TaxFactsTests``.
struct PaymentPath: Sendable {
    /// What the payer or staff state about a payment.
    enum Claim: Sendable {
        case person, company, valueReceived, noTaxReceipt, giftAid
    }

    /// Its amount is unique, and is also the house number of its payer.
    struct Payment: Sendable {
        let claim: Claim
        let amount: Int

        var name: String { claim == .company ? "Benz Tools" : "Berta Benz" }
        var street: String { "\(amount) Ring" }
        var value: Int { claim == .valueReceived ? amount / 4 : 0 }
    }

    let name: String
    let route: String
    let kind: Receipt.Kind
    let claims: [Claim]
    /// Whether staff enter it, with ``PaymentScene/chequeDay``.
    var isOffline = false
    let pay: @Sendable (PaymentScene, Payment) async throws -> Void

    private static let online: [Claim] = [.person, .company, .giftAid]
    private static let recorded: [Claim] = [.person, .company, .valueReceived, .noTaxReceipt]
    private static let tickets: [Claim] = [.valueReceived, .company, .noTaxReceipt]

    /// The last one lets a month pass.
    static let all = gifts + sales + promises + offlineGifts + recurringGifts

    private static let gifts: [Self] = [
        Self(name: "card", route: "/v1/donations", kind: .donation, claims: online) {
            try await $0.post("/v1/donations", $0.gift($1, PaymentScene.card), as: $0.user)
        },
        Self(name: "wallet", route: "/v1/donations", kind: .donation, claims: online) {
            try await $0.post("/v1/donations", $0.gift($1, PaymentScene.wallet), as: $0.user)
        },
        Self(name: "guest on the payment page", route: "/v1/donations", kind: .donation, claims: online) {
            try await $0.payOnPage($0.post("/v1/donations", $0.gift($1, CheckoutScene.checkout), as: $0.guest))
        },
        Self(name: "gift with tickets", route: "/v1/reservations/{reservation}/gift", kind: .donation, claims: online) {
            try await $0.buy(adding: $1, inSamePayment: true)
        },
        Self(name: "gift after tickets", route: "/v1/reservations/{reservation}/gift", kind: .donation, claims: online)
        {
            try await $0.buy(adding: $1, inSamePayment: false)
        },
    ]

    private static let sales: [Self] = [
        Self(name: "ticket by card", route: "/v1/reservations/{reservation}/payment", kind: .tickets, claims: tickets) {
            try await $0.buy($1, PaymentScene.card, as: $0.guest)
        },
        Self(name: "ticket by wallet", route: "/v1/reservations/{reservation}/payment", kind: .tickets, claims: tickets)
        {
            try await $0.buy($1, PaymentScene.wallet, as: $0.user)
        },
        Self(
            name: "ticket by cheque",
            route: "/v1/events/{event}/staff-orders",
            kind: .tickets,
            claims: tickets,
            isOffline: true
        ) {
            try await $0.order($1, #""payment": "cheque", "date": "\#(PaymentScene.chequeDay)""#)
        },
        Self(
            name: "invoice by cheque",
            route: "/v1/reservations/{reservation}/offline-payment",
            kind: .tickets,
            claims: tickets,
            isOffline: true
        ) { scene, payment in
            let order = try await scene.order(payment, #""payment": "invoice""#)
            try await scene.post(order + "/offline-payment", "{\(PaymentScene.cheque)}")
        },
    ]

    private static let promises: [Self] =
        ["/v1/reservations/{reservation}", "/v1/promisers/{promiser}"].map { root in
            let route = root + "/commitments/payment"
            return Self(name: "promise by card", route: route, kind: .donation, claims: online) { scene, payment in
                let promiser = try await scene.promise(payment)
                let body =
                    #"{"amount": \#(payment.amount), "source": \#(PaymentScene.card), \#(scene.stated(payment))}"#
                let uri = route.replacing("{reservation}", with: scene.seat).replacing("{promiser}", with: promiser)
                try await scene.post(uri, body, as: scene.guest)
            }
        } + [
            Self(
                name: "promise by cheque",
                route: "/v1/events/{event}/commitment-payments",
                kind: .offlineGift,
                claims: recorded,
                isOffline: true
            ) { scene, payment in
                let body = """
                    {"promiserId": "\(try await scene.promise(payment))", \(PaymentScene.cheque), \
                    \(scene.donor(payment))\(scene.terms(payment))}
                    """
                try await scene.post(scene.event + "/commitment-payments", body)
            }
        ]

    private static let offlineGifts: [Self] = [
        Self(
            name: "recorded cheque",
            route: "/v1/organizations/{id}/offline-gifts",
            kind: .offlineGift,
            claims: recorded,
            isOffline: true
        ) { scene, payment in
            let body = """
                {"eventId": "\(scene.id)", "amount": \(payment.amount), \(PaymentScene.cheque), \
                "donor": {\(scene.donor(payment))}\(scene.terms(payment))}
                """
            try await scene.post(scene.world.uri + "/offline-gifts", body)
        },
        Self(
            name: "import",
            route: "/v1/imports/{import}/confirm",
            kind: .offlineGift,
            claims: [.person, .valueReceived, .noTaxReceipt],
            isOffline: true
        ) { try await $0.importGift($1) },
    ]

    private static let recurringGifts: [Self] = [
        Self(name: "recurring, by wallet", route: "/v1/recurring-gifts", kind: .donation, claims: online) {
            try await $0.post("/v1/recurring-gifts", $0.gift($1, PaymentScene.wallet, isMonthly: true), as: $0.user)
        },
        Self(name: "renewal by card", route: "/v1/recurring-gifts", kind: .donation, claims: online) { scene, payment in
            let body = scene.gift(payment, PaymentScene.card, isMonthly: true)
            try await scene.post("/v1/recurring-gifts", body, as: scene.user)
            try await scene.world.runJobs(after: .seconds(31 * 86_400))
        },
    ]
}

/// A charity in New York's time zone on 10 June 2026, with a dinner at which the guest Berta has paddle 101.
struct PaymentScene: Sendable {
    static let card = GuestScene.card
    static let wallet = #"{"type": "wallet"}"#
    static let chequeDay = "2026-06-01"
    static let cheque = #""method": "cheque", "date": "\#(chequeDay)""#

    let world: CharityScene
    let sandbox: SandboxWorld
    let currency: String
    let id: String
    let user: TestUser
    let guest: TestUser
    private(set) var seat = ""

    var event: String { "/v1/events/\(id)" }
    var now: Instant { world.server.backend.estimatedNow.instant }
    /// In UTC, which is also New York's day around noon.
    var today: CalendarDate { CalendarDate(daysSince1970: Int(now.milliseconds / 86_400_000)) }

    static func run(in country: String, _ script: @Sendable (PaymentScene) async throws -> Void) async throws {
        let sandbox = SandboxWorld()
        let currency = country == "GB" ? "GBP" : "USD"
        try await CharityScene.runWithRegister(sandbox: sandbox) { world in
            try await world.advance(to: "2026-06-10T16:00:00Z")
            try await world.choose(country: country)
            let dinner = """
                {"name": "Dinner", "currency": "\(currency)", "organizationId": "\(world.organization)", \
                "startsAt": "2090-05-06T18:00:00Z"}
                """
            let visitor = #"{"name": "Berta Benz", "email": "guest@example.org"}"#
            let visit = try await world.client.send(.post, "/v1/guests", body: visitor)
            let token = try require(visit.json["accessToken"].string, "\(visit.text)")
            var scene = PaymentScene(
                world: world,
                sandbox: sandbox,
                currency: currency,
                id: try await world.create("/v1/events", dinner),
                user: try await world.client.user("berta"),
                guest: TestUser(id: "", username: "", password: "", accessToken: token, refreshToken: "")
            )
            let topUp = #"{"amount": 90000, "currency": "\#(currency)", "source": "tok_ok"}"#
            try await scene.post("/v1/wallet/top-ups", topUp, as: scene.user)
            scene.seat = try await scene.hold(.init(claim: .person, amount: 100), as: scene.guest)
            try await scene.post("/v1/reservations/\(scene.seat)/payment", #"{"source": \#(card)}"#, as: scene.guest)
            try await scene.post(scene.event + "/paddles", #"{"perGuest": true}"#)
            try await script(scene)
        }
    }

    @discardableResult func post(_ uri: String, _ body: String, as user: TestUser? = nil) async throws -> ReadJSON {
        let answer = try await world.post(uri, body, as: user)
        try requireComparison(answer.status, <, 300, "\(uri): \(answer.text)")
        return answer.json
    }

    func put(_ uri: String, _ body: String, as user: TestUser? = nil) async throws {
        let answer = try await world.client.send(.put, uri, as: user ?? world.owner, body: body)
        try requireComparison(answer.status, <, 300, "\(uri): \(answer.text)")
    }

    /// Runs the jobs, and returns the newest receipt for an amount.
    func receipt(for amount: Int) async throws -> ReadJSON {
        for _ in 0..<2 { try await world.runJobs(after: .seconds(6)) }
        let listed = try await world.get(world.uri + "/receipts").json["items"].array?
            .first { $0["totals"].array?.first?["amount"].int == amount }
        return try await world.get(world.uri + "/receipts/" + require(listed?["number"].string, "\(amount)")).json
    }

    // MARK: Members

    func stated(_ payment: PaymentPath.Payment) -> String {
        let company = payment.claim == .company ? #", "company": "\#(payment.name)""# : ""
        let declaration = payment.claim == .giftAid ? #", "giftAid": {"eventId": "\#(id)", "covers": "gift"}"# : ""
        return """
            "taxReceipt": {"firstName": "Berta", "lastName": "Benz", "street": "\(payment.street)", "town": "Bath", \
            "postalCode": "BA1 1AA"\(company)}\(declaration)
            """
    }

    func gift(_ payment: PaymentPath.Payment, _ source: String, isMonthly: Bool = false) -> String {
        """
        {"allocations": [{"eventId": "\(id)", "amount": \(payment.amount)}], "currency": "\(currency)", \
        "source": \(source), \(stated(payment))\(isMonthly ? #", "interval": "monthly""# : "")}
        """
    }

    func donor(_ payment: PaymentPath.Payment) -> String {
        #""name": "\#(payment.name)", "address": "\#(payment.street)", "company": \#(payment.claim == .company)"#
    }

    func terms(_ payment: PaymentPath.Payment) -> String {
        let benefit = payment.value > 0 ? #", "benefit": "Lot 7", "valueReceived": \#(payment.value)"# : ""
        return benefit + #", "noTaxReceipt": \#(payment.claim == .noTaxReceipt)"#
    }

    private func billing(_ payment: PaymentPath.Payment) -> String {
        #""address": "\#(payment.street)""# + (payment.claim == .company ? #", "company": "\#(payment.name)""# : "")
    }

    // MARK: Steps

    func payOnPage(_ begun: ReadJSON) async throws {
        let url = try require(begun["nextAction"]["url"].string)
        try require(sandbox.pay(session: url, at: Int64(now.milliseconds)))
        try await world.runJobs(after: .seconds(600))
    }

    private func ticketType(_ payment: PaymentPath.Payment) async throws -> String {
        let value = payment.claim == .noTaxReceipt ? "" : #", "valueReceived": \#(payment.value)"#
        return try await world.create(
            event + "/ticket-types",
            #"{"name": "Seat", "price": \#(payment.amount)\#(value)}"#
        )
    }

    func hold(_ payment: PaymentPath.Payment, as buyer: TestUser) async throws -> String {
        let body =
            #"{"eventId": "\#(id)", "items": [{"ticketTypeId": "\#(try await ticketType(payment))", "quantity": 1}]}"#
        return try await world.create("/v1/reservations", body, as: buyer)
    }

    func buy(_ payment: PaymentPath.Payment, _ source: String, as buyer: TestUser) async throws {
        let uri = "/v1/reservations/" + (try await hold(payment, as: buyer))
        try await put(uri + "/billing", "{\(billing(payment))}", as: buyer)
        try await post(uri + "/payment", #"{"source": \#(source)}"#, as: buyer)
    }

    func buy(adding gift: PaymentPath.Payment, inSamePayment: Bool) async throws {
        let uri = "/v1/reservations/" + (try await hold(.init(claim: .person, amount: 100), as: user))
        let body = #"{"amount": \#(gift.amount), "samePayment": \#(inSamePayment), \#(stated(gift))}"#
        try await put(uri + "/gift", body, as: user)
        try await post(uri + "/payment", #"{"source": \#(Self.card)}"#, as: user)
    }

    /// Returns the order's path.
    @discardableResult func order(_ payment: PaymentPath.Payment, _ method: String) async throws -> String {
        let type = try await ticketType(payment)
        let body = #"{"ticketTypeId": "\#(type)", "name": "Berta Benz", \#(method), \#(billing(payment))}"#
        return "/v1/reservations/" + (try await world.create(event + "/staff-orders", body))
    }

    /// Returns the promiser's id.
    func promise(_ payment: PaymentPath.Payment) async throws -> String {
        try await post(event + "/commitments", #"{"paddle": 101, "amount": \#(payment.amount)}"#)
        return try require(try await world.get(event + "/promisers").json["promisers"].array?.first?["id"].string)
    }

    /// A bank's file has no tax terms, so staff set them afterwards.
    func importGift(_ payment: PaymentPath.Payment) async throws {
        let row = "\(payment.name),\(payment.street),\(payment.amount / 100),\(Self.chequeDay)"
        let uri =
            "/v1/imports/"
            + (try await world.create(world.uri + "/imports?eventId=\(id)", "name,address,amount,date\n\(row)\n"))
        try await world.runJobs()
        try await world.edit(uri, #"{"certifiedElsewhere": false}"#)
        try await world.runJobs()
        try await post(uri + "/confirm", "")
        try await world.runJobs()
        let gifts = try await world.get(world.uri + "/gifts?source=offline").json["items"].array
        let gift = try require(gifts?.first { $0["amount"].int == payment.amount }?["id"].string)
        try await put(world.uri + "/offline-gifts/\(gift)/tax-terms", "{\(terms(payment).dropFirst())}")
    }
}
