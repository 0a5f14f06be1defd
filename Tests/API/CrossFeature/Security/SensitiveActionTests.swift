import Domain
import HTTPTypes
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APIPageFramework
@testable import APITestSupport

/// Performs every sensitive action, first with an old login and then with a recent one.
@Suite struct SensitiveActionTests {
    /// `ACTION USER | ROUTE | PAGE [FIELDS]`. Fields after a `+` are added to those of the page. The steps build on
    /// each other.
    private static let steps = """
        gifts-exported owner | GET {org}/gifts.csv | {org}/gifts.csv
        donors-exported owner | GET {org}/donors.csv | {org}/donors.csv
        receipts-exported owner | GET {org}/receipts.csv | {org}/receipts.csv
        books-exported owner | GET {org}/books.csv | {org}/books/export
        gift-aid-exported owner | GET {org}/gift-aid/claims/{claims}/schedule.csv | {org}/gift-aid/claims/{claims}/schedule.csv
        letters-exported owner | GET {org}/year-end/letters | {org}/statements/letters.pdf
        guests-exported owner | GET /events/{events}/guests/export | /organize/{events}/guests.csv
        commitments-exported owner | GET /events/{events}/commitments/export | /organize/{events}/commitments.csv
        report-exported owner | GET /reports/{reports}/file | /reports/{reports}/file
        report-requested owner | POST /reports {"organizationId": "{organizations}", "report": "donations", "format": "csv"} \
        | /reports/of/{organizations} report=donations&format=csv
        report-scheduled owner | POST /report-schedules {"organizationId": "{organizations}", "report": "donations", \
        "format": "csv", "start": "2090-01-02T10:00", "period": "all"} | /reports/of/{organizations}/schedules/new +start=2090-01-02T10:00
        query-changed owner | PATCH /report-definitions/{report-definitions} {"query": "select at, id from gifts"} \
        | /report-definitions/{report-definitions} +step=save&query=select at, id from gifts
        webhook-saved owner | POST {org}/webhooks {"url": "https://example.org/new"} | {org}/webhooks url=https://example.org/new
        associate-engaged owner | PUT {org}/associates/{tom} {"skills": []} | /dispatch/{organizations}/helpers/new person=@tom
        email-changed admin | PATCH /users/me {"email": "new@example.org"} | /me/settings +email=new@example.org
        invitation-sent owner | POST {org}/invitations {"email": "a@example.org", "role": "owner"} \
        | {org}/team email=a@example.org&role=owner
        member-role-set owner | PUT {org}/members/{tom} {"role": "manager"} | {org}/team/{tom} role=manager
        member-removed owner | DELETE {org}/members/{tom} | {org}/team/{tom} step=remove
        api-key-created owner | POST /api-keys {"name": "A", "organizationId": "{organizations}", "scopes": ["gifts:read"]} \
        | {org}/api-keys name=A&gifts:read=on
        api-key-revoked owner | DELETE /api-keys/{api-keys} | {org}/api-keys/{api-keys}/revoke step=revoke
        second-factor-required owner | PUT {org}/second-factor {"required": true} | {org}/second-factor required=yes
        second-factor-waived owner | PUT {org}/second-factor {"required": false} | {org}/second-factor required=no
        payout-requested owner | POST /events/{events}/payouts {"from": "gifts", "amount": 100, "bankAccount": "Ours"} \
        | /organize/{events}/money amount=1&bankAccount=Ours
        payout-rejected admin | POST /payouts/{first}/reject {"reason": "No"} | /console/payouts/{first} step=reject&reason=No
        payout-approved admin | POST /payouts/{second}/approve | /console/payouts/{second} step=approve
        payout-paid admin | POST /payouts/{second}/pay {"bankReference": "R"} | /console/payouts/{second} step=pay&bankReference=R
        payout-failed admin | POST /payouts/{third}/fail {"reason": "No"} | /console/payouts/{third} step=fail&reason=No
        bank-account-changed owner | PUT {org}/bank-account {"bankAccount": "New"} \
        | {org}/profile name=Water&taxYearMonth=1&taxYearDay=1&bankAccount=New
        bank-details-changed owner | PUT {org}/receipt-settings {"bankDetails": "Ours"} | {org}/receipt-settings bankDetails=Ours
        event-moved-out owner | PUT /events/{personal}/organization {"organizationId": "{organizations}"} \
        | /organize/{personal}/move organization={organizations}
        user-roles-set admin | PUT /users/{tom}/roles {"roles": ["admin"]} | /console/moderation/users/{tom} step=make-admin&sure=on
        user-blocked admin | POST /users/{tom}/block | /console/moderation/users/{tom} step=block
        user-unblocked admin | POST /users/{tom}/unblock | /console/moderation/users/{tom} step=unblock
        user-second-factor-reset admin | DELETE /users/{tom}/second-factor \
        | /console/moderation/users/{tom} step=remove-second-factor&sure=on
        donor-exported owner | GET {org}/donors/{donors}/export | {org}/donors/{donors}/export.json
        donor-erased owner | DELETE {org}/donors/{donors} | {org}/donors/{donors}/erase sure=on
        user-exported admin | GET /users/{tom}/export | /console/personal-data/{tom}/export.json
        user-erased admin | DELETE /users/{tom} | /console/personal-data/{tom} confirm=on
        recovery-codes-replaced owner | POST /users/me/second-factor/recovery-codes {"password": "password of olga"} \
        | /me/second-factor do=codes&password=password of olga
        second-factor-removed owner | POST /users/me/second-factor/remove {"password": "password of olga"} \
        | /me/second-factor do=remove&password=password of olga
        account-deleted admin | DELETE /users/me {"password": "password of ada"} | /me/data/delete password=password of ada
        """

