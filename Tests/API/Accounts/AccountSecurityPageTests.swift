import Domain
import HTTPTypes
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APITestSupport

@Suite struct AccountSecurityPageTests {
    private static func signIn(
        _ browser: Browser,
        _ name: String,
        _ password: String = "password of ada"
    ) async throws -> Browser.Window {
        browser.session = nil
        return try await browser.send(
            browser.open("/sign-in?next=%2Fme").form(),
            ["username": name, "password": password]
        )
    }

    @Test func aConfirmationLinkActsOnlyAfterItsButtonAndThePassword() async throws {
        let site = try await MailScene()
        try await site.test { client async throws in
            let browser = Browser(client.client)
            let phone = Browser(client.client)
            try await browser.signUp("ada")
            let link = "/confirm-email?token=" + (try await site.token("welcome", to: "ada@example.org"))
            let before = site.server.backend.contents
            try await expectNil(browser.open(link).form().fields["password"])
            let form = try await phone.open(link).form()
            expectEqual(site.server.backend.contents, before)
            try await expectEqual(phone.send(form).status, 422)
            try await expectEqual(phone.send(form, ["password": "wrong"]).status, 403)
            expect(try await browser.open("/me/settings").text.contains("Not confirmed"))
            expect(
                try await phone.send(form, ["password": "password of ada"]).text.contains("Your address is confirmed")
            )
            expectNil(phone.session)
            expect(try await !browser.open("/me/settings").text.contains("Not confirmed"))
            try await expectEqual(phone.open("/confirm-email?token=x").status, 410)
        }
    }

    @Test func signInTriesTheUserNameAndTheConfirmedAddress() async throws {
        let site = try await MailScene()
        try await site.test { client async throws in
            let browser = Browser(client.client)
            try await browser.signUp("ada")
            let link = "/confirm-email?token=" + (try await site.token("welcome", to: "ada@example.org"))
            _ = try await browser.send(browser.open(link).form())
            let namesake = try await client.signedUp("ada@example.org", email: "other@example.org")
            for _ in 0..<7 {
                expect(try await Self.signIn(Browser(client.client), "ada@example.org").text.contains("Hello, Ada"))
            }
            // The namesake's own sign-ins do not renew their guesses at Ada's password.
            let theirs = Browser(client.client)
            for _ in 0..<5 {
                try await expectEqual(Self.signIn(theirs, "ada@example.org", "a guess").status, 401)
                expect(
                    try await Self.signIn(theirs, "ada@example.org", namesake.password).text.contains("Hello, Buy now")
                )
            }
            try await expectEqual(Self.signIn(theirs, "ada@example.org").status, 429)
            expect(try await Self.signIn(browser, "ada@example.org").text.contains("Hello, Ada"))
        }
    }

    @Test func aUserWhoseNameIsTheirAddressGetsOneResetLink() async throws {
        let site = try await MailScene()
        try await site.test { client async throws in
            _ = try await client.signedUp("ada@example.org", email: "ada@example.org")
            let browser = Browser(client.client)
            _ = try await browser.send(browser.open("/forgot-password").form(), ["username": "ada@example.org"])
            try await expectEqual(site.mails(to: "ada@example.org", "password-reset").count, 1)
            let fields = [
                "code": try await site.token("password-reset", to: "ada@example.org"), "password": "qwerty123",
            ]
            let refused = try await browser.send(browser.open("/new-password").form(), fields)
            expectEqual(refused.status, 422)
            expectContains(refused.text, "commonly used password")
        }
    }

    @Test func aChangeOfAddressIsUndoneAfterAButton() async throws {
        let site = try await MailScene()
        try await site.test { client async throws in
            let thief = Browser(client.client)
            let owner = Browser(client.client)
            try await thief.signUp("ada")
            let settings = try await thief.open("/me/settings").form()
            try await expectEqual(
                thief.send(settings, ["email": "thief@example.org", "current": "a guess"]).status,
                403
            )
            expect(
                try await thief.send(settings, ["email": "thief@example.org"]).text.contains(
                    "go to the previous address"
                )
            )
            let link = "/restore-email?token=" + (try await site.token("email-changed", to: "ada@example.org"))
            let form = try await owner.open(link).form()
            try await expectEqual(thief.open("/me").address, "/me")
            expect(try await owner.send(form).text.contains("Your address is restored"))
            expect(try await thief.open("/me").address.hasPrefix("/sign-in"))
            try await expectEqual(owner.send(form).status, 410)
        }
    }

    @Test func aNumberIsConfirmedOnItsPage() async throws {
        let site = try await MailScene()
        try await site.test { client async throws in
            let browser = Browser(client.client)
            try await browser.signUp("ada")
            let saved = try await browser.send(browser.open("/me/settings").form(), ["phone": "+49 30 901820"])
            expectContains(saved.text, "Enter the code")
            let form = try await browser.open("/me/phone").form()
            try await expectEqual(browser.send(form, ["code": "wrong"]).status, 422)
            let code = String(try await site.textMessages().last?.prefix(6) ?? "")
            expect(try await browser.send(form, ["code": code]).text.contains("Your number is confirmed"))
        }
    }

    @Test func anAdminIsLedToTheSetUpAndThenSignsInWithACode() async throws {
        let site = try await MailScene.live()
        try await site.test { client async throws in
            let id = try await client.user("ada").id
            let tag = try await client.send(.get, "/v1/users/\(id)").headers[.eTag] ?? ""
            _ = try await client.send(.put, "/v1/users/\(id)/roles", [.ifMatch: tag], body: #"{"roles": ["admin"]}"#)
            let browser = Browser(client.client)
            let start = try await Self.signIn(browser, "ada")
            expectEqual(start.address, "/me/second-factor")
            expectContains(start.text, "admins need a second factor")
            try await expectEqual(browser.open("/console").status, 403)
            let setup = try await browser.send(start.form(), ["password": "password of ada"])
            expectEqual(setup.headers[.cacheControl], "no-store")
            expectContains(setup.html, "<svg xmlns")
            let secret = String(try require(setup.html.firstMatch(of: #/secret=([A-Z2-7]{32})/#)).1)
            let codes = try await browser.send(setup.form(), ["code": site.server.code(secret)])
            expectEqual(codes.text.matches(of: #/[A-Z2-7]{4}(-[A-Z2-7]{4}){5}/#).count, 10)
            try await expectEqual(browser.open("/console").status, 200)

            try await site.advance(seconds: 30)
            let second = try await Self.signIn(browser, "ada")
            expectNil(browser.session)
            expectNotContains(second.html, "password of ada")
            let form = try second.form("/sign-in/code")
            expect(try await browser.send(form, ["code": "wrong"]).text.contains("This code is wrong"))
            let forged = String(form.fields["ticket"]?.prefix(32) ?? "") + String(repeating: "A", count: 32)
            try await expectEqual(browser.send(form, ["code": site.server.code(secret), "ticket": forged]).status, 401)
            // A copy of the data holds the password hash, but not the key.
            let accounts = site.server.users.accounts
            let stolen = try await accounts.loginCandidate(try require(UserID(id)))
            let copied = accounts.loginTicket(stolen, key: Array(stolen.passwordHash.utf8))
            try await expectEqual(browser.send(form, ["code": site.server.code(secret), "ticket": copied]).status, 401)
            try await expectEqual(browser.send(form, ["code": site.server.code(secret)]).address, "/me")
            try await site.advance(seconds: 601)
            browser.session = nil
            expect(try await browser.send(form, ["code": site.server.code(secret)]).text.contains("That took too long"))
        }
    }
}
