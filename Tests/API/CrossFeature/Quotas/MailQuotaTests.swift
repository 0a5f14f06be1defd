import Domain
import DomainHarness
import HTTPTypes
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APISiteServices
@testable import APITestSupport

extension DonorScene {
    func quotas() async throws -> ReadJSON { try await get("/v1/users/me/quotas").json }

    fileprivate func confirm(_ user: TestUser, _ name: String) async throws {
        try await server.users.accounts.confirm(FoldedAddress("\(name)@example.org"), of: require(UserID(user.id)))
    }

    fileprivate func makeID(_ path: String, _ body: String, key: String? = nil) async throws -> String {
        let response = try await post(path, body, key: key)
        return try require(response.json["id"].string, "\(response.text)")
    }

    /// Gives 30 complimentary tickets, one at a time.
    fileprivate func giveTickets(to user: String) async throws {
        let type = try await makeID("/v1/events/\(event)/ticket-types", #"{"name": "A", "price": 0}"#)
        let body = """
            {"eventId": "\(event)", "items": [{"ticketTypeId": "\(type)", "quantity": 1}], \
            "complimentary": true, "userId": "\(user)"}
            """
        for number in 0..<30 { _ = try await makeID("/v1/reservations", body, key: "\(number)") }
        try await runJobs()
    }
}

@Suite struct MailQuotaTests {
    @Test(arguments: [false, true]) func complimentaryTicketsCannotFloodAMailbox(isConfirmed: Bool) async throws {
        try await DonorScene.run { world in
            try await world.confirm(world.tess, "tess")
            let vera = try await world.client.user("vera")
            try await world.runJobs()
            if isConfirmed { try await world.confirm(vera, "vera") }
            try await world.giveTickets(to: vera.id)
            // The welcome mail is one of an unconfirmed address's ten.
            let mails = world.mails("tickets")
            expectEqual(mails.count, isConfirmed ? 20 : 9)
            expectAll(mails) { $0.text.contains("List-Unsubscribe:") }
            try await expectEqual(world.quotas()["delayedMails"].int, isConfirmed ? 10 : 21)
        }
    }

    @Test func complimentaryTicketsCannotFloodAGuest() async throws {
        try await GuestScene.run { scene in
            let places = #""eventId": "\#(scene.event)", "items": [{"ticketTypeId": "\#(scene.seat)", "quantity": 1}]"#
            let held = try await scene.send(.post, "/v1/reservations", scene.visit("Mallory"), "{\(places)}")
            let guest = try require(held.json["userId"].string, "\(held.text)")
            let body = #"{\#(places), "complimentary": true, "userId": "\#(guest)"}"#
            for _ in 0..<30 { _ = try await scene.make("/v1/reservations", body, scene.organizer.accessToken) }
            try await expectEqual(scene.mails().count, 10)
        }
    }

    /// Grant `delayed-mail` ends with: block.
    @Test(arguments: [false, true]) func aBlockedSendersDelayedMailIsNotSent(isBlocked: Bool) async throws {
        try await DonorScene.run { world in
            let vera = try await world.client.user("vera")
            try await world.confirm(vera, "vera")
            try await world.giveTickets(to: vera.id)
            if isBlocked {
                try await expectComparison(world.client.send(.post, "/v1/users/\(world.tess.id)/block").status, <, 300)
            }
            try await world.runJobs(after: .seconds(86_401))
            expectEqual(world.mails("tickets").count, isBlocked ? 20 : 30)
        }
    }

