import Domain
import DomainHarness
import HTTPTypes
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APISiteServices
@testable import APITestSupport
@testable import DomainPayments

@Suite struct SiteKindTests {
    @Test func aCharityCannotTakeTheSiteWhileOthersHaveOpenEventsOrMoney() async throws {
        try await CharityScene.run { scene in
            let berta = try await scene.client.user("berta")
            let cause = try await scene.personalCause("Boats", of: berta)
            try await scene.fund(cause: cause)
            expect(try await scene.ownSite(expecting: 409).text.contains("is open"))
            try await expectEqual(scene.post("/v1/events/\(cause)/close", "{}", as: berta).status, 200)
            expect(try await scene.ownSite(expecting: 409).text.contains("holds money"))
            try await expectEqual(scene.siteKind, "platform")

            let payout = try require(try await scene.askForPayout(1_000, of: cause, as: berta).json["id"].string)
            try await scene.ownSite()
            try await expectEqual(scene.siteKind, "charity")
            try await expectEqual(scene.client.send(.post, "/v1/payouts/\(payout)/approve", body: "{}").status, 200)
        }
    }

    @Test func anotherOrganizersPaymentInProgressStopsTheChange() async throws {
        try await CharityScene.run(sandbox: SandboxWorld()) { scene in
            let cause = try await scene.personalCause("Boats", of: scene.owner)
            let shares = #""allocations": [{"eventId": "\#(cause)", "amount": 1000}]"#
            let gift = #"{\#(shares), "currency": "USD", "source": \#(CheckoutScene.checkout)}"#
            try await expectEqual(scene.post("/v1/donations", gift).status, 202)
            try await expectEqual(scene.post("/v1/events/\(cause)/close", "{}").status, 200)
            expect(try await scene.ownSite(expecting: 409).text.contains("payment in progress"))
        }
    }

    @Test(arguments: [false, true])
    func anotherOrganizersOpenEventStaysHiddenOnACharitysSite(withItsOrganization: Bool) async throws {
        try await CharityScene.run { scene in
            let berta = try await scene.client.user("berta")
            let event = "/v1/events/\(try await scene.personalCause("Boats", of: berta))"
            let hidden = withItsOrganization ? "/v1/organizations/\(berta.id)" : event
            try await expectComparison(scene.client.send(.post, hidden + "/hide").status, <, 300)
            try await scene.runJobs()
            try await scene.ownSite()
            if withItsOrganization {
                try await expectComparison(scene.client.send(.post, hidden + "/show").status, <, 300)
                try await scene.runJobs()
            }
            try await expectEqual(scene.client.send(.post, event + "/show").code, "other-organizers")
            try await expectEqual(scene.get(event).status, 404)

            try await expectEqual(scene.post(event + "/close", "{}", as: berta).status, 200)
            try await expectEqual(scene.client.send(.post, event + "/show").status, 200)
            try await expectEqual(scene.get(event).status, 200)
        }
    }

    @Test func aDeficitInOneFundIsNotCountedAsBanked() async throws {
        let database = try await TestServer().platform.services.database
        let event = EventID(5)
        let currency = try require(Currency("USD"))
        _ = try await database.transact { txn in
            try txn.add(1_000, to: LedgerKeys.balance(of: .cause(event), currency, in: Home(of: event)).bytes)
            try txn.add(-30, to: LedgerKeys.balance(of: .eventSales(event), currency).bytes)
        }
        var balance = try await EventBalance(event, currency, in: database.snapshot())
        balance.banked = BankedFunds(balance).amounts
        expectEqual(balance.banked, [.gifts: 970])
        expectEqual(balance.surplus(of: .gifts), 0)
    }

    @Test func anEventCreatedDuringThePreparationStopsTheChange() async throws {
        try await CharityScene.run { scene in
            let services = scene.server.platform.services
            let value = SettingValue.text(scene.organization)
            let hook = try require(Setting.siteOrganization.hook)
            try await hook.prepare(for: value, services)
            _ = try await scene.personalCause("Boats", of: scene.owner)
            let error = await expectThrows(DomainError.self) {
                _ = try await services.database.transact { try await hook.apply(value, by: nil, in: $0) }
            }
            expectEqual(error?.code, "other-organizers")
        }
    }

