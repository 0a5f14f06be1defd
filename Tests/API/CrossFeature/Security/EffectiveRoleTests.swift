import Domain
import HTTPTypes
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APITestSupport

/// A role that is withheld for want of a second factor gives nothing in lists, exports, jobs and mail either.
@Suite struct EffectiveRoleTests {
    /// An owner with a second factor, and a manager without one.
    private struct Team {
        let olga: TestUser
        let mia: TestUser
        let id: String

        var member: String { #""organizationId": "\#(id)""# }

        init(_ scene: inout StaffScene) async throws {
            olga = try await scene.client.user("olga")
            mia = try await scene.client.user("mia")
            id = try await scene.must(#"POST /organizations {"name": "Water"}"#, as: olga)
            try await scene.must(#"PUT /organizations/\#(id)/members/\#(mia.id) {"role": "manager"}"#, as: olga)
            try await scene.enroll(olga)
        }

        func requireFactor(_ scene: StaffScene) async throws {
            try await scene.must(#"PUT /organizations/\#(id)/second-factor {"required": true}"#, as: olga)
        }
    }

    @Test func listsAndTheExportFollowTheEffectiveRole() async throws {
        try await StaffScene.run { scene in
            let team = try await Team(&scene)
            let terms = #"{"name": "Cheer", "currency": "USD", "zones": \#(DispatchScene.zones)}"#
            let service = try await scene.must("POST /organizations/\(team.id)/services \(terms)", as: team.olga)
            let request = #"{"serviceId": "\#(service)", "place": \#(DispatchScene.place), "note": "Zebra"}"#
            try await scene.must("POST /dispatch/requests \(request)", as: scene.client.user("rita"))
            let meeting = #""name": "Board", "start": "2090-01-01T10:00", "timeZone": "UTC", "durationMinutes": 60"#
            try await scene.must(#"POST /meetings {\#(team.member), \#(meeting), "minutes": "Zebra"}"#, as: team.olga)
            try await scene.must(#"POST /events {\#(team.member), "name": "Zebra", "currency": "USD"}"#, as: team.mia)

            try await team.requireFactor(scene)
            let paths = ["/dispatch/requests", "/meetings", "/users/me/export"]
            for path in paths {
                let response = try await scene.send("GET \(path)", as: team.mia)
                expectEqual(response.status, 200, "\(path)")
                expectNotContains(response.text, "Zebra", "\(path)")
            }
            try await scene.enroll(team.mia)
            for path in paths {
                expect(try await scene.send("GET \(path)", as: team.mia).text.contains("Zebra"), "\(path)")
            }
        }
    }

    @Test func aScheduleGoesOnButSendsNothingToItsOwnerWithoutAFactor() async throws {
        try await StaffScene.run { scene in
            let team = try await Team(&scene)
            let schedule = """
                {\(team.member), "report": "donations", "format": "csv", "period": "all", "timeZone": "UTC", \
                "start": "2025-06-17T08:00", "recurrence": "FREQ=WEEKLY", \
                "recipients": ["\(team.olga.id)", "\(team.mia.id)"]}
                """
            try await scene.must("POST /report-schedules \(schedule)", as: team.mia)
            try await team.requireFactor(scene)
            scene.wait(minutes: 3 * 24 * 60)

            try await expectEqual(scene.site.mails(to: "olga@example.org", "report-ready").count, 1)
            expect(try await scene.site.mails(to: "mia@example.org", "report-ready").isEmpty)
            let list = "GET /reports?organizationId=\(team.id)"
            try await expectEqual(scene.send(list, as: team.olga).json["items"].array?.count, 1)
            try await expectEqual(scene.send(list, as: team.mia).json["items"].array?.count, 0)
        }
    }

    @Test func anOrganizationsCaseIsNotMailedToAManagerWithoutAFactor() async throws {
        try await StaffScene.run { scene in
            let team = try await Team(&scene)
            let draft = #"{\#(team.member), "subject": "Help", "text": "Hello"}"#
            let id = try await scene.must("POST /support/cases \(draft)", as: team.mia)
            let answer = #"POST /support/cases/\#(id)/messages {"text": "An answer"}"#
            try await scene.must(answer)
            try await expectEqual(scene.site.mails(to: "mia@example.org", "case-message").count, 1)
            try await team.requireFactor(scene)
            try await scene.must(answer)
            try await expectEqual(scene.site.mails(to: "mia@example.org", "case-message").count, 1)
        }
    }

    @Test func aMissingFactorDoesNotMakeAManagerTheAgentOfTheirOwnCase() async throws {
        try await StaffScene.run { scene in
            let team = try await Team(&scene)
            try await scene.must(#"PUT /users/\#(team.mia.id)/roles {"roles": ["donor", "agent"]}"#)
            let mia = try await scene.signIn(team.mia).user
            try await team.requireFactor(scene)
            let draft = #"{\#(team.member), "subject": "Help", "text": "Hello"}"#
            let id = try await scene.must("POST /support/cases \(draft)", as: team.olga)
            try await expectEqual(scene.send("GET /support/cases/\(id)/messages", as: mia).code, "second-factor-needed")
            expect(try await scene.site.mails(to: "mia@example.org", "case-created").isEmpty)
        }
    }

    @Test(arguments: [GatewayMode.test, .live])
    func casesAreNotMailedToAnAdminWithoutARequiredFactor(mode: GatewayMode) async throws {
        try await StaffScene.run(mode) { scene in
            try await scene.promote(scene.client.user("ada"))
            let rita = try await scene.client.user("rita")
            try await scene.must(#"POST /support/cases {"subject": "Zebra", "text": "Hello"}"#, as: rita)
            let mails = try await scene.site.mails(to: "ada@example.org")
            expectEqual(mails.contains { $0.text.contains("Zebra") }, mode == .test)
        }
    }

    @Test func anOwnerWithoutAFactorIsStillWarned() async throws {
        try await StaffScene.run { scene in
            let team = try await Team(&scene)
            let path = "/organizations/\(team.id)"
            try await scene.must(#"PUT \#(path)/members/\#(team.mia.id) {"role": "owner"}"#, as: team.olga)
            try await team.requireFactor(scene)
            let before = try await scene.site.mails(to: "mia@example.org").count
            try await scene.must(#"PUT \#(path)/bank-account {"bankAccount": "Theirs"}"#)
            try await expectEqual(scene.site.mails(to: "mia@example.org").count, before + 1)
        }
    }

    @Test func anOperatorKeepsTheirRoleWithoutAFactor() async throws {
        try await StaffScene.run { scene in
            let id = try await scene.must(#"POST /organizations {"name": "Water"}"#)
            try await scene.must(#"PUT /organizations/\#(id)/second-factor {"required": true}"#)
            try await scene.must("GET /organizations/\(id)/donors")
        }
    }
}
