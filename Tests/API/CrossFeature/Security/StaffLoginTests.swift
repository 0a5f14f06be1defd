import Domain
import HTTPTypes
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APITestSupport

@Suite struct StaffLoginTests {
    private static let day = 24 * 60

    /// Returns a new owner, and the path of their organization.
    private static func charity(_ scene: StaffScene) async throws -> (owner: TestUser, path: String) {
        let olga = try await scene.client.user("olga")
        return (olga, "/organizations/" + (try await scene.must(#"POST /organizations {"name": "Water"}"#, as: olga)))
    }

    @Test func aPasswordAloneChangesNoBankAccountForADay() async throws {
        try await StaffScene.run { scene in
            let accomplice = try await scene.client.user("mallory")
            try await scene.enroll(accomplice)
            scene.wait(minutes: Self.day)
            let (olga, path) = try await Self.charity(scene)
            let change = #"PUT \#(path)/bank-account {"bankAccount": "Theirs"}"#
            try await expectEqual(scene.send(change, as: olga).code, "second-factor-needed")
            try await scene.enroll(olga)
            try await expectEqual(scene.log().first?["action"].string, "second-factor-added")
            try await expectEqual(scene.send(change, as: olga).code, "waiting-period")

            try await scene.must(#"PUT \#(path)/members/\#(accomplice.id) {"role": "owner"}"#, as: olga)
            let newOwner = try await scene.signIn(accomplice).user
            try await expectEqual(scene.send(change, as: newOwner).code, "waiting-period")
            for kind in ["second-factor-added", "owner-added"] {
                try await expectEqual(scene.site.mails(to: "olga@example.org", kind).count, 1)
            }
            // The operator on the server need not wait.
            try await scene.must(#"PUT \#(path)/bank-account {"bankAccount": "Ours"}"#)
            try await expectEqual(scene.send("PUT \(path)/bank-account {}", as: olga).code, "waiting-period")
            scene.wait(minutes: Self.day)
            let established = try await scene.signIn(olga).user
            try await scene.must(change, as: established)
        }
    }

    @Test func aPasswordAloneChangesNoBankDetailsOnInvoices() async throws {
        try await StaffScene.run { scene in
            let (olga, home) = try await Self.charity(scene)
            let path = home + "/receipt-settings"
            let browser = try await scene.signIn(olga).browser
            let page = try await browser.send(browser.open(path).form(), ["signatory": "Bea", "bankDetails": "Theirs"])
            expectEqual(page.status, 403)
            expectContains(page.text, "saved, except for the bank details")
            let saved = try await scene.send("GET \(path)", as: olga).json
            expectEqual(saved["signatory"].string, "Bea")
            expectNil(saved["bankDetails"].string)

            let change = #"PUT \#(path) {"bankDetails": "Ours 1"}"#
            try await scene.enroll(olga)
            try await expectEqual(scene.send(change, as: olga).code, "waiting-period")
            scene.wait(minutes: Self.day)
            let established = try await scene.signIn(olga).user
            try await scene.must(change, as: established)
            scene.wait(minutes: 15)
            try await scene.must(#"PUT \#(path) {"bankDetails": "Ours\n1", "signatory": "Cem"}"#, as: established)
            let mails = try await scene.site.mails(to: "olga@example.org", "organization-security-change")
            try requireComparison(mails.count, ==, 1)
            expectContains(mails[0].text, "The bank details on invoices were changed")
        }
    }

    @Test func anAdminLearnsOfABlockThatHidAPromotion() async throws {
        try await StaffScene.run { scene in
            let berta = try await scene.client.user("berta")
            let second = try await scene.client.user("second")
            try await scene.promote(berta)
            try await scene.must("POST /users/\(berta.id)/block")
            try await scene.promote(second)
            expect(try await scene.site.mails(to: "berta@example.org", "site-security-change").isEmpty)
            try await scene.must("POST /users/\(berta.id)/unblock")
            let mails = try await scene.site.mails(to: "berta@example.org", "site-security-change")
            try requireComparison(mails.count, ==, 1)
            expectContains(mails[0].text, "An admin was unblocked")
        }
    }

    @Test func blockingAnOwnerHasItsOwnEntry() async throws {
        try await StaffScene.run { scene in
            let olga = try await Self.charity(scene).owner
            let ada = try await scene.client.user("ada")
            let dan = try await scene.client.user("dan")
            try await scene.promote(ada)
            let old = try await scene.signIn(ada).user
            scene.wait(minutes: 15)
            let recent = try await scene.signIn(ada).user
            for step in ["block", "unblock"] {
                try await scene.must("POST /users/\(dan.id)/\(step)", as: recent)
                try await expectEqual(scene.log().first?["action"].string, "admin-write")
                let before = try await scene.log().count
                try await expectEqual(scene.send("POST /users/\(olga.id)/\(step)", as: old).code, "recent-login-needed")
                try await scene.must("POST /users/\(olga.id)/\(step)", as: recent)
                let log = try await scene.log()
                expectEqual(log.count, before + 1)
                expectEqual(log.first?["action"].string, "user-\(step)ed")
            }
        }
    }

    @Test func aPromotionIsMailedAndApprovesNoPayoutForADay() async throws {
        try await StaffScene.run { scene in
            var ada = try await scene.client.user("ada")
            var second = try await scene.client.user("second")
            try await scene.promote(ada)
            scene.wait(minutes: Self.day)
            _ = try await scene.site.mails(to: "ada@example.org")
            try await scene.promote(scene.client.user("berta"))
            ada = try await scene.signIn(ada).user
            try await scene.promote(second, by: ada)
            second = try await scene.signIn(second).user
            let mails = try await scene.site.mails(to: "berta@example.org", "site-security-change")
            try requireComparison(mails.count, ==, 1)
            expectContains(mails[0].text, "The site has a new admin (Name of second)")

            var approvals: [(request: String, approver: TestUser)] = []
            for (requester, approver) in [(ada, second), (second, ada)] {
                let event = try await scene.client.event(as: requester)
                try await scene.fund(event, as: requester)
                let request = "POST /payouts/\(try await scene.payout(from: event, as: requester))/approve"
                try await expectEqual(scene.send(request, as: approver).code, "waiting-period")
                approvals.append((request, approver))
            }
            scene.wait(minutes: Self.day)
            for (request, approver) in approvals {
                let renewed = try await scene.signIn(approver).user
                try await scene.must(request, as: renewed)
            }
        }
    }

    @Test func anotherBankAccountNeedsAnOverride() async throws {
        try await StaffScene.run { scene in
            let (olga, path) = try await Self.charity(scene)
            try await scene.must(#"PUT \#(path)/bank-account {"bankAccount": "Ours 1"}"#)
            let cause = #"{"name": "A", "currency": "USD", "organizationId": "\#(path.filter(\.isNumber))"}"#
            let event = try await scene.must("POST /events \(cause)", as: olga)
            try await scene.fund(event, as: olga)
            try await scene.must("POST /payouts/\(scene.payout(from: event, to: "ours1", as: olga))/approve")

            let other = try await scene.payout(from: event, to: "Theirs", as: olga)
            let warnings = try await scene.send("GET /payouts/\(other)").json["warnings"].array ?? []
            expectEqual(warnings.map { $0["reason"].string }, ["other-bank-account"])
            try await expectEqual(scene.send("POST /payouts/\(other)/approve").status, 409)
            try await scene.must(#"POST /payouts/\#(other)/approve {"override": true}"#)
        }
    }

    @Test func withoutASavedBankAccountAPayoutNeedsAnOverride() async throws {
        try await StaffScene.run { scene in
            let (olga, path) = try await Self.charity(scene)
            let cause = #"{"name": "A", "currency": "USD", "organizationId": "\#(path.filter(\.isNumber))"}"#
            let event = try await scene.must("POST /events \(cause)", as: olga)
            try await scene.fund(event, as: olga)
            let ours = try await scene.payout(from: event, as: olga)
            let warnings = try await scene.send("GET /payouts/\(ours)").json["warnings"].array ?? []
            expectEqual(warnings.map { $0["reason"].string }, ["other-bank-account"])
            try await expectEqual(scene.send("POST /payouts/\(ours)/approve").status, 409)

            let paid = try await scene.payout(from: event, to: "Theirs", as: olga)
            let late = try await scene.payout(from: event, to: "Theirs", as: olga)
            for id in [paid, late] { try await scene.must(#"POST /payouts/\#(id)/approve {"override": true}"#) }
            try await scene.must(#"POST /payouts/\#(paid)/pay {"bankReference": "A"}"#)

            // Saving an account clears the payouts to it, and is a new risk for the others.
            try await scene.must(#"PUT \#(path)/bank-account {"bankAccount": "Ours"}"#)
            try await scene.must("POST /payouts/\(ours)/approve")
            let payment = try await scene.send(#"POST /payouts/\#(late)/pay {"bankReference": "B"}"#)
            expectEqual(payment.status, 409)
        }
    }

    @Test func anOrganizationRequiresAFactorOfManagersButNotOfDoorStaff() async throws {
        try await StaffScene.run { scene in
            let (olga, path) = try await Self.charity(scene)
            let mia = try await scene.client.user("mia")
            let dan = try await scene.client.user("dan")
            try await scene.must(#"PUT \#(path)/members/\#(mia.id) {"role": "manager"}"#, as: olga)
            try await scene.must(#"PUT \#(path)/members/\#(dan.id) {"role": "member"}"#, as: olga)
            let key = try await scene.client.apiKey(of: path.filter(\.isNumber), APIKeyScope.ofOrganizations, as: mia)
            let require = #"PUT \#(path)/second-factor {"required": true}"#
            try await expectEqual(scene.send(require, as: olga).code, "second-factor-needed")
            try await scene.enroll(olga)
            try await scene.must(require, as: olga)

            try await expectEqual(scene.send("GET \(path)/donors", as: mia).code, "second-factor-needed")
            try await expectEqual(scene.client.send(.get, "/v1\(path)/donors.csv", key.headers).status, 200)
            let manager = try await scene.signIn(mia).browser
            let door = try await scene.signIn(dan).browser
            for page in [path, path + "/donors"] {
                expect(try await manager.open(page).html.contains("requires a second factor"), "\(page)")
            }
            let home = try await door.open(path)
            expectEqual(home.status, 200)
            expectNotContains(home.html, "second factor")
            try await scene.enroll(mia)
            try await scene.must("GET \(path)/donors", as: mia)
        }
    }

    @Test func donorsAndDoorStaffHaveNoFurtherStep() async throws {
        try await StaffScene.run { scene in
            let (olga, path) = try await Self.charity(scene)
            let dan = try await scene.client.user("dan")
            let invitation = #"POST \#(path)/invitations {"email": "dan@example.org", "role": "member"}"#
            let token = try await scene.send(invitation, as: olga).json["token"].string ?? ""
            scene.wait(minutes: 2 * Self.day)
            try await scene.must(#"POST /users/me/memberships {"token": "\#(token)"}"#, as: dan)
            try await expectEqual(scene.log().first?["action"].string, "invitation-accepted")
            try await expectEqual(scene.client.refresh(dan.refreshToken).status, 201)
            try await scene.must("DELETE \(path)/members/\(dan.id)", as: dan)
            try await scene.must("GET /users/me/export", as: dan)
            try await scene.must(#"DELETE /users/me {"password": "\#(dan.password)"}"#, as: dan)
        }
    }

    @Test func aPageAsksForTheLoginAndThenRepeatsTheForm() async throws {
        try await StaffScene.run { scene in
            let (olga, path) = try await Self.charity(scene)
            try await scene.enroll(olga)
            let browser = try await scene.signIn(olga).browser
            let thief = Browser(scene.client.client)
            thief.session = browser.session
            scene.wait(minutes: 15)
            let asked = try await browser.send(browser.open(path + "/team").form(), ["email": "o'neil+a&b@example.org"])
            var form = try asked.form("/sign-in/confirm")
            let code = scene.code(of: olga) ?? ""
            for (password, code, status) in [(olga.password, "", 422), (olga.password, "1", 403), ("wrong", code, 403)]
            {
                let refused = try await browser.send(form, ["password": password, "code": code])
                expectEqual(refused.status, status)
                form = try refused.form()
            }
            let confirmed = try await browser.send(form, ["password": olga.password, "code": code])
            let team = try await browser.send(confirmed.form(path + "/team"))
            expectContains(team.text, "The invitation is on its way")
            expectContains(team.text, "o'neil+a&b@example.org")
            expect(try await thief.open("/me").address.hasPrefix("/sign-in"))
        }
    }

    @Test func sessionsOfStaffEndAfterADay() async throws {
        try await StaffScene.run { scene in
            let (olga, path) = try await Self.charity(scene)
            let browser = try await scene.signIn(olga).browser
            scene.wait(minutes: Self.day - 1)
            let token = try require(try await scene.client.refresh(olga.refreshToken).json["refreshToken"].string)
            try await expectEqual(scene.send("GET \(path)/donors.csv", as: olga).status, 403)
            try await scene.site.advance(seconds: 601)
            try await expectEqual(scene.client.refresh(token).status, 401)
            expect(try await browser.open("/me").address.hasPrefix("/sign-in"))
        }
    }

    @Test func anOperatorsBrowserHasTheSameRules() async throws {
        try await StaffScene.run { scene in
            let export = "/console/personal-data/\(try await scene.client.user("ada").id)/export.json"
            let browser = Browser(scene.client.client)
            let copy = Browser(scene.client.client)
            let server = scene.site.server
            let login = ["username": "admin", "password": "secret"]
            func isSignedIn(_ browser: Browser) async throws -> Bool {
                try await browser.open("/console/personal-data").address == "/console/personal-data"
            }
            let start = try await browser.send(browser.open("/sign-in").form(), login)
            copy.session = browser.session
            _ = try await browser.send(start.form("/sign-out"))
            expect(try await !isSignedIn(copy))

            _ = try await browser.send(browser.open("/sign-in").form(), login)
            server.advance(seconds: 540)
            try await expectEqual(browser.open(export).status, 200)
            server.advance(seconds: 540)
            _ = try await browser.send(browser.open(export).form("/sign-in/confirm"), login)
            try await expectEqual(browser.open(export).status, 200)
            for _ in 0..<160 {
                server.advance(seconds: 540)
                try require(try await isSignedIn(browser))
            }
            server.advance(seconds: 540)
            expect(try await !isSignedIn(browser))
        }
    }

    @Test func oneIPv6NetworkSharesItsFailures() {
        var backoff = LoginBackoff()
        for host in 1...5 { backoff.attemptBegins(.init(username: "ada", address: "2001:db8::\(host)"), now: 0) }
        expectEqual(backoff.wait(.init(username: "ada", address: "2001:db8::6"), now: 0), 1)
        expectEqual(backoff.wait(.init(username: "ada", address: "2001:db8:0:1::6"), now: 0), 0)
    }

    @Test func aPasswordIsNotTheNameOfTheSite() async throws {
        try await StaffScene.run { scene in
            let (olga, path) = try await Self.charity(scene)
            try await scene.client.configure("site.operator", #""\#(path.filter(\.isNumber))""#)
            let browser = try await scene.signIn(olga).browser
            let form = try await browser.open("/me/password").form()
            for (password, status) in [("WATER-2027!", 422), ("Gala 123456", 422), ("water under a bridge", 200)] {
                try await expectEqual(browser.send(form, ["current": olga.password, "new": password]).status, status)
            }
        }
    }
}
