import Domain
import HTTPTypes
import Hummingbird
import HummingbirdTesting
import ModelStore
import NIOCore
import PaymentSandbox
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APITestSupport

/// Checks the access of guest tokens and links to every route and page.
@Suite struct GuestIsolationTests {
    /// Only the owner's records contain these.
    private static let secrets = ["Vera Verity", "For my aunt"]

    /// The ways to hold a token for the owner's address without being shown the owner's history.
    enum Intruder: CaseIterable {
        /// Typed the address.
        case stranger
        /// Was forwarded the mail about another gift.
        case link

        func token(_ scene: GuestScene) async throws -> String {
            let token = try await scene.visit("Mallory")
            let own = try await scene.make("/v1/donations", scene.gift(500), token)
            return self == .stranger ? token : try await scene.token(of: scene.link(to: own))
        }
    }

    private static func uri(_ pattern: String, _ ids: [String: String]) -> String {
        let parts = pattern.split(separator: "/").map { part in
            part.hasPrefix("{") || part == "**" ? ids[String(part.dropFirst().dropLast())] ?? "5" : String(part)
        }
        return "/" + parts.joined(separator: "/")
    }

    @Test(arguments: Intruder.allCases)
    func noRouteShowsOrChangesAnythingElseOfTheAddress(intruder: Intruder) async throws {
        try await GuestScene.run { scene in
            let ids = try await scene.history(scene.visit())
            let token = try await intruder.token(scene)
            try await scene.runJobs()
            var client = scene.client
            client.contract = nil
            let before = scene.server.backend.contents
            var refused = 0
            for (method, pattern) in scene.server.service.routes {
                let name = "\(method.rawValue) \(pattern)"
                let row = name.replacing("{", with: ":").replacing("}", with: "")
                // The other methods of a resource give 405.
                guard let access = RouteAccess.table[row] else { continue }
                func send(_ authorization: String, _ ids: [String: String]) async throws -> APIResponse {
                    let headers: HTTPFields = [.authorization: authorization, .idempotencyKey: "k", .ifMatch: "\"1\""]
                    return try await client.send(method, Self.uri(pattern, ids), headers, body: "{}")
                }
                switch access {
                case .everybody: continue
                case .optionalToken:
                    try await expectEqual(send("Bearer \(token)", ids).status, send("", ids).status, "\(name)")
                case .users, .admins:
                    let answer = try await send("Bearer \(token)", ids)
                    let expected: Set<Int> =
                        switch GuestAccessTests.routes[name] {
                        case nil, .address, .filtered: [403]
                        case .visit: intruder == .stranger ? [422] : [403]
                        case .object, .outcome: [404]
                        }
                    expectContains(expected, answer.status, "\(name): \(answer.text)")
                    // An object that does not exist looks the same.
                    try await expectEqual(send("Bearer \(token)", [:]).code, answer.code, "\(name)")
                    refused += 1
                }
            }
            expectComparison(refused, >, 200)
            expectEqual(scene.server.backend.contents, before)
        }
    }

    /// A gift's transfer lies in its donor's partition, and guest ids are random.
    @Test func aGuestReadsTheirTransactionInAnyPartition() async throws {
        try await GuestScene.run { scene in
            for number in 1...12 {
                let token = try await scene.visit("Vera", "vera\(number)@example.org")
                let id = try await scene.make("/v1/donations", scene.gift(), token)
                let transaction = try await scene.donation(id).legs[0].transfer
                try await expectEqual(scene.send(.get, "/v1/transactions/\(transaction)", token).status, 200)
            }
        }
    }

    @Test func theTokenThatMadeThemReadsThemAll() async throws {
        try await GuestScene.run { scene in
            let token = try await scene.visit()
            let ids = try await scene.history(token)
            // Only a sale with billing details has an invoice.
            _ = try await scene.send(.put, Self.uri("/v1/reservations/{reservation}/billing", ids), token, "{}")
            for (name, access) in GuestAccessTests.routes where name.hasPrefix("GET ") {
                guard case .object = access else { continue }
                let answer = try await scene.send(.get, Self.uri(String(name.dropFirst(4)), ids), token)
                expectEqual(answer.status, 200, "\(name): \(answer.text)")
            }
        }
    }

