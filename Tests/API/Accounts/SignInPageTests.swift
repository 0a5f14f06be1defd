import Domain
import HTTPTypes
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APIPageFramework
@testable import APITestSupport

@Suite struct SignInPageTests {
    @Test func aUserSignsUpOutAndInAgain() async throws {
        let server = try await TestServer()
        try await server.browse { browser async throws in
            try await browser.signUp("ada", name: "Ada")
            let known = try await browser.open("/sign-in?next=%2Fnowhere")
            expectEqual(known.address, "/nowhere")
            expectContains(known.text, "Ada")
            let out = try await browser.send(known.form("/sign-out"))
            expectNil(browser.session)
            expectContains(out.text, "Sign in")
            let gate = try await browser.open("/sign-in?next=%2Fnowhere%3Fa%3D1")
            let back = try await browser.send(gate.form(), ["username": "ADA", "password": "password of ada"])
            expectEqual(back.address, "/nowhere?a=1")
            expectContains(back.text, "Ada")
        }
    }

    @Test func aWrongPasswordShowsAnErrorAndKeepsTheName() async throws {
        let server = try await TestServer()
        try await server.browse { browser async throws in
            let gate = try await browser.open("/sign-in")
            let refused = try await browser.send(gate.form(), ["username": "nobody", "password": "a wrong one"])
            expectEqual(refused.status, 401)
            expectContains(refused.text, "Username and password do not match")
            try expectEqual(refused.form().fields["username"], "nobody")
            expectNotContains(refused.html, "a wrong one")
        }
    }

    @Test func validationErrorsAppearBesideTheirFields() async throws {
        let server = try await TestServer()
        try await server.browse { browser async throws in
            try await browser.signUp("ada")
            browser.session = nil
            let page = try await browser.open("/sign-up")
            let fields = ["name": " Eva ", "email": "eva@", "username": "eva", "password": "short"]
            let refused = try await browser.send(page.form(), fields)
            expectEqual(refused.status, 422)
            expectContains(refused.text, "Two things to change")
            expectContains(refused.text, "Must be an email address.")
            expectContains(refused.html, #"id="password-error""#)
            try expectEqual(refused.form().fields["email"], "eva@")
            expectNotContains(refused.html, "short")
            let better = ["email": "eva@example.org", "username": "Ada", "password": "long enough"]
            let taken = try await browser.send(refused.form(), better)
            expectEqual(taken.status, 409)
            expectContains(taken.text, "“Ada” is already taken")
            let done = try await browser.send(taken.form(), ["username": "eva", "password": "long enough"])
            expectContains(done.text, "Eva")
        }
    }

    @Test func aDoubleClickSignsUpOnce() async throws {
        let server = try await TestServer()
        try await server.browse { browser async throws in
            let form = try await browser.open("/sign-up").form()
            let fields = ["name": "Ada", "email": "a@example.org", "username": "ada", "password": "correct horse"]
            try await expectEqual(browser.send(form, fields).address, "/")
            browser.session = nil
            try await expectEqual(browser.send(form, fields).address, "/")
            expect(browser.session != nil)
        }
    }

    @Test(
        arguments: [
            [.fetchSite: "cross-site"], [.fetchSite: "same-site"], [.origin: "https://elsewhere.example"],
            [.origin: "null"],
        ] as [HTTPFields]
    )
    func crossSiteFormsAreRejected(headers: HTTPFields) async throws {
        let server = try await TestServer()
        try await server.browse { browser async throws in
            try await browser.signUp("ada")
            let before = server.backend.contents
            let form = try await browser.open("/nowhere").form("/sign-out")
            let refused = try await browser.send(form, headers: headers)
            expectEqual(refused.status, 403)
            expect(refused.text.contains("came from another site") || refused.text.contains("Please fill it in again"))
            expect(browser.session != nil)
            expectEqual(server.backend.contents, before)
        }
    }

    @Test func aFormOfAnotherSessionNeedsConfirmation() async throws {
        let server = try await TestServer(hasMail: true)
        try await server.browse { browser async throws in
            let form = try await browser.open("/forgot-password").form()
            try await browser.signUp("ada")
            let again = try await browser.send(form, ["username": "ada"])
            expectEqual(again.status, 403)
            expectContains(again.text, "Please check the form and send it again")
            expect(try await browser.send(again.form()).text.contains("Check your email"))
        }
    }

    @Test func redirectTargetsMustBeLocal() {
        for place in ["//evil.example", "https://evil.example", "/\\evil.example", "evil", "/a b", "/ä", "", "\n/"] {
            expectEqual(URLText.local(place), "/", "\(place)")
        }
        expectEqual(URLText.local("/me?a=%2F"), "/me?a=%2F")
    }

    // MARK: Sessions

    /// Several windows send the same cookie after its token has expired, and any response may be lost.
    @Test func aSessionOutlivesItsTokensInAllWindows() async throws {
        let server = try await TestServer()
        try await server.browse { browser async throws in
            try await browser.signUp("ada")
            let old = browser.session
            for _ in 0..<3 {
                server.advance(seconds: 3_600)
                try await server.readRevocations()
                browser.session = old
                expect(try await browser.open("/nowhere").text.contains("Ada"))
                expectComparison(browser.session, !=, old)
            }
        }
    }

    @Test func aRevokedSessionSignsTheBrowserOut() async throws {
        let server = try await TestServer()
        try await server.browse { browser async throws in
            try await browser.signUp("ada")
            let name = try require(Username("ada"))
            let user = try require(try await server.users.accounts.user(named: name)).record.id
            for session in try await server.users.accounts.sessions(of: user) {
                server.users.revocations.note(try await server.users.accounts.endSession(session.id, of: user))
            }
            expect(!(try await browser.open("/nowhere").text.contains("Ada")))
            expectNil(browser.session)
        }
    }

    @Test func operatorsSignInWithoutASession() async throws {
        let server = try await TestServer()
        try await server.browse { browser async throws in
            let gate = try await browser.open("/sign-in")
            let page = try await browser.send(gate.form(), ["username": "admin", "password": "secret"])
            expectContains(page.text, "admin")
            expectContains(page.text, "Console")
            server.advance(seconds: 500)
            expect(try await browser.open("/nowhere").text.contains("admin"))
            server.advance(seconds: 500)
            expect(try await browser.open("/nowhere").text.contains("admin"))
            server.advance(seconds: 700)
            expect(!(try await browser.open("/nowhere").text.contains("admin")))
        }
    }
}