    @Test(arguments: ["site.organization", "site.operator"])
    func theSettingNeedsAnOrganization(name: String) async throws {
        try await CharityScene.run { scene in
            for value in ["river", "5", scene.owner.id] {
                try await scene.client.configure(name, "\"\(value)\"", expecting: 422)
            }
        }
    }

    @Test(arguments: [nil, "site.organization", "site.operator"])
    func aHiddenNameIsGuaranteedOnlyAgainstOrganizersWithoutTheGatewayAccount(setting: String?) async throws {
        try await CharityScene.run { scene in
            func isGuaranteed(_ cause: String) async throws -> Bool {
                let text = try await Browser(scene.client.client).open("/causes/\(cause)").text
                let isGuaranteed = text.contains("The organizer does not see it either")
                expectComparison(
                    isGuaranteed,
                    !=,
                    text.contains("the organizer can find it in its payment records"),
                    "\(text)"
                )
                return isGuaranteed
            }
            if let setting { try await scene.client.configure(setting, "\"\(scene.organization)\"") }
            try await expectEqual(isGuaranteed(scene.event), setting == nil)
            guard setting == "site.operator" else { return }
            expect(try await isGuaranteed(scene.personalCause("Boats", of: scene.client.user("berta"))))
        }
    }

    @Test func onlyTheTeamCreatesCausesAndTheyAreTheCharitys() async throws {
        try await CharityScene.run { scene in
            try await scene.ownSite()
            let berta = try await scene.client.user("berta")
            let body = #"{"name": "Boats", "currency": "USD"}"#
            try await expectEqual(scene.post("/v1/events", body, as: berta).status, 403)
            try await expectEqual(scene.browser(berta).open("/organize/new").status, 403)
            try await expectEqual(scene.post("/v1/events", body).json["organizationId"].string, scene.organization)
            let personal = #"{"name": "Mine", "currency": "USD", "organizationId": "\#(scene.owner.id)"}"#
            try await expectEqual(scene.post("/v1/events", personal).status, 403)
        }
    }

