import Domain
import HTTPTypes
import TestAssertions
import Testing

@testable import APIOffice
@testable import APITestSupport

/// Minutes and files reach only a meeting's organizers and the people whom they meant to invite.
@Suite struct MinutesReaderTests {
    @Test func doorStaffNeedAnInvitationForMinutesAndFiles() async throws {
        try await MailScene().test { client in
            let ada = try await client.user("ada")
            let dan = try await client.user("dan")
            let club = try await client.post("/v1/organizations", strings: ["name": "Club"], as: ada).json["id"].string
            let member = "/v1/organizations/\(club ?? "")/members/\(dan.id)"
            _ = try await client.send(.put, member, as: ada, body: #"{"role": "member"}"#)
            let file = try await client.send(.post, "/v1/attachments?name=a.txt", as: ada, body: "Zebra").json["id"]
            let draft = """
                {"organizationId": "\(club ?? "")", "name": "Board", "start": "2025-10-21T10:00", "timeZone": "UTC", \
                "durationMinutes": 60, "recurrence": "FREQ=WEEKLY;COUNT=2", "agenda": "Roofs", "minutes": "Zebra", \
                "attachmentIds": ["\(file.string ?? "")"]}
                """
            let made = try await client.send(.post, "/v1/meetings", as: ada, body: draft)
            let meeting = try require(made.headers[.location], "\(made.text)")
            let date = meeting + "/occurrences/2025-10-21T10:00"
            let version = try await client.send(.get, meeting, as: ada).headers[.eTag]
            _ = try await client.send(.patch, date, as: ada, ifMatch: version, body: #"{"minutes": "Zebra, okapi"}"#)

            func expectMinutes(areShown: Bool) async throws {
                let download = "/v1/attachments/\(file.string ?? "")"
                for path in [meeting, "/v1/meetings", meeting + "/occurrences", date, download] {
                    try await expectEqual(client.send(.get, path, as: dan).text.contains("Zebra"), areShown, "\(path)")
                }
                for (word, isFound) in [("roofs", true), ("zebra", areShown), ("okapi", areShown)] {
                    let found = try await client.send(.get, "/v1/meetings?q=\(word)", as: dan).json["items"].array
                    expectEqual(found?.count, isFound ? 1 : 0, "\(word)")
                }
            }
            try await expectMinutes(areShown: false)
            _ = try await client.send(
                .post,
                meeting + "/attendees",
                as: ada,
                body: #"{"attendees": [{"username": "dan"}]}"#
            )
            try await expectMinutes(areShown: true)

            let cancelledByAdmin = try await client.send(.post, meeting + "/cancel")
            expectEqual(cancelledByAdmin.status, 200)
            expectNotContains(cancelledByAdmin.text, "Zebra")
            expect(try await client.send(.get, meeting, as: ada).text.contains("Zebra"))
        }
    }

    @Test func aPastedNameWithACommaIsOneGuest() {
        let list = InviteeList("Doe, Jo <jo@example.org>; Grey, Gus\tgus@example.org, @berta")
        let expected: [MeetingInvitee] = [
            .guest(email: "jo@example.org", name: "Doe, Jo"), .guest(email: "gus@example.org", name: "Grey, Gus"),
            .user(username: "berta"),
        ]
        expectEqual(list.invitees, expected)
        expectEmpty(list.ambiguous)
    }

    @Test(arguments: [
        "Doe,Jo,jo@example.org", "jo@example.org;Doe;Jo", "Doe,\nJo <jo@example.org>", "Doe\t\nGus\tgus@example.org",
        "Doe; Jo <jo@example.org>", "Doe, \"Grey, Gus\" <gus@example.org>", "Doe\njo@example.org",
    ])
    func aWordAmongAddressesIsNotTakenForAUsername(text: String) {
        let list = InviteeList(text)
        expectEqual(list.ambiguous.first, "Doe")
        expectEqual(list.invitees.count, 1)
    }

    @Test func neitherAUsernameNorANameIsGuessed() {
        expectEqual(InviteeList("berta, Gus Grey <gus@example.org>").ambiguous, ["berta"])
        expectEqual(InviteeList("Doe, Jo").ambiguous, ["Doe", "Jo"])
        expectEqual(InviteeList("berta, carl\nJo Doe").ambiguous, ["berta", "carl", "Jo Doe"])
    }

    @Test func theFormRefusesABareNameAndSaysWhatAnInvitationDiscloses() async throws {
        try await InvitationScene.run(#", "recurrence": "FREQ=WEEKLY""#) { scene in
            let ann = try await scene.client.user("ann")
            let olga = try await scene.browser()
            let page = try await olga.open(scene.page + "/attendees?date=2090-01-16T10:00")
            page.text.expect(has: "all upcoming dates", "minutes and files of every date from 2 January 2090 on")

            let refused = try await olga.send(page.form(), ["people": "Ann\nann.lee@example.org"])
            refused.text.expect(has: "“Ann” has no email address")
            try await expectEqual(scene.client.send(.get, scene.path, as: ann).status, 404)
            _ = try await olga.send(refused.form(), ["people": "@Ann"])
            try await expectEqual(scene.client.send(.get, scene.path, as: ann).status, 200)

            let single = try await olga.open(scene.another().page + "/attendees")
            single.text.expect(has: "read this meeting’s agenda, minutes and files", lacks: "all upcoming dates")
        }
    }

    @Test func anAddressInADisplayNameIsNotInvited() {
        let list = InviteeList("\"jo@old.example\" <jo@new.example>")
        expectEqual(list.invitees, [.guest(email: "jo@new.example", name: "jo@new.example")])
    }
}
