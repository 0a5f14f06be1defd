import TestAssertions
import Testing

@testable import APITestSupport

@Suite struct EndedSessionFormTests {
    @Test(arguments: [false, true])
    func aLetterOutlivesItsSession(hasSecondFactor: Bool) async throws {
        try await StaffScene.run { scene in
            let olga = try await scene.client.user("olga")
            let charity = try await scene.must(#"POST /organizations {"name": "Water"}"#, as: olga)
            try await scene.must("POST /organizations/\(charity)/approve")
            if hasSecondFactor { try await scene.enroll(olga) }
            let browser = try await scene.signIn(olga).browser
            let path = "/organizations/\(charity)/messages"
            let letter = try await browser.open(path).form()
            try await scene.site.advance(seconds: 86_401)

            let text = "Dear friends,\n\n100% of <Wells> & more"
            var page = try await browser.send(letter, ["subject": "Thanks", "text": text])
            expectEqual(page.status, 401)
            expectContains(page.text, "Your session has ended")
            for password in ["wrong", olga.password] {
                page = try await browser.send(page.form("/sign-in"), ["username": "olga", "password": password])
            }
            if let code = scene.code(of: olga) {
                page = try await browser.send(page.form("/sign-in/code"), ["code": code])
            }
            expectContains(page.html, #"class="account" href="/me""#)
            let repeated = try page.form(path)
            expectEqual(repeated.fields["text"], text)
            expectEqual(repeated.fields["attempt"], letter.fields["attempt"])
            let sent = try await browser.send(repeated)
            expectComparison(sent.status, !=, 403)
            expectPrefix(sent.address, path)
            expectContains(sent.html, "Thanks")
        }
    }

    @Test(arguments: ["password", "current", "new"])
    func aPasswordIsNotCarried(field: String) async throws {
        try await StaffScene.run { scene in
            let ada = try await scene.client.user("ada")
            let browser = try await scene.signIn(ada).browser
            let form = try await browser.open("/me/data/delete").form()
            browser.session = nil
            let page = try await browser.send(form, [field: "swordfish", "note": "tuna"])
            expectContains(page.html, "tuna")
            expectNotContains(page.html, "swordfish")
            let offer = try await browser.send(page.form("/sign-in"), ["username": "ada", "password": ada.password])
            let shown = try await browser.send(offer.form("/me/data/delete"))
            expectContains(shown.text, "Please check the form and send it again")
        }
    }
}