    @Test func aCharitysPagesShowDepositsInPlaceOfTopUpsAndPayouts() async throws {
        try await CharityScene.run { scene in
            let browser = try await scene.browser(scene.owner)
            for isOwn in [false, true] {
                try await scene.ownSite(isOwn)
                let money = try await browser.open("/organize/\(scene.event)/money").html
                expectComparison(money.contains(#"name="bankAccount""#), !=, isOwn)
                expectEqual(money.contains("Deposits and fees"), isOwn)
                try await expectComparison(browser.open("/me/wallet").html.contains(#"name="amount""#), !=, isOwn)
                expectEqual(scene.server.platform.payments.recipientsBearFees, isOwn)
            }
            expect(try await browser.open("/me/wallet?add").html.contains(#"name="amount""#))
        }
    }

    @Test func moneyThatReachedTheBankIsNotPayableAfterLeaving() async throws {
        try await CharityScene.run { scene in
            try await scene.ownSite()
            let early = try await scene.fund(cause: scene.event)
            try await scene.ownSite(false)
            try await expectEqual(scene.askForPayout(1, of: scene.event).code, "insufficient-funds")

            // The platform pays this refund, so it comes out of later income.
            try await scene.create("/v1/donations/\(early)/refunds", "{}")
            for _ in 0..<2 { try await scene.fund(cause: scene.event) }
            let outlook = try await scene.server.platform.payouts.outlook(of: require(EventID(scene.event)))
            expectEqual(outlook.payableGifts, 1_000)
            expectEqual(outlook.banked, 1_000)
            try await expectEqual(scene.askForPayout(1_001, of: scene.event).code, "insufficient-funds")
            try await expectEqual(scene.askForPayout(1_000, of: scene.event).status, 201)
        }
    }

    @Test func neitherAnOpenPayoutNorARollbackReleasesBankedMoney() async throws {
        try await CharityScene.run { scene in
            try await scene.ownSite()
            try await scene.fund(cause: scene.event)
            let payout = try require(try await scene.askForPayout(400, of: scene.event).json["id"].string)
            try await expectEqual(scene.ownSite(false, expecting: 409).code, "payouts-open")
            try await expectEqual(scene.client.send(.post, "/v1/config/rollback", body: #"{"version": 0}"#).status, 200)
            try await expectEqual(scene.siteKind, "charity")
            try await expectEqual(scene.post("/v1/payouts/\(payout)/cancel", "{}").status, 200)
            try await scene.ownSite(false)
            try await expectEqual(scene.askForPayout(1, of: scene.event).code, "insufficient-funds")
        }
    }

    @Test func aPlatformShowsItsOperatorsContactAndLegalPages() async throws {
        try await CharityScene.run { scene in
            let visitor = Browser(scene.client.client)
            let admin = Browser(scene.client.client)
            try await expectEqual(visitor.open("/contact").status, 404)
            try await expectEqual(scene.setupCheck("site-owner"), "warning")
            try await scene.put(
                "/profile",
                """
                {"contactEmail": "help@river.example", "privacyNotice": "We keep little.", "terms": "Be kind.", \
                "refundPolicy": "Ask within a month."}
                """
            )
            _ = try await admin.send(admin.open("/sign-in").form(), ["username": "admin", "password": "secret"])
            let form = try await admin.open("/console/site").form()
            try await expectEqual(admin.send(form, ["kind": "charity", "organization": "/o/nobody"]).status, 422)
            try await expectEqual(admin.send(form, ["kind": "platform", "organization": "/o/river-homes"]).status, 200)

            let start = try await visitor.open("/").html
            let pages = [
                ("/contact", "help@river.example"), ("/privacy", "We keep little."), ("/terms", "Be kind."),
                ("/refunds", "Ask within a month."),
            ]
            for (path, text) in pages {
                expectContains(start, "href=\"\(path)\"")
                expect(try await visitor.open(path).text.contains(text))
            }
            try await expectEqual(scene.siteKind, "platform")
            try await expectEqual(scene.setupCheck("site-owner"), "ok")
        }
    }

    @Test func doctorWarnsOnceASecondOrganizerHoldsLiveMoney() async throws {
        let sandbox = SandboxWorld()
        sandbox.mode = .live
        try await CharityScene.run(sandbox: sandbox) { scene in
            let other = try await scene.personalCause("Boats", of: scene.client.user("berta"))
            try await scene.fund(cause: scene.event)
            try await expectEqual(scene.setupCheck("pooling"), "ok")
            try await scene.fund(cause: other)
            try await expectEqual(scene.setupCheck("pooling"), "warning")
            try await scene.client.configure("site.poolingApproved", "true")
            try await expectEqual(scene.setupCheck("pooling"), "ok")
        }
    }

    @Test func verifyFindsAnOwnerThatTheSettingsDoNotName() async throws {
        let database = try await TestServer().platform.services.database
        var owners = SiteOwners()
        owners.charity = OrganizationID(5)
        _ = try await database.transact { $0.put(owners, at: SiteOwners.key) }
        try await expectEqual(Verification(database).run().breaches.map(\.rule), ["site", "site"])
    }

    @Test func aColourIsDarkenedOnlyAsFarAsContrastNeeds() throws {
        let passing = try require(BrandColor("#767676"))
        let failing = try require(BrandColor("#777777"))
        expectEqual(passing.darkened(), passing)
        expectComparison(failing.darkened(), !=, failing)
        expectEqual(BrandColor("#FFFF00")?.darkened().description, "#7a7a00")
        for text in ["", "#fff", "ff00000", "#+fffff", "#ＦＦＦＦＦＦ"] { expectNil(BrandColor(text)) }
    }
}
