import Domain
import HTTPTypes
import HummingbirdTesting
import KVStore
import MailParsing
import ModelStore
import NIOCore
import TestAssertions
import Testing

@testable import API
@testable import APITestSupport

/// Every word and file of a conversation by mail arrives, or its loss is shown.
@Suite struct SupportMailTests {
    private let ada = SupportScene.ada
    private let reply = "In-Reply-To: <first@example.com>"

    @Test func anAnswersFilesAreAttachedOrLinked() async throws {
        try await SupportScene.run { scene in
            let path = try await scene.mail("My receipt?")
            let large = [UInt8](repeating: 7, count: MailAttachment.bytesLimit + 1)
            let uploaded = try await scene.client.send(
                .post,
                "/v1/attachments?name=scan.pdf",
                [.authorization: scene.gil.authorization],
                body: large
            )
            let ids = [uploaded.json["id"].string ?? "", try await scene.upload(as: scene.gil)]
            try await scene.runJobs()
            try await scene.say("Here", in: path, as: scene.gil, #", "attachmentIds": \#(ids)"#)
            let mail = try await scene.lastMail(to: ada)
            expectEqual(mail.files.map(\.name), ["a.txt"])
            expectEqual(mail.files.first?.content, Array("x".utf8))
            let link = String(try require(mail.text.firstMatch(of: #//support/files/\w+/#)).0)
            let isEqual =
                try await Array(scene.client.client.execute(uri: link, method: .get).body.readableBytesView) == large
            expect(isEqual)
            _ = try await scene.client.send(.put, path + "/requester", body: #"{"requester": "ben@example.com"}"#)
            try await expectEqual(Browser(scene.client.client).open(link).status, 404)
        }
    }

    @Test func anAnswerHasItsSubjectItsAuthorAndTheVisitorsLanguage() async throws {
        try await SupportScene.run { scene in
            let visitor = Browser(scene.client.client)
            let question = ["email": ada, "subject": "Mein Beleg", "text": "Er fehlt."]
            _ = try await visitor.send(visitor.open("/support/ask?lang=de").form(), question)
            let receipt = try await scene.lastMail(to: ada)
            expect(receipt.isAutomatic)
            expectContains(receipt.text, "Wir antworten so bald wie möglich.")
            let id = try require(try await scene.list("id", SupportScene.cases, as: scene.gil).first)
            try await scene.say("Hier", in: "\(SupportScene.cases)/\(id)", as: scene.gil)
            let answer = try await scene.lastMail(to: ada)
            expectEqual(answer.subject, "Re: [#1001] Mein Beleg")
            expectEqual(answer.from?.name?.hasPrefix("Name of gil"), true)
            expect(!answer.isAutomatic)
            expectContains(answer.text, "antworten Sie auf diese E-Mail")
        }
    }

    @Test func aQuestionThroughTheAPIIsAcknowledgedInItsLanguage() async throws {
        try await SupportScene.run { scene in
            for (address, header, member) in [(ada, "de-AT", ""), ("bo@example.com", "fr", #", "language": "de""#)] {
                let body = #"{"email": "\#(address)", "subject": "Beleg", "text": "Er fehlt."\#(member)}"#
                _ = try await scene.client.send(
                    .post,
                    "/v1/support/questions",
                    [.authorization: "", .acceptLanguage: header],
                    body: body
                )
                try await scene.lastMail(to: address).text.expect(has: "Wir antworten so bald wie möglich.")
            }
        }
    }

    @Test func eachMailHasItsOwnIDAndSaysWhatHappened() async throws {
        try await SupportScene.run { scene in
            try await scene.runJobs()
            let path = try await scene.mail("Hello")
            var ids: Set<String?> = []
            for address in [ada, "gil@example.org", "hana@example.org"] {
                ids.insert(try await scene.lastMail(to: address).messageID)
            }
            expectEqual(ids.count, 3)
            try await scene.post(path + "/close", as: scene.gil)
            expect(try await scene.lastMail(to: "hana@example.org").text.contains("The case was closed."))
        }
    }

    @Test func aContactFormIsAnsweredAtItsReplyAddress() async throws {
        try await SupportScene.run { scene in
            let path = try await scene.mail("Hello", from: "web@example.com", "Reply-To: Ada <\(ada)>")
            try await expectEqual(scene.lastMessage(path)["envelope"]["sentBy"].string, "web@example.com")
            try await scene.runJobs()
            try await scene.say("Yes?", in: path, as: scene.gil)
            let answer = try await scene.lastMail(to: ada)
            expectContains(answer.text, "Yes?")
            expectEmpty(scene.mails(to: "web@example.com"))
            try await expectEqual(scene.mail("More", "To: \(answer.replyTo?.address ?? "")"), path)
            try await expectComparison(
                scene.mail("Me", from: "eve@example.com", "Reply-To: \(ada)\nSubject: [#1001]"),
                !=,
                path
            )
        }
    }

    @Test func whatIsTrimmedIsKept() async throws {
        try await SupportScene.run { scene in
            let path = try await scene.mail("Hello")
            let history = "On Monday, Gala wrote:\n> Which gift? The roof"
            let original = "From: \(ada)\r\n\(reply)\r\n\r\nSee below\n\n\(history)"
            try await scene.receive(original)
            let message = try await scene.lastMessage(path)
            expectEqual(message["text"].string, "See below")
            expectEqual(message["envelope"]["omittedText"].string, history)
            let file = "/v1/attachments/\(message["envelope"]["originalId"].string ?? "")"
            try await expectEqual(scene.get(file, as: scene.gil).text, original)
            try await expectEqual(scene.get(file, as: scene.jo).status, 404)
            let page = try await scene.browser(scene.gil).open(SupportScene.page(path))
            expectContains(page.text, "The roof")
            expectContains(page.text, "Original email")
        }
    }

    @Test func aQuestionInTheHTMLAlternativeIsKept() async throws {
        try await SupportScene.run { scene in
            let body = "--x\n\nPlease view this in HTML\n--x\nContent-Type: text/html\n\n<p>Where is my receipt?\n--x--"
            let path = try await scene.mail(body, "Content-Type: multipart/alternative; boundary=x")
            try await expectEqual(scene.lastMessage(path)["envelope"]["omittedText"].string, "Where is my receipt?")
        }
    }

    @Test func aBouncedAnswerReopensItsCase() async throws {
        try await SupportScene.run { scene in
            let path = try await scene.mail("Hello")
            try await scene.post(path + "/close", as: scene.gil)
            try await scene.runJobs()
            try await scene.say("First", in: path, as: scene.gil)
            try await scene.bounce(ada)
            try await expectEqual(scene.status(path), "open")
            try await expectEqual(scene.list("event", path + "/history", as: scene.gil).last, "undelivered")
            try await expectEqual(scene.notices(of: scene.gil).last, "[#1001] An answer was not delivered")
            let page = try await scene.browser(scene.gil).open(SupportScene.page(path))
            expectContains(page.text, "Email bounced")
            expectContains(page.text, "Email to this address has bounced")
            try await expectEqual(scene.say("Second", in: path, as: scene.gil).json["mailStatus"].string, "blocked")
            try await scene.runJobs()

            try await scene.mail("It works again", reply)
            try await scene.say("Third", in: path, as: scene.gil)
            expect(try await scene.lastMail(to: ada).text.contains("Third"))
            try await expectEqual(
                scene.list("mailStatus", path + "/messages", as: scene.gil),
                [
                    "sent", "bounced", "blocked", "sent",
                ]
            )
        }
    }

    @Test func aBouncedAcknowledgementReopensNothing() async throws {
        try await SupportScene.run { scene in
            let path = try await scene.mail("Buy pills")
            try await scene.post(path + "/close", as: scene.gil)
            try await scene.bounce(ada)
            try await expectEqual(scene.lastMessage(path)["mailStatus"].string, "bounced")
            try await expectEqual(scene.status(path), "closed")
        }
    }

    @Test func onlyReportsOnACasesMessagesAreHeld() async throws {
        try await SupportScene.run { scene in
            try await scene.bounce("joe@example.org", status: "5.2.2")
            let path = try await scene.mail("Hello")
            try await scene.runJobs()
            try await scene.say("Yes?", in: path, as: scene.gil)
            try await scene.bounce(ada, status: "5.2.2")
            try await expectEqual(scene.list("reason", SupportScene.held, as: scene.gil), ["report"])
            try await expectEqual(scene.lastMessage(path)["mailStatus"].string, "bounced")
        }
    }

    @Test func doubtfulMailWaitsForAnAgent() async throws {
        try await SupportScene.run { scene in
            let automatic = "Auto-Submitted: auto-generated"
            let form = { "From: web@example.com\nReply-To: \(ada)\n\(automatic)\n\nQuestion \($0 as Int)" }
            for number in 1...10 { try await scene.receive(form(number)) }
            let id = try require(try await scene.receive(form(11)).json["heldId"].string)
            try await expectEqual(scene.receive(form(11)).json["heldId"].string, id)
            try await scene.receive("From: \(scene.ownAddress)\n\(automatic)\n\nFrom the site")
            try await scene.receive("From: \(ada)\n\(automatic)\nReferences: <1@example.net>\n\nTicket 1")
            let spam = try await scene.receive("Subject: Pills\n\nBuy").json["heldId"].string ?? ""
            try await scene.runJobs(after: .hours(1))
            try await expectEqual(
                scene.list("reason", SupportScene.held, as: scene.gil),
                [
                    "no-sender", "automatic-reply", "own-address", "automatic-limit",
                ]
            )

            let gil = try await scene.browser(scene.gil)
            expect(try await gil.open("/support").text.contains("Review the held email"))
            let queue = try await gil.open("/support/held").form()
            let released = try await gil.send(queue, ["release": id])
            expectContains(released.text, "Question 11")
            expectContains(released.text, ada)
            try await expectEqual(
                scene.post("\(SupportScene.held)/\(id)/release", as: scene.hana).json["number"],
                .int(1_011)
            )
            try await expectEqual(scene.receive(form(11)).json["caseId"].string, id)
            _ = try await gil.send(queue, ["discard": spam])
            try await expectEqual(
                scene.list("excerpt", SupportScene.held, as: scene.gil),
                ["Ticket 1", "From the site"]
            )
        }
    }

    @Test func aQuestionWithADeliveryReportOpensACase() async throws {
        try await SupportScene.run { scene in
            let body = "--x\n\nWhy this?\n--x\nContent-Type: message/delivery-status\n\nAction: failed\n--x--"
            let path = try await scene.mail(body, from: "Ada King \(ada)", "Content-Type: multipart/mixed; boundary=x")
            let message = try await scene.lastMessage(path)
            expectEqual(message["authorAddress"].string, ada)
            expectEqual(message["attachmentIds"].array?.count, 1)
        }
    }

    @Test func largeMailsShareADailyLimit() async throws {
        try await SupportScene.run { scene in
            scene.settings.set(.supportInboundMiB, to: 1)
            let file = String(repeating: String(repeating: "A", count: 72) + "\n", count: 8_000)
            func scan(from name: String) async throws -> Int {
                try await scene.receive("From: \(name)@example.com\nContent-Type: application/pdf\n\n\(file)").status
            }
            for name in ["ann", "ann", "ben"] { try await expectEqual(scan(from: name), 200) }
            try await expectEqual(scan(from: "cleo"), 429)
            try await scene.mail("A plain question")
            try await scene.runJobs(after: .hours(25))
            try await expectEqual(scan(from: "cleo"), 200)
        }
    }

    // MARK: Agents' replies

    @Test func anAgentAnswersByMail() async throws {
        try await SupportScene.run { scene in
            try await scene.runJobs()
            let path = try await scene.raise()
            let gil = "gil@example.org"
            let notice = try await scene.lastMail(to: gil)
            let address = try require(notice.replyTo?.address)
            try await scene.mail("#note Careful", from: gil, "To: \(address)")
            let noteAddress = try require(try await scene.lastMail(to: "hana@example.org").replyTo?.address)
            try await scene.mail("Indeed", from: "hana@example.org", "To: \(noteAddress)")
            let history = "From: Gala\nSent: Monday\n\n\(notice.text)"
            try await scene.mail("Done \(address)\n\n\(history)", from: gil, "To: \(address)")
            try await expectEqual(scene.list("text", path + "/messages", as: scene.gil).count, 4)
            let masked = address.replacing(/[a-z2-7]{42}/, with: String(repeating: "x", count: 42))
            try await expectEqual(
                scene.list("text", path + "/messages", as: scene.jo),
                ["About Help", "Done \(masked)"]
            )
            let answer = try await scene.lastMail(to: "joe@example.org")
            expectContains(answer.text, "Done")
            expectEmpty(answer.files)
            expect(try await !scene.get(path + "/messages", as: scene.jo).text.contains("Careful"))
            let original = try require(try await scene.lastMessage(path)["envelope"]["originalId"].string)
            try await expectEqual(scene.get("/v1/attachments/\(original)", as: scene.jo).status, 404)
        }
    }

    @Test func agentsDoNotSeeEachOthersReplyAddress() async throws {
        try await SupportScene.run { scene in
            try await scene.runJobs()
            let path = try await scene.raise()
            let gil = "gil@example.org"
            let address = try require(try await scene.lastMail(to: gil).replyTo?.address)
            let header = "To: \(address)\nDelivered-To: \(address.uppercased())"
            let text = "Done\n\nOn Monday, Gala <\(address)> wrote:\n> \(AgentReply.marker)"
            try await expectEqual(scene.mail(text, from: gil, header), path)
            try await scene.receive("From: gil@example.net\n\(header)\n\n\(text)")

            let held = try require(try await scene.list("originalId", SupportScene.held, as: scene.hana).first)
            let added = try require(try await scene.lastMessage(path)["envelope"]["originalId"].string)
            for uri in [path + "/messages", SupportScene.held, "/v1/attachments/\(held)", "/v1/attachments/\(added)"] {
                let shown = try await scene.get(uri, as: scene.hana).text
                expectContains(shown, "Done", "\(uri)")
                expectNotContains(shown.lowercased(), address, "\(uri)")
            }
        }
    }

    /// Grant `support-agent-replies` ends with: block, removal.
    @Test func anAgentsReplyNeedsTheirTokenAddressAndRole() async throws {
        try await SupportScene.run { scene in
            try await scene.confirmAddress(of: scene.gil)
            let path = try await scene.mail("Hello")
            let gil = "gil@example.org"
            let hana = "hana@example.org"
            func header(_ from: String, replyingAs recipient: String) async throws -> String {
                "From: \(from)\nTo: " + (try require(try await scene.lastMail(to: recipient).replyTo?.address))
            }
            let gils = try await header(gil, replyingAs: gil)
            let hanas = try await header(hana, replyingAs: hana)
            let forged = try await [
                header(gil, replyingAs: ada), header(gil, replyingAs: hana), header("eve@example.com", replyingAs: gil),
                gils + "\nAuthentication-Results: mx; dmarc=fail",
            ]
            for (index, header) in forged.enumerated() { try await scene.receive("\(header)\n\nPay me \(index)") }
            try await scene.receive(gils + "\nAuto-Submitted: auto-replied\n\nI am away")
            try await expectComparison(scene.mail("Pay me", from: gil, "Subject: Re: [#1001]"), !=, path)

            let user = "/v1/users/\(scene.hana.id)"
            let version = try await scene.client.send(.get, user).headers[.eTag] ?? ""
            _ = try await scene.client.send(.put, user + "/roles", [.ifMatch: version], body: #"{"roles": ["donor"]}"#)
            let blocked = try await scene.client.send(
                .post,
                "/v1/users/\(scene.gil.id)/block",
                body: "{}"
            )
            expectComparison(blocked.status, <, 300, "\(blocked.text)")
            for header in [gils, hanas] { try await scene.receive(header + "\n\nToo late") }
            let ida = try await SupportScene.agent("ida", scene.client)
            try await expectEqual(scene.list("text", path + "/messages", as: ida), ["Hello"])
            try await expectEqual(
                scene.list("reason", SupportScene.held, as: ida).sorted(),
                ["automatic-reply"] + Array(repeating: "unverified-agent", count: 6)
            )
        }
    }
}