    /// They complete an action that was checked. `StaffLoginTests` performs them.
    private static let unchecked = ["invitation-accepted", "second-factor-added"]

    @Test func everyActionHasAStep() {
        let tried = Self.steps.split(separator: "\n").map { String($0.prefix { $0 != " " }) }
        expectEqual(Set(tried + Self.unchecked), Set(SensitiveAction.all.map(\.activity.name)))
    }

    @Test(arguments: [false, true])
    func eachNeedsARecentLoginAndIsLogged(usesPages: Bool) async throws {
        try await StaffScene.run { scene in
            let olga = try await scene.client.user("olga")
            let ada = try await scene.client.user("ada")
            let ids = try await Self.prepare(&scene, owner: olga, admin: ada)
            scene.wait(minutes: 24 * 60)
            let old = ["owner": try await scene.signIn(olga), "admin": try await scene.signIn(ada)]
            scene.wait(minutes: 15)
            let recent = ["owner": try await scene.signIn(olga), "admin": try await scene.signIn(ada)]

            for line in Self.steps.replacing(#/\{([a-z-]+)\}/#, with: { ids[String($0.1)] ?? "" }).split(
                separator: "\n"
            ) {
                let parts = line.split(separator: " | ").map(String.init)
                let words = parts[0].split(separator: " ").map(String.init)
                let action = words[0]
                let stale = try require(old[words[1]])
                let fresh = try require(recent[words[1]])
                let before = try await Self.entries(scene).count
                if usesPages {
                    let refused = try await Self.visit(parts[2], in: stale.browser)
                    expectEqual(refused.status, 403, "\(action): \(refused.text)")
                    expectContains(refused.html, "/sign-in/confirm", "\(action): \(refused.text)")
                    expectNotContains(refused.html, "password%20of")
                    expectNotContains(refused.html, "password of")
                } else {
                    try await expectEqual(scene.send(parts[1], as: stale.user).code, "recent-login-needed", "\(action)")
                }
                try await expectEqual(Self.entries(scene).count, before, "\(action)")

                let status =
                    usesPages
                    ? try await Self.visit(parts[2], in: fresh.browser).status
                    : try await scene.send(parts[1], as: fresh.user).status
                let log = try await Self.entries(scene)
                expectComparison(status, <, 300, "\(action)")
                expectEqual(log.count, before + 1, "\(action)")
                expectEqual(log.first?["action"].string, action)
                expectEqual(log.first?["userId"].string, fresh.user.id)
            }
            // Two API keys, the end of the requirement, the bank details and the event.
            let mails = try await scene.site.mails(to: "olga@example.org", "organization-security-change")
            expectEqual(mails.count, 5)
        }
    }