    @Test(arguments: Intruder.allCases)
    func everyPageTreatsAnIntruderLikeAnAnonymousVisitor(intruder: Intruder) async throws {
        try await GuestScene.run { scene in
            let owner = try await scene.visit()
            let ids = try await scene.history(owner)
            let token = try await intruder.token(scene)
            try await scene.runJobs()
            func request(_ method: HTTPRequest.Method, _ uri: String, _ token: String?) async throws -> APIResponse {
                var headers: HTTPFields = [.accept: "text/html", .contentType: "application/x-www-form-urlencoded"]
                headers[.cookie] = token.map { "gala-guest=\($0)" }
                let body = ByteBuffer(string: method == .post ? "gift=\(ids["gift"] ?? "")&version=1&step=pause" : "")
                let response = try await scene.client.client.executeRequest(
                    uri: uri,
                    method: method,
                    headers: headers,
                    body: body
                )
                return APIResponse(response: response)
            }
            let before = scene.server.backend.contents
            let pages = scene.server.service.pages.filter { $0.method == .get || $0.method == .post }
            expectComparison(pages.count, >, 200)
            for (method, pattern) in pages {
                let uri = Self.uri(pattern, ids)
                let answer = try await request(method, uri, token)
                for secret in Self.secrets { expectNotContains(answer.text, secret, "\(method) \(uri)") }
                switch GuestAccessTests.pages[pattern] {
                case .filtered:
                    expectNotContains(answer.text, "/me/recurring/\(ids["gift"] ?? "")/", "\(method) \(uri)")
                    let hasPage = try await request(.get, uri, nil).status != 405
                    expectEqual(answer.status, method == .post ? 404 : hasPage ? 200 : 405, "\(method) \(uri)")
                case .visit: break
                case nil, .object, .address, .outcome:
                    try await expectEqual(request(method, uri, nil).status, answer.status, "\(method) \(uri)")
                }
            }
            expectEqual(scene.server.backend.contents, before)
            // The same requests do show the owner's records to the owner.
            let receipt = try await request(.get, "/me/gifts/\(ids["donation"] ?? "")/receipt", owner)
            expectContains(receipt.text, Self.secrets[0])
            expect(
                try await request(.get, "/me/recurring", owner).text.contains("/me/recurring/\(ids["gift"] ?? "")/")
            )
        }
    }

