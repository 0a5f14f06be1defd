import Domain
import HTTPTypes
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APITestSupport
@testable import DomainAccounts

private let me = "/v1/users/me"
private let day: Int64 = 86_400

extension TestServer.Client {
    fileprivate func isConfirmed(_ user: TestUser) async throws -> Bool {
        try await send(.get, me, as: user).json["emailConfirmed"].isJSONTrue
    }

    @discardableResult
    fileprivate func confirm(_ token: String, as user: TestUser) async throws -> APIResponse {
        try await post(me + "/email/confirm", strings: ["token": token], as: user)
    }

    fileprivate func changeAddress(to address: String, as user: TestUser) async throws {
        try await expectEqual(patchCurrent(me, #"{"email": "\#(address)"}"#, as: user).status, 200)
    }

    fileprivate func askForReset(_ member: String, _ value: String) async throws {
        try await expectEqual(post("/v1/password-resets", strings: [member: value]).status, 202)
    }

    fileprivate func completeReset(_ token: String) async throws -> Int {
        try await post("/v1/password-resets/complete", strings: ["token": token, "password": "a new one, too"]).status
    }

    fileprivate func undo(_ token: String) async throws -> Int {
        try await post("/v1/email-changes/undo", strings: ["token": token]).status
    }
}

@Suite struct AddressConfirmationTests {
    @Test func aLinkNeedsTheSessionOrThePasswordOfItsAccount() async throws {
        let site = try await MailScene()
        try await site.test { client async throws in
            let ada = try await client.user("ada")
            let bob = try await client.user("bob")
            try await expectEqual(site.mails(to: "ada@example.org").count, 1)
            let token = try await site.token("welcome", to: "ada@example.org")
            expect(try await !client.send(.get, "/v1/notifications", as: ada).text.contains(token))
            try await expectEqual(client.confirm(token, as: bob).code, "link-expired")
            let wrong = try await client.post(
                "/v1/email-confirmations",
                strings: ["token": token, "password": bob.password]
            )
            expectEqual(wrong.code, "wrong-password")
            expect(try await !client.isConfirmed(ada))
            let right = try await client.post(
                "/v1/email-confirmations",
                strings: ["token": token, "password": ada.password]
            )
            expectEqual(right.status, 204)
            expect(try await client.isConfirmed(ada))
            try await expectEqual(client.confirm(token, as: ada).status, 204)
        }
    }

    @Test func aLinkIsBoundToItsAddressAndExpires() async throws {
        let site = try await MailScene()
        try await site.test { client async throws in
            let ada = try await client.user("ada")
            let first = try await site.token("welcome", to: "ada@example.org")
            try await client.confirm(first, as: ada)
            try await client.changeAddress(to: "ADA@Example.org", as: ada)
            expect(try await client.isConfirmed(ada))
            try await client.changeAddress(to: "king@example.org", as: ada)
            expect(try await !client.isConfirmed(ada))
            try await expectEqual(client.confirm(first, as: ada).status, 410)
            let second = try await site.token("confirm-email", to: "king@example.org")
            try await expectEqual(client.undo(second), 410)
            try await site.advance(seconds: 7 * day + 1)
            let later = try await client.again("ada", id: ada.id)
            try await expectEqual(client.confirm(second, as: later).status, 410)
            for expected in [202, 202, 202, 202, 202, 429] {
                try await expectEqual(client.send(.post, me + "/email/confirmation", as: later).status, expected)
            }
            try await client.confirm(site.token("confirm-email", to: "king@example.org"), as: later)
            expect(try await client.isConfirmed(later))
        }
    }

    @Test func anAddressIsConfirmedForOneAccountAndSignsInOnlyThere() async throws {
        let site = try await MailScene()
        try await site.test { client async throws in
            func login(_ member: String, _ user: TestUser) async throws -> Int {
                try await client.post(
                    "/v1/sessions",
                    strings: [member: " Home@Example.ORG ", "password": user.password]
                ).status
            }
            let ada = try await client.signedUp("ada", email: "home@example.org")
            try await expectEqual(login("email", ada), 401)
            try await client.confirm(site.token("welcome", to: "home@example.org"), as: ada)
            try await expectEqual(login("email", ada), 201)
            try await expectEqual(login("username", ada), 401)
            let bob = try await client.signedUp("bob", email: "HOME@example.org")
            try await client.confirm(site.token("welcome", to: "HOME@example.org"), as: bob)
            expect(try await !client.isConfirmed(ada))
            try await expectEqual([login("email", ada), login("email", bob)], [401, 201])
            let both = ["username": "bob", "email": "home@example.org", "password": bob.password]
            try await expectEqual(client.post("/v1/sessions", strings: both).status, 422)
        }
    }

    @Test func addressesThatOnlyLookAlikeAreDifferent() {
        expectComparison(FoldedAddress("mi\u{212A}e@example.org"), !=, FoldedAddress("mike@example.org"))
        expectEqual(FoldedAddress("A@BU\u{308}CHER.example"), FoldedAddress("a@bücher.example"))
        expectEqual(FoldedAddress("Ada+1@example.org").mailbox, "ada@example.org")
    }
}

@Suite struct UnconfirmedLimitTests {
    /// Creates an event with free tickets, and returns its id and the body of a reservation.
    private static func freeEvent(_ client: TestServer.Client) async throws -> (id: String, reservation: String) {
        let owner = try await client.user("olga")
        let event = try await client.send(
            .post,
            "/v1/events",
            as: owner,
            body: #"{"name": "Buy now", "currency": "USD"}"#
        )
        let id = try require(event.json["id"].string)
        let type = try await client.send(
            .post,
            "/v1/events/\(id)/ticket-types",
            as: owner,
            body: #"{"name": "A", "price": 0, "maxPerUser": 100}"#
        )
        let typeID = try require(type.json["id"].string)
        return (id, #"{"eventId": "\#(id)", "items": [{"ticketTypeId": "\#(typeID)", "quantity": 1}]}"#)
    }

    private static func send(
        _ uri: String,
        _ body: String,
        keys: Range<Int>,
        _ user: TestUser,
        _ client: TestServer.Client
    ) async throws {
        for key in keys {
            let answer = try await client.send(
                .post,
                uri,
                [.authorization: user.authorization, .idempotencyKey: "\(key)"],
                body: body
            )
            expectEqual(answer.status, 201, "\(answer.text)")
        }
    }

    @Test func sixtyFreeReservationsSendAStrangerTenMessages() async throws {
        let site = try await MailScene()
        try await site.test { client async throws in
            let event = try await Self.freeEvent(client)
            let mallory = try await client.signedUp("mallory", email: "stranger@example.org")
            let settings = #"{"phone": "+49 30 901820", "topics": {"receipts": ["inbox", "email", "sms"]}}"#
            try await client.patchCurrent(me + "/notification-settings", settings, as: mallory)
            try await expectEqual(site.textMessages().count, 1)
            try await Self.send("/v1/reservations", event.reservation, keys: 0..<60, mallory, client)
            try await expectEqual(site.mails(to: "stranger@example.org").count, 10)
            try await expectEqual(site.textMessages().count, 1 + 10)
            try await expectEqual(
                client.send(.get, "/v1/notifications?kind=tickets", as: mallory).json["items"].array?.count,
                60
            )

            // Another account, even with a tag, shares the limit. It gets its link, without the sender's words.
            _ = try await client.signedUp("trudy", email: "stranger+2@example.org")
            let second = try await site.mails(to: "stranger+2@example.org")
            try requireComparison(second.map(\.kind), ==, ["confirm-email"])
            expectNotContains(second[0].text, "Buy now")

            let topUp = #"{"amount": 10, "currency": "USD", "source": "tok_ok"}"#
            try await Self.send("/v1/wallet/top-ups", topUp, keys: 0..<1, mallory, client)
            let gift =
                #"{"allocations": [{"eventId": "\#(event.id)", "amount": 1}], "currency": "USD", "source": {"type": "wallet"}}"#
            try await Self.send("/v1/donations", gift, keys: 0..<1, mallory, client)
            try await client.askForReset("username", "mallory")
            let exempt = try await site.mails(to: "stranger@example.org").dropFirst(10).compactMap(\.kind)
            expectEqual(exempt.sorted(), ["donation-receipt", "password-reset"])

            try await site.advance(seconds: day)
            let later = try await client.again("mallory", id: mallory.id)
            try await Self.send("/v1/reservations", event.reservation, keys: 60..<61, later, client)
            try await expectEqual(site.mails(to: "stranger@example.org").count, 13)
        }
    }

    @Test func confirmedAddressesAndUsersOfEarlierReleasesHaveNoLimit() async throws {
        var policy = SecurityPolicy()
        policy.unconfirmedPerDay = 2
        let site = try await MailScene(policy)
        try await site.test { client async throws in
            let old = try await client.user("old")
            // An address that was stored below feature level 3 has no status.
            _ = try await site.server.platform.services.database.transact { txn in
                let stored = try await Accounts.user(require(UserID(old.id)), txn)
                var user = stored
                user.emailStatus = nil
                try await txn.save(user, replacing: stored)
            }
            try await expectEqual(site.token("welcome", to: "old@example.org"), "")
            let event = try await Self.freeEvent(client)
            let ada = try await client.user("ada")
            try await client.confirm(site.token("welcome", to: "ada@example.org"), as: ada)
            for user in [old, ada] {
                try await Self.send("/v1/reservations", event.reservation, keys: 0..<4, user, client)
                try await expectEqual(site.mails(to: "\(user.username)@example.org", "tickets").count, 4)
            }
            expect(try await !client.isConfirmed(old))

            // The exemption does not follow them to a new address.
            try await client.changeAddress(to: "stranger@example.org", as: old)
            try await Self.send("/v1/reservations", event.reservation, keys: 4..<8, old, client)
            try await expectEqual(site.mails(to: "stranger@example.org", "tickets").count, 2)
        }
    }

    @Test func aNumberIsConfirmedByItsNewestCodeForOneAccount() async throws {
        let site = try await MailScene()
        try await site.test { client async throws in
            let settings = me + "/notification-settings"
            func newestCode() async throws -> String { String(try await site.textMessages().last?.prefix(6) ?? "") }
            func confirm(_ code: String, _ user: TestUser) async throws -> Int {
                try await client.post(me + "/phone/confirm", strings: ["code": code], as: user).status
            }
            func isConfirmed(_ user: TestUser) async throws -> Bool {
                try await client.send(.get, settings, as: user).json["phoneConfirmed"].isJSONTrue
            }
            let ada = try await client.user("ada")
            let bob = try await client.user("bob")
            try await expectEqual(client.send(.post, me + "/phone/confirmation", as: ada).code, "no-phone")
            try await client.patchCurrent(settings, #"{"phone": "+49 30 901820"}"#, as: ada)
            let first = try await newestCode()
            expect(try await !client.send(.get, "/v1/notifications", as: ada).text.contains("confirm-phone"))
            for _ in 0..<5 { try await expectEqual(confirm("wrong", ada), 422) }
            try await expectEqual(confirm(first, ada), 422)
            try await expectEqual(client.send(.post, me + "/phone/confirmation", as: ada).status, 202)
            try await expectEqual(confirm(newestCode(), ada), 204)
            expect(try await isConfirmed(ada))

            try await client.patchCurrent(settings, #"{"phone": "004930901820"}"#, as: bob)
            try await expectEqual(confirm(newestCode(), bob), 204)
            try await expectEqual([isConfirmed(ada), isConfirmed(bob)], [false, true])
            let changed = try await client.patchCurrent(settings, #"{"phone": "+49 30 111111"}"#, as: bob)
            expect(!changed.json["phoneConfirmed"].isJSONTrue)
        }
    }
}

@Suite struct AddressChangeTests {
    @Test func aTokenAloneDoesNotTakeTheAccount() async throws {
        let site = try await MailScene()
        try await site.test { client async throws in
            let ada = try await client.user("ada")
            try await client.confirm(site.token("welcome", to: "ada@example.org"), as: ada)
            try await client.askForReset("username", "ada")
            let earlier = try await site.token("password-reset", to: "ada@example.org")

            try await client.changeAddress(to: "thief@example.org", as: ada)
            try await expectEqual(client.completeReset(earlier), 410)
            let owners = try await site.token("email-changed", to: "ada@example.org")
            try await client.confirm(site.token("confirm-email", to: "thief@example.org"), as: ada)
            try await client.changeAddress(to: "fence@example.org", as: ada)
            let thiefs = try await site.token("email-changed", to: "thief@example.org")
            for number in 0..<25 { try await client.changeAddress(to: "thief\(number)@example.org", as: ada) }
            try await client.askForReset("username", "ada")
            for address in ["thief", "thief24"].map({ $0 + "@example.org" }) {
                try await client.askForReset("email", address)
                expect(try await site.mails(to: address, "password-reset").isEmpty)
            }
            try await expectEqual(site.mails(to: "ada@example.org", "password-reset").count, 2)

            try await expectEqual(client.undo(owners), 204)
            try await expectEqual(client.send(.get, me, as: ada).status, 401)
            try await expectEqual(client.refresh(ada.refreshToken).status, 401)
            try await expectEqual([client.undo(thiefs), client.undo(owners)], [410, 410])
            let profile = try await client.send(.get, me, as: client.again("ada", id: ada.id)).json
            expectEqual(profile["email"].string, "ada@example.org")
            expect(profile["emailConfirmed"].isJSONTrue)
        }
    }

    @Test func theOldAddressProtectsTheAccountForSevenDaysAndIsThenDeleted() async throws {
        let site = try await MailScene()
        try await site.test { client async throws in
            try await client.changeAddress(to: "king@example.org", as: client.user("ada"))
            let undo = try await site.token("email-changed", to: "ada@example.org")
            try await site.advance(seconds: 7 * day - 60)
            try await client.askForReset("email", "ada@example.org")
            try await expectEqual(site.mails(to: "ada@example.org", "password-reset").count, 1)
            try await site.advance(seconds: 61)
            try await expectEqual(client.undo(undo), 410)
            try await client.askForReset("email", "ada@example.org")
            try await client.askForReset("username", "ada")
            try await expectEqual(site.mails(to: "ada@example.org", "password-reset").count, 1)
            try await expectEqual(site.mails(to: "king@example.org", "password-reset").count, 1)
            expect(!site.server.backend.contents.contains { String(decoding: $0.key, as: UTF8.self).contains("ada@") })
        }
    }

    @Test(arguments: [true, false]) func aResetUndoesAThiefsChanges(withPassword: Bool) async throws {
        let site = try await MailScene()
        try await site.test { client async throws in
            let ada = try await client.user("ada")
            try await client.confirm(site.token("welcome", to: "ada@example.org"), as: ada)
            let password = withPassword ? #", "currentPassword": "password of ada""# : ""
            for name in ["thief", withPassword ? "ada" : "fence"] {
                let body = #"{"email": "\#(name)@example.org"\#(password)}"#
                try await expectEqual(client.patchCurrent(me, body, as: ada).status, 200)
            }
            let thiefs = try await site.token("email-changed", to: "thief@example.org")
            try await client.askForReset("username", "ada")
            try await expectEqual(client.completeReset(site.token("password-reset", to: "ada@example.org")), 204)
            try await expectEqual(client.undo(thiefs), 410)
            let profile = try await client.send(.get, "/v1/users/\(ada.id)").json
            expectEqual(profile["email"].string, "ada@example.org")
            expect(profile["emailConfirmed"].isJSONTrue)
        }
    }

    @Test func aThiefsResetLeavesTheOwnersUndoLink() async throws {
        let site = try await MailScene()
        try await site.test { client async throws in
            let body = #"{"email": "thief@example.org", "currentPassword": "password of ada"}"#
            try await expectEqual(client.patchCurrent(me, body, as: client.user("ada")).status, 200)
            try await client.askForReset("username", "ada")
            try await expectEqual(client.completeReset(site.token("password-reset", to: "thief@example.org")), 204)
            try await expectEqual(client.undo(site.token("email-changed", to: "ada@example.org")), 204)
        }
    }

    @Test func withThePasswordResetsMoveAtOnce() async throws {
        let site = try await MailScene()
        try await site.test { client async throws in
            let ada = try await client.user("ada")
            let wrong = try await client.patchCurrent(
                me,
                #"{"email": "king@example.org", "currentPassword": "no"}"#,
                as: ada
            )
            expectEqual(wrong.code, "wrong-password")
            let body = #"{"email": "king@example.org", "currentPassword": "password of ada"}"#
            try await expectEqual(client.patchCurrent(me, body, as: ada).status, 200)
            try await client.askForReset("username", "ada")
            let reset = try await site.token("password-reset", to: "king@example.org")
            try await expectEqual(client.undo(site.token("email-changed", to: "ada@example.org")), 204)
            try await expectEqual(client.completeReset(reset), 410)
        }
    }

    @Test func theOwnerIsNotifiedBeyondTheLimitButAStrangerIsNotFlooded() async throws {
        var policy = SecurityPolicy()
        policy.unconfirmedPerDay = 1
        let site = try await MailScene(policy)
        try await site.test { client async throws in
            let ada = try await client.user("ada")
            try await expectEqual(site.mails(to: "ada@example.org").count, 1)
            for _ in 0..<8 {
                try await client.changeAddress(to: "stranger@example.org", as: ada)
                try await client.changeAddress(to: "other@example.org", as: ada)
            }
            try await expectEqual(site.mails(to: "ada@example.org", "email-changed").count, 1)
            try await expectEqual(site.mails(to: "stranger@example.org", "email-changed").count, 1)
            try await expectComparison(site.mails(to: "stranger@example.org", "confirm-email").count, <=, 5)
        }
    }

    @Test(arguments: [true, false]) func aThiefGetsNoUndoLinkWhenTheOwnerRepairsIt(withPassword: Bool) async throws {
        let site = try await MailScene()
        try await site.test { client async throws in
            let id = try await client.user("ada").id
            try await client.changeAddress(to: "thief@example.org", as: client.again("ada", id: id))
            try await site.advance(seconds: day)
            let password = withPassword ? #", "currentPassword": "password of ada""# : ""
            let body = #"{"email": "ada@example.org"\#(password)}"#
            try await expectEqual(client.patchCurrent(me, body, as: client.again("ada", id: id)).status, 200)
            expect(try await site.mails(to: "thief@example.org", "email-changed").isEmpty)
            try await site.advance(seconds: 6 * day + 60)
            try await client.askForReset("username", "ada")
            expect(try await site.mails(to: "thief@example.org", "password-reset").isEmpty)
            try await expectEqual(site.mails(to: "ada@example.org", "password-reset").count, 1)
        }
    }

    @Test func undoingAndRepeatingAChangeDoesNotFloodAStranger() async throws {
        var policy = SecurityPolicy()
        policy.unconfirmedPerDay = 1
        let site = try await MailScene(policy)
        try await site.test { client async throws in
            let id = try await client.user("ada").id
            try await client.confirm(site.token("welcome", to: "ada@example.org"), as: client.again("ada", id: id))
            for _ in 0..<5 {
                let ada = try await client.again("ada", id: id)
                let body = #"{"email": "stranger@example.org", "currentPassword": "password of ada"}"#
                try await expectEqual(client.patchCurrent(me, body, as: ada).status, 200)
                try await client.changeAddress(to: "other@example.org", as: ada)
                try await expectEqual(client.undo(site.token("email-changed", to: "ada@example.org")), 204)
            }
            try await expectEqual(site.mails(to: "stranger@example.org", "email-changed").count, 2)
        }
    }

    @Test func anErasureLeavesNoAddressOrNumberInAKeyOrValue() async throws {
        let site = try await MailScene()
        try await site.test { client async throws in
            let ada = try await client.signedUp("ada", email: "first@erased.example")
            try await client.changeAddress(to: "second@erased.example", as: ada)
            try await client.confirm(site.token("confirm-email", to: "second@erased.example"), as: ada)
            try await client.patchCurrent(me + "/notification-settings", #"{"phone": "+49 30 901820"}"#, as: ada)
            let code = String(try await site.textMessages().last?.prefix(6) ?? "")
            try await expectEqual(client.post(me + "/phone/confirm", strings: ["code": code], as: ada).status, 204)
            let undo = try await site.token("email-changed", to: "first@erased.example")
            let export = try await client.send(.get, me + "/export", as: ada)
            expectContains(export.text, "formerAddresses")
            expectContains(export.text, "first@erased.example")
            expectNotContains(export.text, undo)

            try await expectComparison(
                client.send(.delete, me, as: ada, body: #"{"password": "password of ada"}"#).status,
                <,
                300
            )
            try await site.advance(seconds: 1)
            try await expectEqual(client.undo(undo), 410)
            for item in site.server.backend.contents {
                var text = String(decoding: item.key, as: UTF8.self)
                if case .bytes(let bytes) = item.entry.content { text += String(decoding: bytes, as: UTF8.self) }
                expectNotContains(text, "erased.example", "table \(item.key[3])")
                expectNotContains(text, "4930901820", "table \(item.key[3])")
            }
        }
    }

    @Test func aBounceFromTheOldAddressDoesNotMarkTheNewOne() async throws {
        let site = try await MailScene()
        try await site.test { client async throws in
            let ada = try await client.user("ada")
            _ = try await site.mails(to: "ada@example.org")
            await site.rejectMail(to: "ada@example.org")
            try await client.changeAddress(to: "king@example.org", as: ada)
            try await expectEqual(site.mails(to: "king@example.org").count, 1)
            let settings = try await client.send(.get, me + "/notification-settings", as: ada)
            expectEqual(settings.json["emailStatus"].string, "active")
        }
    }

    @Test func aResetByAddressFindsEveryAccountAlsoOfEarlierReleases() async throws {
        let site = try await MailScene()
        try await site.test { client async throws in
            try await site.server.migrate("agent-and-donor-of-level-1")
            _ = try await client.signedUp("new", email: "ada@example.org")
            try await client.askForReset("email", "nobody@example.org")
            try await client.askForReset("email", "Ada@example.org")
            let mails = try await site.mails(to: "ada@example.org", "password-reset")
            expectEqual(mails.count, 2)
            for mail in mails { try await expectEqual(client.completeReset(mail.token), 204) }
            try await expectEqual(
                [client.login("ada", "a new one, too").status, client.login("new", "a new one, too").status],
                [201, 201]
            )
        }
    }
}
