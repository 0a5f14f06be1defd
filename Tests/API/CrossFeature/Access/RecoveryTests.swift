import Domain
import DomainHarness
import HTTPTypes
import ModelStore
import NIOConcurrencyHelpers
import TestAssertions
import Testing

@testable import API
@testable import APISiteServices
@testable import APITestSupport

/// A recovery of an account ends what was set up with it.
@Suite struct RecoveryTests {
    /// The grants that a recovery leaves, by the reason.
    private static let lasting: [String: [String]] = [
        "It is deleted, and stores no time.": ["sessions"],
        "It follows from a role or from the organization, which the account's owner keeps.": [
            "roles", "dashboard-feeds", "exported-events", "report-files", "organization-pages", "public-events",
            "open-causes", "ticket-sales", "dispatch-services", "support-organization-cases",
        ],
        "It goes to, or comes from, the account's email address, which the recovery has proved.": [
            "income-digests", "owner-notices", "meeting-answer-notices", "meeting-links", "support-agent-replies",
        ],
        "It sends people what concerns their own gift, ticket, order or meeting.": [
            "statement-mailings", "receipt-mails", "offline-receipts", "commitment-mails", "ticket-announcements",
            "order-payment-links", "meeting-notices", "delayed-mail", "dispatch-alerts", "engagement-invitations",
        ],
        "It is money or work on which others rely, and a forgotten password must not cancel it.": [
            "recurring-gifts", "open-payouts", "dispatch-requests", "dispatch-offers", "dispatch-orders",
        ],
    ]

    @Test func everyGrantIsPersonalOrHasAReasonToLast() {
        let providers: [any RightsProvider.Type] = Capabilities.complete.map { $0 }
        let grants = providers.flatMap { $0.grants }
        let ending = grants.filter { $0.endings.contains(.recovery) }.map(\.name)
        expectEqual(ending.sorted(), PersonalGrant.allCases.map(\.rawValue).sorted())
        let others = grants.map(\.name).filter { !ending.contains($0) }
        expectEqual(others.sorted(), Self.lasting.values.joined().sorted())
    }

    /// Grant `organization-api-keys` ends with: recovery.
    /// Grant `team-invitations` ends with: recovery.
    /// Grant `setup-links` ends with: recovery.
    /// Grant `webhooks` ends with: recovery.
    /// Grant `calendar-feeds` ends with: recovery.
    /// Grant `push-devices` ends with: recovery.
    /// Grant `phone-numbers` ends with: recovery.
    /// Grant `report-schedules` ends with: recovery.
    /// Grant `organizer-messages` ends with: recovery.
    @Test func aResetEndsEveryPersonalGrantUntilItIsRenewed() async throws {
        try await RecoveryScene.run { scene in
            let token = try await scene.resetToken()
            let original = try await scene.setUpEveryGrant()
            try await scene.reset(with: token)

            let browser = try await scene.browser(scene.amelie)
            for (path, words) in [
                ("/me/settings", "Your account was recovered"),
                ("/me/settings", "This number has received no text messages"),
                ("/account/calendar", "stopped working"),
                ("/organizations/\(scene.organization)/team", "The invitation has ended"),
                ("/organizations/\(scene.organization)/api-keys", "It does not work"),
            ] {
                expectContains(try await browser.open(path).text, words, "\(path)")
            }
            let schedules = try await scene.get("/v1/report-schedules?organizationId=\(scene.organization)")
            expectEqual(schedules["items"].array?.map { $0["reason"].string }, ["recovered"])
            try await expectEqual(scene.working(original), [])
            expect(scene.outside.texts(to: "amelie@example.org").contains { $0.contains("report-schedules-paused") })

            try await scene.signInAgain()
            let renewed = try await scene.setUpEveryGrant()
            scene.outside.received.withLockedValue { $0 = [] }
            try await expectEqual(scene.working(renewed), PersonalGrant.allCases)
        }
    }