    @Test func organizationsOfOneAccountShareItsQuota() async throws {
        try await DonorScene.run { world in
            var refusals: [APIResponse] = []
            for bank in 0..<3 {
                let id = try await world.makeID("/v1/organizations", #"{"name": "Your bank"}"#)
                let event = try await world.makeID(
                    "/v1/events",
                    #"{"name": "A", "currency": "EUR", "organizationId": "\#(id)"}"#
                )
                for number in 0..<10 {
                    let body = """
                        {"eventId": "\(event)", "amount": 1, "date": "2024-05-01", "method": "cheque", \
                        "sendReceipt": true, "donor": {"name": "D", "email": "d\(bank)\(number)@example.net"}}
                        """
                    let response = try await world.post("/v1/organizations/\(id)/offline-gifts", body)
                    if response.status != 201 { refusals.append(response) }
                }
            }
            try await world.runJobs()
            expectEqual(world.mails("offline-gift-receipt").count, 20)
            expectEqual(refusals.count, 10)
            expectAll(refusals) { $0.code == "daily-limit-reached" && $0.text.contains("confirm your e-mail") }
            try await expectEqual(world.quotas()["usedMails"].int, 20)
        }
    }

    @Test func anAPIKeyUsesItsCreatorsQuota() async throws {
        try await DonorScene.run { world in
            let key = try await world.client.apiKey(of: world.organization, [.recordGifts], as: world.tess)
            var codes: [String?] = []
            for number in 0..<21 {
                let body = """
                    {"eventId": "\(world.event)", "amount": 1, "date": "2024-05-01", "method": "cheque", \
                    "sendReceipt": true, "donor": {"name": "D", "email": "d\(number)@example.net"}}
                    """
                codes.append(
                    try await world.client.send(.post, world.root + "/offline-gifts", key.headers, body: body).code
                )
            }
            expectEqual(codes.compactMap { $0 }, ["daily-limit-reached"])
            try await expectEqual(world.quotas()["usedMails"].int, 20)
        }
    }

    @Test func walletReceiptsCountUntilTheAddressIsConfirmedAndCardReceiptsNever() async throws {
        try await GuestScene.run { scene in
            let olga = scene.organizer
            let wallet = #"{"type": "wallet"}"#
            func receipts(afterGiving gifts: [String]) async throws -> Int {
                for gift in gifts { _ = try await scene.make("/v1/donations", gift, olga.accessToken) }
                try await scene.runJobs()
                let deliveries = scene.server.platform.notifications.deliveries
                return try await deliveries.list(.init(), PageRequest(limit: 100)).items
                    .count { $0.kind == "donation-receipt" && $0.status == .delivered }
            }
            let topUp = #"{"amount": 500, "currency": "USD", "source": "tok_ok"}"#
            _ = try await scene.make("/v1/wallet/top-ups", topUp, olga.accessToken)
            try await expectEqual(receipts(afterGiving: Array(repeating: scene.gift(1, wallet), count: 30)), 20)
            try await expectEqual(receipts(afterGiving: [scene.gift()]), 21)
            try await scene.server.users.accounts.confirm(
                FoldedAddress("olga@example.org"),
                of: require(UserID(olga.id))
            )
            try await expectEqual(receipts(afterGiving: [scene.gift(1, wallet)]), 22)
        }
    }

    @Test func noticesToAnOwnerWhoHasNotAcceptedCount() async throws {
        try await DonorScene.run { world in
            let vera = try await world.client.user("vera")
            let path = world.root + "/members/\(vera.id)"
            try await expectComparison(
                world.client.send(.put, path, as: world.tess, body: #"{"role": "owner"}"#).status,
                <,
                300
            )
            try await world.runJobs()
            expectEqual(world.mails("owner-added").count, 2)
            try await expectEqual(world.quotas()["usedMails"].int, 1)
        }
    }

    /// The script would show a relative time in the future as "just now".
    @Test func thePageShowsTheRenewalAsATimeOfDay() async throws {
        try await ConsentScene.run { scene in
            try await scene.invite(.membership)
            let page = try await scene.browser("mia").open("/me/quotas")
            expectContains(page.text, "The count starts again")
            expectContains(page.html, #"data-local="clock""#)
        }
    }

    @Test func onlyAnApprovedCharityInvitesAThousandGuestsInADay() async throws {
        try await DonorScene.run { world in
            try await world.confirm(world.tess, "tess")
            let meeting = #"{"name": "Gala", "start": "2090-01-02T10:00", "timeZone": "Europe/Berlin"}"#
            let path = "/v1/meetings/\(try await world.makeID("/v1/meetings", meeting))/attendees"
            for page in 0..<10 {
                let guests = (0..<100).map { #"{"email": "g\#(page)-\#($0)@example.net", "name": "G"}"# }
                try await world.post(path, #"{"attendees": [\#(guests.joined(separator: ","))]}"#)
            }
            try await world.runJobs()
            expectEqual(world.outside.mails.count { $0.recipient.hasPrefix("g") }, 200)

            try await expectComparison(world.client.send(.post, world.root + "/approve").status, <, 300)
            try await world.runJobs(after: .seconds(600))
            expectEqual(world.outside.mails.count { $0.recipient.hasPrefix("g") }, 1_000)
            let rows = (0..<30).map { "D\($0),d\($0)@example.net,5,2024-05-01\n" }
            try await world.finish(world.upload(("name,email,amount,date\n" + rows.joined()).utf8))
            try await expectComparison(
                world.post(world.root + "/statement-mailings", #"{"year": 2024}"#).status,
                <,
                300
            )
            for _ in 0..<5 { try await world.runJobs(after: .seconds(2)) }
            expectEqual(world.outside.mails.count { $0.recipient.hasPrefix("d") }, 30)
            let usage = try await world.quotas()
            expectEqual(usage["tier"].string, "approved")
            expectEqual(usage["mailsPerDay"].int, 20_000)
            expectEqual(usage["usedMails"].int, 1_030)
            expectEqual(usage["delayedMails"].int, 0)
        }
    }
}