    @Test func bulkReadsAreCheckedEachTimeAndLoggedOnceAnHour() async throws {
        try await StaffScene.run { scene in
            let ada = try await scene.client.user("ada")
            try await scene.promote(ada)
            try await scene.must(#"POST /namespaces {"name": "shop"}"#)
            let old = try await scene.signIn(ada)
            scene.wait(minutes: 15)
            let query = #"POST /queries {"query": "select at from gifts"}"#
            let export = "GET /namespaces/shop/export"
            let preview = "/reports/of/\(ada.id)/queries/new step=preview&format=csv&query=select at from gifts"
            func logged() async throws -> [String] {
                let actions = try await scene.log().compactMap { $0["action"].string }
                return actions.filter { ["query-run", "namespace-exported"].contains($0) }.sorted()
            }

            for request in [query, export] {
                try await expectEqual(scene.send(request, as: old.user).code, "recent-login-needed")
            }
            try await expectEqual(Self.visit(preview, in: old.browser).status, 403)
            try await expectEqual(logged().count, 0)

            let recent = try await scene.signIn(ada)
            for request in [query, export, query, export] { try await scene.must(request, as: recent.user) }
            try await expectEqual(Self.visit(preview, in: recent.browser).status, 200)
            try await expectEqual(logged(), ["namespace-exported", "query-run"])

            scene.wait(minutes: 60)
            try await scene.must(query, as: scene.signIn(ada).user)
            try await expectEqual(logged(), ["namespace-exported", "query-run", "query-run"])
        }
    }

    @Test func scriptsExportANamespaceWithoutALogin() async throws {
        try await StaffScene.run { scene in
            try await scene.must(#"POST /namespaces {"name": "shop"}"#)
            let draft = #"{"name": "A", "namespace": "shop", "scopes": ["read"]}"#
            let key = try await scene.send("POST /api-keys " + draft).json
            scene.wait(minutes: 60)
            try await scene.must("GET /namespaces/shop/export")
            let bearer = "Bearer " + (key["secret"].string ?? "")
            try await expectEqual(
                scene.client.send(.get, "/v1/namespaces/shop/export", [.authorization: bearer]).status,
                200
            )
            let entries = try await scene.log().filter { $0["action"].string == "namespace-exported" }
            expectEqual(Set(entries.map { $0["apiKeyId"].string }), [nil, key["id"].string])
        }
    }

    /// Omits the entry of the team's page, to which some forms redirect.
    private static func entries(_ scene: StaffScene) async throws -> [ReadJSON] {
        try await scene.log().filter { $0["action"].string != "invitations-read" }
    }

    /// Returns the values of the steps' placeholders.
    private static func prepare(
        _ scene: inout StaffScene,
        owner: TestUser,
        admin: TestUser
    ) async throws -> [String: String] {
        var ids = try await RouteAccessTests.resources(of: owner, scene.client, isEventPersonal: false).ids
        let organization = "/organizations/\(ids["organizations"] ?? "")"
        let event = ids["events"] ?? ""
        let tom = try await scene.client.user("tom")
        ids["org"] = organization
        ids["tom"] = tom.id
        try await scene.must(#"PUT \#(organization)/members/\#(tom.id) {"role": "member"}"#, as: owner)
        try await scene.must(#"PUT \#(organization)/bank-account {"bankAccount": "Ours"}"#)
        try await scene.fund(event, as: owner)
        ids["personal"] = try await scene.client.event(as: owner)
        for name in ["first", "second", "third"] { ids[name] = try await scene.payout(from: event, as: owner) }
        try await scene.must("POST /payouts/\(ids["third"] ?? "")/approve")
        for user in [owner, admin, tom] { try await scene.enroll(user) }
        try await scene.promote(admin)
        return ids
    }

    private static func visit(_ step: String, in browser: Browser) async throws -> Browser.Window {
        let parts = step.split(separator: " ", maxSplits: 1).map(String.init)
        guard parts.count == 2 else { return try await browser.open(parts[0]) }
        var form = Browser.WebForm(head: "", body: "", on: parts[0])
        form.fields = try await browser.open("/me/password").form().fields.filter { !$0.value.isEmpty }
        if parts[1].hasPrefix("+") {
            form = Browser.WebForm(head: "", body: try await browser.open(parts[0]).html, on: parts[0])
        }
        return try await browser.send(form, URLText.fields(String(parts[1].trimmingPrefix("+"))))
    }
}