    @Test func aKnownAddressGetsTheSameResponseAsANewOne() async throws {
        try await GuestScene.run { scene in
            _ = try await scene.history(scene.visit())
            // A donor's address, an account's, and an unused one.
            for address in [GuestScene.address, "olga@example.org", "nemo@example.org"] {
                let answer = try await scene.send(.post, "/v1/guests", "", #"{"name": "M", "email": "\#(address)"}"#)
                expectEqual(answer.status, 201)
                expectEqual(answer.json.object?.keys.sorted(), ["accessToken"])
                let token = try require(answer.json["accessToken"].string)
                let pass = try require(scene.server.tokens.guests.pass(in: token[...]))
                // A minted id would reveal the age of the guest user.
                expect(pass.user.isGuest)
                expectEqual(pass.mark.name, "M")
                expect(!pass.mark.isConfirmed)
                let asked = try await scene.send(.post, "/v1/guests/sign-in-links", "", #"{"email": "x\#(address)"}"#)
                expectEqual(asked.status, 202)
            }
        }
    }

    @Test func theIDDoesNotRevealAfterAWeekWhetherAnAddressHasDonated() async throws {
        try await GuestScene.run { scene in
            _ = try await scene.make("/v1/donations", scene.gift(), scene.visit())
            func ids() async throws -> [UserID?] {
                var ids: [UserID?] = []
                for address in [GuestScene.address, "nemo@example.org"] {
                    let token = try await scene.visit("Mallory", address)
                    ids.append(scene.server.tokens.guests.pass(in: token[...])?.user)
                }
                return ids
            }
            let first = try await ids()
            expectEqual(Set(first.compactMap { $0 }).count, 2)
            for _ in 0..<2 {
                scene.server.backend.advance(by: .seconds(8 * 86_400))
                try await scene.runJobs()
                let later = try await ids()
                expectEqual(later, first)
            }
        }
    }

    @Test func theOwnerConfirmsFreeTicketsByMailAfterAStrangerHasUsedUpTheDailyMails() async throws {
        try await GuestScene.run { scene in
            for _ in 0..<10 {
                _ = try await scene.make("/v1/reservations", scene.places(scene.free, 1), scene.visit("Mallory"))
            }
            expect(try await scene.links("/guest/sign-in").isEmpty)
            let free = try await scene.make("/v1/reservations", scene.places(scene.free, 3), scene.visit())
            let link = try require(try await scene.links("/guest/sign-in").last)
            let signedIn = try await scene.token(of: link)
            let issued = try await scene.send(.post, "/v1/reservations/\(free)/payment", signedIn, "{}")
            expectEqual(issued.json["tickets"].array?.count, 3, "\(issued.text)")
        }
    }

    @Test func aRejectedFormShowsNothingThatTheAddressHolds() async throws {
        try await GuestScene.run { scene in
            let held = try await scene.make("/v1/reservations", scene.places(scene.seat, 2), scene.visit())
            let browser = Browser(scene.client.client)
            let typed = ["name": "Mallory", "email": GuestScene.address, "places1": "1", "code": "WRONG"]
            let page = try await browser.send(browser.open("/events/\(scene.event)").form(), typed)
            expectEqual(page.status, 422)
            expectNotContains(page.html, held)
            expectNotContains(page.text, "held for you")
        }
    }

    @Test(arguments: ["guest", "attempt"])
    func oneHiddenFieldOfTheOwnersFormDoesNotGiveTheirVisit(field: String) async throws {
        try await GuestScene.run { scene in
            let owner = Browser(scene.client.client)
            let stranger = Browser(scene.client.client)
            var typed = ["name": "Vera Verity", "email": GuestScene.address, "amount": "40"]
            let form = try await owner.open("/causes/\(scene.event)").form()
            _ = try await owner.send(form, typed)
            let gift = try await scene.payByCard(owner).address
            typed[field] = form.fields[field]
            _ = try await stranger.send(stranger.open("/causes/\(scene.event)").form(), typed)
            try await expectEqual(stranger.open(gift).address, "/guest")
        }
    }

    @Test func aStrangerBlocksNothing() async throws {
        var policy = SecurityPolicy()
        policy.declinesPerUser = 2
        try await GuestScene.run(policy: policy) { scene in
            let stranger = try await scene.visit("Mallory")
            let declined = scene.gift(500, #"{"type": "card", "token": "tok_declined"}"#)
            let checkout = scene.gift(99_999_999, CheckoutScene.checkout)
            for _ in 0..<12 {
                try await expectEqual(scene.send(.post, "/v1/donations", stranger, checkout).status, 202)
            }
            var statuses: [Int] = []
            for key in ["first", "second", "third"] {
                statuses.append(try await scene.send(.post, "/v1/donations", stranger, declined, key: key).status)
            }
            expectEqual(statuses, [402, 402, 429])
            _ = try await scene.make("/v1/reservations", scene.places(scene.seat, 3), stranger)
            let more = try await scene.send(.post, "/v1/reservations", stranger, scene.places(scene.seat, 1))
            expectEqual(more.code, "limit-reached")
            let guess = String(scene.places(scene.free, 1).dropLast()) + #", "promoCode": "WRONG"}"#
            for _ in 0..<10 { _ = try await scene.send(.post, "/v1/reservations", stranger, guess) }
            try await expectEqual(scene.send(.post, "/v1/reservations", stranger, guess).status, 429)
            // More confirmation mails and sign-in links than an address gets.
            for _ in 0..<12 {
                _ = try await scene.make("/v1/reservations", scene.places(scene.free, 1), scene.visit("Mallory"))
                _ = try await scene.signInLink()
            }
            try await expectEqual(scene.links("/guest/sign-in").count, 3)
            try await expectEqual(scene.links("/guest/open", inMailsWith: "Confirm your tickets").count, 10)

            let owner = try await scene.visit()
            let given = try await scene.send(.post, "/v1/donations", owner, scene.gift(), key: "first")
            expectEqual(given.status, 201, "\(given.text)")
            expectNil(given.headers[.idempotentReplayed], "\(given.text)")
            _ = try await scene.link(to: try require(given.json["id"].string))
            _ = try await scene.make("/v1/reservations", scene.places(scene.seat, 3), owner)
            try await expectEqual(scene.send(.post, "/v1/reservations", owner, guess).status, 422)
            let free = try await scene.make("/v1/reservations", scene.places(scene.free, 3), owner)
            let signedIn = try await scene.token(of: scene.signInLink())
            let issued = try await scene.send(.post, "/v1/reservations/\(free)/payment", signedIn, "{}")
            expectEqual(issued.json["tickets"].array?.count, 3, "\(issued.text)")
        }
    }

    @Test func anOutcomeBelongsToItsVisit() async throws {
        try await GuestScene.run { scene in
            let owner = try await scene.visit()
            let stranger = try await scene.visit("Mallory")
            try await expectEqual(scene.send(.post, "/v1/donations", owner, scene.gift(), key: "k").status, 201)
            let pass = try require(scene.server.tokens.guests.pass(in: owner[...]))
            let key = RequestKey(caller: pass.user, route: "POST /v1/donations", key: "k", fingerprint: [])
            let path = OutcomeURL.path(key.scoped(to: pass.mark))
            try await expectEqual(scene.send(.get, path, owner).json["status"].string, "completed")
            try await expectEqual(scene.send(.get, path, stranger).status, 404)
        }
    }

    @Test func aChangedOrExpiredTokenOpensNothing() async throws {
        try await GuestScene.run { scene in
            let token = try await scene.visit()
            let path = "/v1/donations/\(try await scene.make("/v1/donations", scene.gift(), token))"
            let tokens = scene.server.tokens.guests
            let bytes = Array(token.utf8)
            // The last character of a part may have unused bits.
            for index in bytes.indices.dropLast() where bytes[index + 1] != UInt8(ascii: ".") {
                var changed = bytes
                changed[index] = bytes[index] == UInt8(ascii: "A") ? UInt8(ascii: "B") : UInt8(ascii: "A")
                expectNil(tokens.pass(in: String(decoding: changed, as: UTF8.self)[...]), "\(index)")
                expectNil(tokens.pass(in: token.prefix(index)))
            }
            // The direct handlers and an account's cookie know only access tokens.
            await expectNil(scene.server.tokens.caller(token))
            try await expectEqual(scene.send(.get, path, token).status, 200)
            scene.server.backend.advance(by: .seconds(86_401))
            try await expectEqual(scene.send(.get, path, token).status, 401)
        }
    }
}