    @Test func aTokenThatWasReadFromAnotherOwnersInvitationEndsAndTheEmailedOneLasts() async throws {
        try await RecoveryScene.run { scene in
            let carl = try await scene.client.user("carl")
            let owner = try await scene.invite("carl")
            _ = try await scene.client.postOnce("/v1/users/me/memberships", #"{"token": "\#(owner)"}"#, as: carl)
            let body = #"{"email": "berta@example.org", "role": "owner"}"#
            let mailed = try await scene.client.postOnce(scene.uri + "/invitations", body, as: carl).json["token"]
            let before = try await scene.get(scene.uri + "/invitations")["items"].array?.first?["token"].string
            let token = try await scene.resetToken()
            try await scene.reset(with: token)
            let after = try await scene.get(scene.uri + "/invitations")["items"].array?.first?["token"].string
            for (code, status) in [(before, 410), (after, 200), (mailed.string, 200)] {
                try await expectEqual(scene.status(ofPage: "/invitation?code=" + require(code)), status)
            }
        }
    }

    @Test func aNodeThatHasNotHeardOfTheResetSetsNothingUp() async throws {
        try await RecoveryScene.run { scene in
            let token = try await scene.resetToken()
            try await scene.server.readRevocations()
            _ = try await scene.server.users.accounts.completeReset(token, passwordHash: "new")
            try await expectEqual(scene.client.send(.get, "/v1/users/me/calendar", as: scene.amelie).status, 404)
            try await expectEqual(scene.client.send(.post, "/v1/users/me/calendar", as: scene.amelie).status, 401)
        }
    }

    @Test(arguments: [2, 40]) func aBrowsersPushOutlastsItsLoginAndEndsWhenItSignsOut(days: Int) async throws {
        try await RecoveryScene.run { scene in
            let endpoint = "https://push.example.org/phone"
            let browser = try await scene.browser(scene.amelie)
            let fields = ["endpoint": endpoint, "p256dh": SamplePush.point, "auth": SamplePush.secret]
            _ = try await browser.send(browser.open("/me/settings").form("/me/push"), fields)
            try await scene.runJobs()
            scene.server.advance(seconds: Int64(days) * 86_400)
            // A login deletes the expired sessions.
            try await scene.signInAgain()
            let signIn = try await browser.open("/me/settings").form("/sign-in")
            _ = try await browser.send(signIn, ["username": "amelie", "password": scene.amelie.password])
            let settings = try await browser.open("/me/settings")
            expectContains(settings.text, "On in this browser")
            for isSignedIn in [true, false] {
                if !isSignedIn { _ = try await browser.send(settings.form("/sign-out")) }
                scene.outside.received.withLockedValue { $0 = [] }
                try await scene.give()
                expectEqual(scene.outside.texts(to: endpoint).isEmpty, !isSignedIn)
            }
        }
    }
}

extension RecoveryScene {
    /// Returns whether a grant reads something, or has received something.
    fileprivate typealias Probe = @Sendable (RecoveryScene) async throws -> Bool

    fileprivate func setUpEveryGrant() async throws -> [Probe] {
        let topics = #"{"topics": {"receipts": ["email", "sms", "push"]}}"#
        try await patch("/v1/users/me/notification-settings", topics)
        var probes: [Probe] = []
        for kind in PersonalGrant.allCases { probes.append(try await setUp(kind)) }
        return probes
    }

    fileprivate func working(_ probes: [Probe]) async throws -> [PersonalGrant] {
        try await give()
        try await runJobs(after: .minutes(10), steps: 2)
        var kinds: [PersonalGrant] = []
        for (kind, probe) in zip(PersonalGrant.allCases, probes) where try await probe(self) { kinds.append(kind) }
        return kinds
    }

