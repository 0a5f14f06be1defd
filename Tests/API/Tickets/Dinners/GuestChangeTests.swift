import Domain
import DomainHarness
import HTTPTypes
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APITestSupport

@Suite struct GuestChangeTests {
    private static let meal =
        #"{"questions": [{"label": "Meal", "kind": "choice", "choices": ["Fish", "Vegan"], "required": true}]}"#

    @Test(arguments: [
        ("Sir Hugh Bell OBE", "Bell OBE"), ("Dr Priya Nair", "Nair"), ("Anna van der Berg", "van der Berg"),
        ("Van Morrison", "Morrison"), ("Cher", "Cher"),
    ])
    func aNameIsSplitBeforeItsLastName(full: String, last: String) {
        expectEqual(GuestName(full).last, last)
        expectEqual(GuestName(full).full, full)
    }

    @Test func aHostCorrectsAnAddressAndNeverSeesWhatTheGuestAdds() async throws {
        try await DinnerScene.run { scene in
            try await scene.must(.put, scene.event + "/ticket-questions", Self.meal)
            let party = try await scene.buy(scene.table, as: scene.base.visit())
            let host = try await scene.base.token(of: scene.base.link(to: party.id))
            let place = party.tickets[1]
            try await scene.change(place, #""lastName": "Pat", "email": "pta@example.org""#, at: party.path, as: host)
            let typo = try await scene.link(mailedTo: "pta@example.org")
            try await scene.change(place, #""email": "pat@example.org""#, at: party.path, as: host)
            try await expectComparison(scene.base.open(typo).status, >=, 400)
            expect(try await scene.base.mails(to: "pat@example.org").joined().contains("still needs some details"))

            let pat = try await scene.base.token(of: scene.link(mailedTo: "pat@example.org"))
            let answer = #"{"name": "Pat", "answers": [{"questionId": 1, "answer": "Vegan"}]}"#
            try await scene.must(.put, "/v1/tickets/\(place)/attendee", answer, as: pat)
            try await scene.change(place, #""note": "Wheelchair""#)
            let seen = try await scene.must(.get, party.path + "/guests", as: host).text
            expectContains(seen, "pat@example.org")
            expectNotContains(seen, "Vegan")
            expectNotContains(seen, "Wheelchair")
            try await scene.must(.post, party.path + "/guests/mails", #"{"ticketIds": ["\#(place)"]}"#, as: host)
            try await expectEqual(scene.base.mails(to: "pat@example.org").count, 2)

            try await scene.change(place, #""email": "\#(GuestScene.address)""#, at: party.path, as: host)
            expect(try await !scene.must(.get, "/v1/tickets/\(place)", as: host).text.contains("Vegan"))
        }
    }

    @Test func anExportHasOnlyTheNotesAboutItsOwnPerson() async throws {
        try await DinnerScene.run { scene in
            let buyer = try await scene.base.client.user("berta").accessToken
            let party = try await scene.buy(scene.seat, 4, as: buyer)
            let seats = party.tickets
            try await scene.change(seats[0], #""note": "Unnamed guest""#)
            try await scene.change(seats[1], #""lastName": "Name of berta", "note": "Own note""#)
            try await scene.change(seats[2], #""lastName": "Pat", "note": "Companion""#)
            try await scene.change(seats[3], #""lastName": "Sam", "email": "sam@example.org", "note": "Allergy""#)
            // Taking the companion's place afterwards reveals nothing.
            try await scene.must(.put, "/v1/tickets/\(seats[2])/attendee", #"{"name": "Name of berta"}"#, as: buyer)

            let own = try await scene.get("/v1/users/me/export", as: buyer)["tickets"].array
            expectEqual(own?.compactMap { $0["note"].string }, ["Own note"])
            let sam = try await scene.base.token(of: scene.base.signInLink(for: "sam@example.org"))
            let sams = try await scene.get("/v1/guests/me/export", as: sam)["tickets"].array
            expectEqual(sams?.compactMap { $0["note"].string }, ["Allergy"])

            try await scene.change(seats[1], #""lastName": "Kim", "email": "kim@example.org""#)
            let kim = try await scene.base.token(of: scene.base.signInLink(for: "kim@example.org"))
            let kims = try await scene.get("/v1/guests/me/export", as: kim)["tickets"].array
            expectEqual(kims?.map { $0["note"].string }, [nil])
        }
    }

    @Test func doorStaffReplaceAGuestOnceAndChangeNothingElse() async throws {
        try await DinnerScene.run { scene in
            let vera = try await scene.base.visit()
            let cleo = scene.clerk.accessToken
            let place = try await scene.buy(scene.seat, as: vera).tickets[0]
            let code = try require(try await scene.get("/v1/tickets/\(place)", as: vera)["code"].string)
            let carl = #""replaces": 0, "firstName": "Carl", "lastName": "Cole""#
            for _ in 0..<2 { try await scene.change(place, carl, as: cleo) }
            let guest = try require(try await scene.items(scene.event + "/guests?q=cole").first)
            expectEqual(guest["guestNumber"].int, 1)
            expectNil(guest["email"].string)
            let scan = #"{"code": "\#(code)", "gate": "A", "nonce": "1"}"#
            try await expectEqual(scene.must(.post, "/v1/check-ins", scan).json["reason"].string, "transferred")
            try await expectEqual(scene.send(.get, "/v1/tickets/\(place)", as: vera).status, 404)
            try await expectEqual(scene.base.mails().count { $0.contains("Another guest now has your place") }, 1)
            for (members, refusal) in [
                (#""replaces": 0, "lastName": "Dunn""#, "guest-changed"), (#""email": "c@example.org""#, "forbidden"),
                (#""paddle": 7"#, "forbidden"),
            ] {
                let body = #"{"guests": [{"ticketId": "\#(place)", \#(members)}]}"#
                try await expectEqual(scene.send(.post, scene.event + "/guests/changes", body, as: cleo).code, refusal)
            }
        }
    }

    @Test func aFormerManagerKeepsNoGuestsTicket() async throws {
        try await DinnerScene.run { scene in
            try await scene.must(.put, scene.organization + "/members/\(scene.clerk.id)", #"{"role": "manager"}"#)
            let order = #"{"ticketTypeId": "\#(scene.seat)", "name": "Sam Speaker", "payment": "free"}"#
            let added = try await scene.must(.post, scene.event + "/staff-orders", order, as: scene.clerk.accessToken)
            try await Self.expectThatTheOrganizationKeeps(require(added.json["tickets"].array?.first), scene)
        }
    }

    @Test func theMigrationTakesAGuestsTicketFromTheManagerWhoAddedIt() async throws {
        try await DinnerScene.run { scene in
            let server = scene.base.server
            try FrozenRows("guest-ticket-of-a-manager").load(into: server.backend, server.platform.services)
            let held = try await scene.get("/v1/users/me/tickets", as: scene.clerk.accessToken)["items"].array?.first
            try await Backfills(server.platform.services.database, capabilities: Capabilities.all).complete()
            try await Self.expectThatTheOrganizationKeeps(require(held), scene)
        }
    }

    /// Removes the clerk, who has added the guest of `added`, from the team.
    private static func expectThatTheOrganizationKeeps(_ added: ReadJSON, _ scene: DinnerScene) async throws {
        let cleo = scene.clerk.accessToken
        let ticket = "/v1/tickets/\(try require(added["id"].string))"
        try await scene.must(.delete, scene.organization + "/members/\(scene.clerk.id)")
        try await expectEqual(scene.send(.get, ticket, as: cleo).status, 404)
        try await expectEqual(
            scene.send(.post, ticket + "/transfer", #"{"email": "c@example.org"}"#, as: cleo).status,
            404
        )
        try await expectEqual(scene.get(ticket)["code"].string, require(added["code"].string))
        try await expectEqual(scene.items(scene.event + "/guests").map { $0["name"].string }, ["Sam Speaker"])
    }

    @Test func aGuestKeepsTheirNameWhenStaffAddAnAddress() async throws {
        try await DinnerScene.run { scene in
            let place = try await scene.add("Sam Speaker", scene.seat).tickets[0]
            try await scene.change(place, #""email": "sam@example.org""#)
            try await expectEqual(scene.items(scene.event + "/guests?q=sam%40").first?["name"].string, "Sam Speaker")
            try await expectEqual(scene.base.mails(to: "sam@example.org").count, 1)
        }
    }

    @Test func pastedNamesFillATableWhichIsSeatedAndAdmittedTogether() async throws {
        try await DinnerScene.run { scene in
            try await scene.must(.put, scene.event + "/ticket-questions", Self.meal)
            try await scene.must(.post, scene.event + "/tables", #"{"tables": [{"number": 3, "size": 10}]}"#)
            let party = try await scene.add("Acme", scene.table)
            let office = try await scene.browser()
            let list = "/organize/\(scene.id)/guests"
            let form = try await office.open(list + "/names?order=\(party.id)").form()
            let refused = try await office.send(form, ["names": "Ada Zorn\nBo Young, Beef"])
            expectNil(refused.confirmation)
            expectContains(refused.text, "Line 2: “Beef”")
            let names = "Ada Zorn\tvegan\nHugh\tBell\thugh@example.org"
            for saved in ["2 guests", "0 guests"] {
                let preview = try await office.send(refused.form(), ["names": names])
                expectContains(try await office.confirm(preview).text, "Saved: " + saved)
            }
            let seated = try await office.send(office.open(list).form(), ["all": "yes", "step": "seat", "seat": "3"])
            expectContains(seated.text, "Saved: 10 guests.")

            let door = try await scene.browser(scene.clerk)
            let found = try await door.open("/events/\(scene.id)/door/guests?q=acme&arrival=expected")
            expectContains(found.text, "Let in all 10")
            expectNotContains(found.html, "hugh@")
            expectNotContains(found.html, "Vegan")
            let admitted = try await door.send(found.form(), ["admit": party.tickets.joined(separator: ",")])
            expectContains(admitted.text, "Come in: 10 guests. Table 3.")
            expectContains(admitted.text, "No guest matches")
            try await expectEqual(scene.items(scene.event + "/guests?arrived=true&table=3").count, 10)
        }
    }

    @Test func theDoorStillShowsAPlaceWhoseNewNameTheSearchDoesNotMatch() async throws {
        try await DinnerScene.run { scene in
            let place = try await scene.add("Acme", scene.table).tickets[1]
            try await scene.change(place, #""lastName": "Quiet""#)
            let door = try await scene.browser(scene.clerk)
            let form = try await door.open("/events/\(scene.id)/door/guests?q=quiet").form()
            let page = try await door.send(form, ["guest\(place)-last": "Sudden"]).text
            expectContains(page, "Sudden")
            expectNotContains(page, "No guest matches")
        }
    }

    @Test func aStaleListSavesOnlyItsOwnEditsAndAnErrorSavesNothing() async throws {
        try await DinnerScene.run { scene in
            let places = try await scene.add("Acme", scene.table).tickets
            let office = try await scene.browser()
            let form = try await office.open("/organize/\(scene.id)/guests").form()
            try await scene.change(places[1], #""lastName": "Nair""#)
            let typed = ["guest\(places[1])-note": "Speaks first", "guest\(places[2])-email": "a,b@example.org"]
            let refused = try await office.send(form, typed)
            expectEqual(refused.status, 422)
            try await expectNil(scene.items(scene.event + "/guests")[1]["note"].string)
            _ = try await office.send(refused.form(), ["guest\(places[2])-email": ""])
            let guest = try await scene.items(scene.event + "/guests")[1]
            expectEqual(guest["name"].string, "Nair")
            expectEqual(guest["note"].string, "Speaks first")
        }
    }

    @Test func theExportIsImportedWithoutAChange() async throws {
        try await DinnerScene.run { scene in
            let party = try await scene.buy(scene.table, as: scene.base.visit())
            try await scene.change(party.tickets[1], #""firstName": "Ana", "lastName": "Ruiz Gil", "note": "=VIP""#)
            let file = try await scene.must(.get, scene.event + "/guests/export").text
            let office = try await scene.browser()
            let form = try await office.open("/organize/\(scene.id)/guests/names").form()
            let saved = try await office.confirm(office.send(form, file: Array(file.utf8)))
            expectContains(saved.text, "Saved: 0 guests.")
        }
    }
}

extension DinnerScene {
    /// Changes one guest: as staff, or as the host of the reservation at `path`.
    fileprivate func change(
        _ ticket: String,
        _ members: String,
        at path: String? = nil,
        as token: String? = nil
    ) async throws {
        let body = #"{"guests": [{"ticketId": "\#(ticket)", \#(members)}]}"#
        try await must(.post, (path ?? event) + "/guests/changes", body, as: token)
    }

    fileprivate func link(mailedTo address: String) async throws -> String {
        let mail = try require(try await base.mails(to: address).first)
        return String(try require(mail.firstMatch(of: #/open\?token=([A-Za-z0-9]+)/#)).1)
    }
}
