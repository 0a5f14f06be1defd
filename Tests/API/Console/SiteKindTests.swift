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
        try await CharityWorld.run { world in
            let berta = try await world.client.user("berta")
            let cause = try await world.personalCause("Boats", of: berta)
            try await world.fund(cause: cause)
            expect(try await world.ownSite(expecting: 409).text.contains("is open"))
            try await expectEqual(world.post("/v1/events/\(cause)/close", "{}", as: berta).status, 200)
            expect(try await world.ownSite(expecting: 409).text.contains("holds money"))
            try await expectEqual(world.siteKind, "platform")

            let payout = try require(try await world.askForPayout(1_000, of: cause, as: berta).json["id"].string)
            try await world.ownSite()
            try await expectEqual(world.siteKind, "charity")
            try await expectEqual(world.client.send(.post, "/v1/payouts/\(payout)/approve", body: "{}").status, 200)
        }
    }

    @Test func anotherOrganizersPaymentInProgressStopsTheChange() async throws {
        try await CharityWorld.run(sandbox: SandboxWorld()) { world in
            let cause = try await world.personalCause("Boats", of: world.owner)
            let shares = #""allocations": [{"eventId": "\#(cause)", "amount": 1000}]"#
            let gift = #"{\#(shares), "currency": "USD", "source": \#(CheckoutScene.checkout)}"#
            try await expectEqual(world.post("/v1/donations", gift).status, 202)
            try await expectEqual(world.post("/v1/events/\(cause)/close", "{}").status, 200)
            expect(try await world.ownSite(expecting: 409).text.contains("payment in progress"))
        }
    }

    @Test(arguments: [false, true])
    func anotherOrganizersOpenEventStaysHiddenOnACharitysSite(withItsOrganization: Bool) async throws {
        try await CharityWorld.run { world in
            let berta = try await world.client.user("berta")
            let event = "/v1/events/\(try await world.personalCause("Boats", of: berta))"
            let hidden = withItsOrganization ? "/v1/organizations/\(berta.id)" : event
            try await expectComparison(world.client.send(.post, hidden + "/hide").status, <, 300)
            try await world.runJobs()
            try await world.ownSite()
            if withItsOrganization {
                try await expectComparison(world.client.send(.post, hidden + "/show").status, <, 300)
                try await world.runJobs()
            }
            try await expectEqual(world.client.send(.post, event + "/show").code, "other-organizers")
            try await expectEqual(world.get(event).status, 404)

            try await expectEqual(world.post(event + "/close", "{}", as: berta).status, 200)
            try await expectEqual(world.client.send(.post, event + "/show").status, 200)
            try await expectEqual(world.get(event).status, 200)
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
        try await CharityWorld.run { world in
            let services = world.server.platform.services
            let value = SettingValue.text(world.organization)
            let hook = try require(Setting.siteOrganization.hook)
            try await hook.prepare(for: value, services)
            _ = try await world.personalCause("Boats", of: world.owner)
            let error = await expectThrows(DomainError.self) {
                _ = try await services.database.transact { try await hook.apply(value, by: nil, in: $0) }
            }
            expectEqual(error?.code, "other-organizers")
        }
    }

    @Test(arguments: ["site.organization", "site.operator"])
    func theSettingNeedsAnOrganizationAndTheFeatureLevel(name: String) async throws {
        try await CharityWorld.run { world in
            for value in ["river", "5", world.owner.id] {
                try await world.client.configure(name, "\"\(value)\"", expecting: 422)
            }
            world.server.backend.level = .realMoney
            let early = try await world.client.configure(name, "\"\(world.organization)\"", expecting: 409)
            expectEqual(early.code, "upgrade-not-finished")
            world.server.backend.level = .newest
        }
    }

    @Test(arguments: [nil, "site.organization", "site.operator"])
    func aHiddenNameIsGuaranteedOnlyAgainstOrganizersWithoutTheGatewayAccount(setting: String?) async throws {
        try await CharityWorld.run { world in
            func isGuaranteed(_ cause: String) async throws -> Bool {
                let text = try await Browser(world.client.client).open("/causes/\(cause)").text
                let isGuaranteed = text.contains("The organizer does not see it either")
                expectComparison(
                    isGuaranteed,
                    !=,
                    text.contains("the organizer can find it in its payment records"),
                    "\(text)"
                )
                return isGuaranteed
            }
            if let setting { try await world.client.configure(setting, "\"\(world.organization)\"") }
            try await expectEqual(isGuaranteed(world.event), setting == nil)
            guard setting == "site.operator" else { return }
            expect(try await isGuaranteed(world.personalCause("Boats", of: world.client.user("berta"))))
        }
    }

    @Test func onlyTheTeamCreatesCausesAndTheyAreTheCharitys() async throws {
        try await CharityWorld.run { world in
            try await world.ownSite()
            let berta = try await world.client.user("berta")
            let body = #"{"name": "Boats", "currency": "USD"}"#
            try await expectEqual(world.post("/v1/events", body, as: berta).status, 403)
            try await expectEqual(world.browser(berta).open("/organize/new").status, 403)
            try await expectEqual(world.post("/v1/events", body).json["organizationId"].string, world.organization)
            let personal = #"{"name": "Mine", "currency": "USD", "organizationId": "\#(world.owner.id)"}"#
            try await expectEqual(world.post("/v1/events", personal).status, 403)
        }
    }

    @Test func aCharitysPagesShowDepositsInPlaceOfTopUpsAndPayouts() async throws {
        try await CharityWorld.run { world in
            let browser = try await world.browser(world.owner)
            for isOwn in [false, true] {
                try await world.ownSite(isOwn)
                let money = try await browser.open("/organize/\(world.event)/money").html
                expectComparison(money.contains(#"name="bankAccount""#), !=, isOwn)
                expectEqual(money.contains("Deposits and fees"), isOwn)
                try await expectComparison(browser.open("/me/wallet").html.contains(#"name="amount""#), !=, isOwn)
                expectEqual(world.server.platform.payments.deductsFees, isOwn)
            }
            expect(try await browser.open("/me/wallet?add").html.contains(#"name="amount""#))
        }
    }

    @Test func moneyThatReachedTheBankIsNotPayableAfterLeaving() async throws {
        try await CharityWorld.run { world in
            try await world.ownSite()
            let early = try await world.fund(cause: world.event)
            try await world.ownSite(false)
            try await expectEqual(world.askForPayout(1, of: world.event).code, "insufficient-funds")

            // The platform pays this refund, so it comes out of later income.
            try await world.create("/v1/donations/\(early)/refunds", "{}")
            for _ in 0..<2 { try await world.fund(cause: world.event) }
            let outlook = try await world.server.platform.payouts.outlook(of: require(EventID(world.event)))
            expectEqual(outlook.payableGifts, 1_000)
            expectEqual(outlook.banked, 1_000)
            try await expectEqual(world.askForPayout(1_001, of: world.event).code, "insufficient-funds")
            try await expectEqual(world.askForPayout(1_000, of: world.event).status, 201)
        }
    }

    @Test func neitherAnOpenPayoutNorARollbackReleasesBankedMoney() async throws {
        try await CharityWorld.run { world in
            try await world.ownSite()
            try await world.fund(cause: world.event)
            let payout = try require(try await world.askForPayout(400, of: world.event).json["id"].string)
            try await expectEqual(world.ownSite(false, expecting: 409).code, "payouts-open")
            try await expectEqual(world.client.send(.post, "/v1/config/rollback", body: #"{"version": 0}"#).status, 200)
            try await expectEqual(world.siteKind, "charity")
            try await expectEqual(world.post("/v1/payouts/\(payout)/cancel", "{}").status, 200)
            try await world.ownSite(false)
            try await expectEqual(world.askForPayout(1, of: world.event).code, "insufficient-funds")
        }
    }

    @Test func aPlatformShowsItsOperatorsContactAndLegalPages() async throws {
        try await CharityWorld.run { world in
            let visitor = Browser(world.client.client)
            let admin = Browser(world.client.client)
            try await expectEqual(visitor.open("/contact").status, 404)
            try await expectEqual(world.setupCheck("site-owner"), "warning")
            try await world.put(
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
            try await expectEqual(world.siteKind, "platform")
            try await expectEqual(world.setupCheck("site-owner"), "ok")
        }
    }

    @Test func doctorWarnsOnceASecondOrganizerHoldsLiveMoney() async throws {
        let sandbox = SandboxWorld()
        sandbox.mode = .live
        try await CharityWorld.run(sandbox: sandbox) { world in
            let other = try await world.personalCause("Boats", of: world.client.user("berta"))
            try await world.fund(cause: world.event)
            try await expectEqual(world.setupCheck("pooling"), "ok")
            try await world.fund(cause: other)
            try await expectEqual(world.setupCheck("pooling"), "warning")
            try await world.client.configure("site.poolingApproved", "true")
            try await expectEqual(world.setupCheck("pooling"), "ok")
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