    /// Sets a grant up as Amelie, or renews the one that she has.
    private func setUp(_ kind: PersonalGrant) async throws -> Probe {
        switch kind {
        case .apiKey:
            let key = try await client.apiKey(of: organization, [.readGifts], as: amelie)
            return { try await $0.client.send(.get, $0.uri + "/gifts", key.headers).status == 200 }
        case .teamInvitation:
            let token = try await invite("mallory")
            return { try await $0.status(ofPage: "/invitation?code=" + token) == 200 }
        case .setupLink:
            let path = try require(try await post("/v1/site/setup-link")["path"].string)
            return { try await $0.browser($0.amelie).open(path).status == 200 }
        case .webhook:
            let url = "https://example.org/hook"
            _ = try await createOrResume(uri + "/webhooks", #"{"url": "\#(url)"}"#, at: "/v1/webhooks")
            return { !$0.outside.texts(to: url).isEmpty }
        case .calendarFeed:
            let url = try require(try await post("/v1/users/me/calendar")["url"].string)
            let path = String(try require(url.firstMatch(of: #/[/]v1/calendars/.*/#)?.0))
            return { try await $0.client.send(.get, path, [.authorization: ""]).status == 200 }
        case .pushDevice:
            let endpoint = "https://push.example.org/a"
            try await post("/v1/users/me/devices", #"{"token": "device"}"#)
            try await post(SamplePush.path, SamplePush.subscription(endpoint))
            return { !($0.outside.texts(to: Self.pushAdapter) + $0.outside.texts(to: endpoint)).isEmpty }
        case .phoneNumber:
            try await confirmPhone()
            try await leaveDeliveriesWaiting()
            return { !$0.outside.texts(to: Self.textAdapter).isEmpty }
        case .reportSchedule:
            let timing = #""start": "2020-01-01T12:00", "timeZone": "UTC", "recurrence": "FREQ=DAILY""#
            let report = #""report": "sales", "format": "csv", "period": "all""#
            let body = #"{"organizationId": "\#(organization)", \#(report), \#(timing)}"#
            let id = try await createOrResume("/v1/report-schedules", body, query: "?organizationId=\(organization)")
            return { scene in
                try await scene.runJobs(after: .days(1))
                return try await !require(scene.get("/v1/reports?scheduleId=\(id)")["items"].array).isEmpty
            }
        case .organizerMessage:
            let donor = #""donor": {"name": "Grace", "email": "grace@example.org", "allowContact": true}"#
            let gift = #""eventId": "\#(event)", "amount": 1, "date": "2024-05-01", "method": "cash""#
            try await post(uri + "/offline-gifts", #"{\#(gift), "sendReceipt": false, \#(donor)}"#)
            try await post(uri + "/messages", #"{"audience": "donors", "subject": "Thanks", "text": "Pay here."}"#)
            return { !$0.outside.texts(to: "grace@example.org").isEmpty }
        }
    }

    fileprivate func invite(_ name: String) async throws -> String {
        let body = #"{"email": "\#(name)@example.org", "role": "owner"}"#
        return try require(try await post(uri + "/invitations", body)["token"].string)
    }

    fileprivate func status(ofPage path: String) async throws -> Int {
        try await Browser(client.client).open(path).status
    }

    private func createOrResume(
        _ list: String,
        _ body: String,
        query: String = "",
        at collection: String? = nil
    ) async throws -> String {
        guard let id = try await get(list + query)["items"].array?.first?["id"].string else {
            return try await create(list, body)
        }
        try await patch("\(collection ?? list)/\(id)", #"{"status": "active"}"#)
        return id
    }

    private func confirmPhone() async throws {
        try await patch("/v1/users/me/notification-settings", #"{"phone": "+4930901820"}"#)
        try await runJobs()
        try await post("/v1/users/me/phone/confirmation")
        try await runJobs()
        let codes = outside.texts(to: Self.textAdapter).compactMap { $0.firstMatch(of: #/[0-9]{6}/#)?.0 }
        try await post("/v1/users/me/phone/confirm", #"{"code": "\#(try require(codes.last))"}"#)
    }

    /// Makes the first attempt of a delivery on each channel fail, so that its retry comes after the reset.
    private func leaveDeliveriesWaiting() async throws {
        outside.isDown.withLockedValue { $0 = true }
        try await give()
        outside.isDown.withLockedValue { $0 = false }
    }
}
