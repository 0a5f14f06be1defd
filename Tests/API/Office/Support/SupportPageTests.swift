import HTTPTypes
import TestAssertions
import Testing

@testable import API
@testable import APITestSupport

/// The support pages, in a browser without scripts.
@Suite struct SupportPageTests {
    @Test func aCaseIsTranslatedForItsRequesterButNotForAgents() async throws {
        try await SupportScene.run { scene in
            let jo = try await scene.browser(scene.jo)
            let page = try await jo.send(jo.open("/support/new?lang=de").form(), ["subject": "Beleg", "text": "Fehlt"])
            expectContains(page.text, "Anfrage schließen")
            let desk = try await scene.browser(scene.gil).open(page.address + "?lang=de")
            expectContains(desk.html, #"<html lang="en">"#)
            expectContains(desk.text, "Close the case")
        }
    }

    @Test func aDraftSurvivesEachStepWithoutBeingSent() async throws {
        try await SupportScene.run { scene in
            let jo = try await scene.browser(scene.jo)
            let gil = try await scene.browser(scene.gil)
            let address = try await jo.send(jo.open("/support/new").form(), ["subject": "Hi", "text": "Help"]).address
            var form = try await gil.open(address).form()
            form.fields.merge(["text": "Unfinished", "priority": "high"]) { $1 }
            var page = try await gil.open(address)
            for step in ["claim", "wait", "close", "reopen"] {
                expectContains(page.html, #"form="reply" name="step" value="\#(step)""#)
                page = try await gil.send(form, ["step": step])
                form = try page.form()
                expectEqual(page.status, 200, "\(page.text)")
                expectContains(page.text, "not sent yet")
                expectEqual(form.fields["text"], "Unfinished")
                expectEqual(form.fields["priority"], "high")
            }
            expect(try await !jo.open(address).html.contains("Unfinished"))
            expect(try await gil.send(form).text.contains("with you"))
            expect(try await jo.open(address).html.contains("Unfinished"))
        }
    }

    @Test func aDraftSurvivesAColleaguesMerge() async throws {
        try await SupportScene.run { scene in
            _ = try await scene.raise()
            let address = "/support/cases/" + SupportScene.id(in: try await scene.raise())
            let gil = try await scene.browser(scene.gil)
            let hana = try await scene.browser(scene.hana)
            let form = try await gil.open(address).form()
            _ = try await hana.send(hana.open(address).form(), ["step": "merge", "into": "1001"])
            let page = try await gil.send(form, ["text": "Unfinished", "save": "yes"])
            page.html.expect(has: "Unfinished", "not sent yet", lacks: "<textarea")
        }
    }

    @Test func aRequesterAndTwoAgentsWorkOnACase() async throws {
        try await SupportScene.run { scene in
            let jo = try await scene.browser(scene.jo)
            let gil = try await scene.browser(scene.gil)
            let hana = try await scene.browser(scene.hana)
            let form = try await jo.open("/support/new").form()
            let refused = try await jo.send(form, ["text": "Kept"])
            expectEqual(refused.status, 422)
            expectContains(refused.text, "Subject")
            expectContains(refused.text, "Kept")
            let typed = ["subject": "<b>Twice</b>", "text": " Charged\ttwice?\r\nHelp "]
            let page = try await jo.send(form, typed).address
            try await expectEqual(jo.send(form, typed).address, page)
            let queue = try await gil.open("/support")
            expectContains(queue.text, "<b>Twice</b> 1001, Name of joe New Answer within")

            let gils = try await gil.open(page)
            let hanas = try await hana.open(page)
            expect(try await hana.send(hanas.form(), ["step": "claim"]).text.contains("with you"))
            let late = try await gil.send(gils.form(), ["text": "Only once"])
            expectEqual(late.status, 409, "\(late.text)")
            expectContains(late.text, "Name of hana took this case first")
            let noted = try await gil.send(late.form(), ["to": "note"])
            expectContains(noted.text, "Internal note, Name of gil")
            expectContains(noted.text, "Only once")

            // The case has changed since this form was rendered, but not its priority.
            let edited = try await gil.send(gils.form(), ["priority": "high", "save": "yes"])
            expectContains(edited.text, "with Name of hana")
            try expectEqual(edited.form().fields["priority"], "high")
            _ = try await hana.send(hana.open(page).form(), ["text": "All is well", "then": "close"])

            let closed = try await jo.open(page)
            expectContains(closed.text, "All is well")
            expectNotContains(closed.html, "Only once")
            expectNotContains(closed.html, "Internal")
            expectContains(closed.text, "Closed")
            expect(try await jo.send(closed.form(page + "?rate"), ["score": "5"]).text.contains("Rated 5 of 5"))
            try await expectEqual(jo.open(page + "/history").status, 404)
            expect(try await gil.open(page + "/history").text.contains("Changed priority: high"))
            expect(try await gil.open("/support?q=%231001").text.contains("<b>Twice</b>"))
            expect(try await gil.open("/support").text.contains("There are no cases here"))
        }
    }

    @Test func theAnswerAndTheFieldsAreOneForm() async throws {
        try await SupportScene.run { scene in
            let path = try await scene.raise()
            let gil = try await scene.browser(scene.gil)
            try await scene.post(path + "/close", as: scene.gil)
            let form = try await gil.open(SupportScene.page(path)).form()
            let saved = try await gil.send(form, ["text": "A draft", "priority": "high", "save": "yes"])
            try expectEqual(saved.form().fields["text"], "A draft")
            try await expectEqual(scene.get(path, as: scene.gil).json["priority"].string, "high")
            try await expectEqual(scene.lastMessage(path)["text"].string, "About Help")

            try await expectEqual(gil.send(saved.form(), ["priority": "low", "then": "wait"]).status, 200)
            let found = try await scene.get(path, as: scene.gil).json
            expectEqual(found["priority"].string, "low")
            expectEqual(found["status"].string, "pending")
            try await expectEqual(scene.lastMessage(path)["text"].string, "A draft")
        }
    }

    @Test func selectedCasesAreMovedFilteredAndClosed() async throws {
        try await SupportScene.run { scene in
            _ = try await scene.client.send(
                .put,
                "/v1/support/teams/money",
                body: #"{"members": [], "categories": []}"#
            )
            let paths = try await [scene.raise("Refund"), scene.raise("Parking")]
            let boxes = paths.map { "select-" + SupportScene.id(in: $0) }
            let gil = try await scene.browser(scene.gil)
            let form = try await gil.open("/support").form()
            _ = try await gil.send(form, ["step": "move", "newTeam": "money", boxes[0]: "on"])
            let filtered = try await gil.open("/support?team=money").text
            expectContains(filtered, "Refund")
            expectNotContains(filtered, "Parking")

            try await scene.post(paths[0] + "/claim", as: scene.hana)
            let taken = try await gil.send(form, ["step": "claim", boxes[0]: "on", boxes[1]: "on"]).text
            expectContains(taken, "Not changed: 1 of 2")
            expectContains(taken, "with you")
            _ = try await gil.send(form, ["step": "close", boxes[0]: "on", boxes[1]: "on"])
            for path in paths { try await expectEqual(scene.status(path), "closed") }
        }
    }

    @Test func anAgentMergesByNumber() async throws {
        try await SupportScene.run { scene in
            let pages = try await [scene.raise("A"), scene.raise("B")].map {
                "/support/cases/" + SupportScene.id(in: $0)
            }
            let gil = try await scene.browser(scene.gil)
            let form = try await gil.open(pages[0]).form(pages[0] + "?merge")
            expect(try await gil.send(form, ["into": "7"]).text.contains("There is no case with this number"))
            let target = try await gil.send(form, ["into": "# 1002"])
            expectEqual(target.address, pages[1])
            expectContains(target.text, "About A")
            expect(try await gil.open(pages[0]).text.contains("This case continues in another case"))
        }
    }

    @Test func anAdminGrantsTheRoleAndKeepsTeams() async throws {
        try await SupportScene.run { scene in
            let admin = try await scene.browser("admin", "secret")
            let jo = try await scene.browser(scene.jo)
            try await expectEqual(jo.open("/console/support").status, 403)
            let form = try await admin.open("/console/support").form()
            expect(try await admin.send(form, ["username": "nobody"]).text.contains("No account has this username"))
            expect(try await admin.send(form, ["username": "joe"]).text.contains("Name of joe"))
            expect(try await !admin.send(form, ["remove": "hana"]).text.contains("Name of hana"))

            let team = ["name": "Money", "categories": "Refunds\r\n\r\n Payouts", "member-\(scene.gil.id)": "on"]
            let saved = try await admin.send(admin.open("/console/support/team").form(), team)
            expectContains(saved.text, "Money Refunds, Payouts Name of gil")
            let editor = try await admin.open("/console/support/team?team=Money")
            try expectEqual(editor.form().fields["member-\(scene.gil.id)"], "on")
            let deleted = try await admin.send(editor.form("/console/support/team?delete"), ["step": "delete"])
            expectEqual(deleted.status, 200)
            expectNotContains(deleted.text, "Refunds, Payouts")
        }
    }
}
