import Domain
import DomainHarness
import HTTPTypes
import KVStore
import MailParsing
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APIOffice
@testable import APIRequestHandling
@testable import APITestSupport

/// Mail and chat messages that open and join support cases.
@Suite struct InboundCaseTests {
    @Test func aMailOpensOneCaseHoweverOftenItArrives() async throws {
        try await FileScene.run { scene async throws in
            let body = "--x\n\nHello\n--x\nContent-Disposition: attachment; filename=a.txt\n\nfile\n--x--"
            let header = "Content-Type: multipart/mixed; boundary=x"
            async let first = scene.mail("1", header, body)
            async let second = scene.mail("1", header, body)
            let id = try require(try await first)
            try await expectEqual(second, id)
            try await expectEqual(scene.mail("1", header, body), id)

            let found = try await scene.read(id)
            expectEqual(found.record.requester, .mail("ada@example.org"))
            expectEqual(found.messages.map(\.text), ["Hello"])
            let file = try require(found.messages.first?.attachments.first)
            try await expectEqual(scene.client.send(.get, "/v1/attachments/\(file)").text, "file")
            // The case belongs to the address, not to the account that names it.
            try await expectEqual(scene.download("\(file)", as: scene.client.user("ada")).status, 404)
            try await scene.runJobs(after: .seconds(1_000))
            // The file and the original.
            expectEqual(scene.storedParts, 2)

            try await expectComparison(scene.mail("1", from: "bob@example.org"), !=, id)
            let unnamed = try await scene.mail(nil, "Received: by a")
            try await expectEqual(scene.mail(nil, "Received: by b"), unnamed)
        }
    }

    @Test func onlyTheRequestersReplyJoinsACase() async throws {
        try await FileScene.run { scene async throws in
            let id = try require(try await scene.mail("first"))
            let sent = try require(try await scene.sentMail(to: "ada@example.org").first)
            let clues = [
                "In-Reply-To: \(sent.value("Message-ID") ?? "")", "Cc: \(sent.value("Reply-To") ?? "")",
                "References: <first@example.org> <unknown@example.org>", "Subject: Re: [#1001] Help",
            ]
            let body = "More\n\nOn Monday, Gala wrote:\n> Old"
            for (index, clue) in clues.enumerated() {
                try await expectEqual(scene.mail("own-\(index)", from: "ADA@example.org", clue, body), id, "\(clue)")
                let other = try require(
                    try await scene.mail("other-\(index)", from: "eve\(index)@example.org", clue, body)
                )
                try await expectEqual(scene.read(other).messages.map(\.text), [body])
            }
            try await expectEqual(scene.read(id).messages.map(\.text), ["Hello", "More", "More", "More", "More"])
        }
    }

    @Test func anAccountsCaseIsJoinedOnlyWithAToken() async throws {
        try await FileScene.run { scene async throws in
            let ada = try await scene.client.user("ada")
            let id = try await scene.raiseCase(by: ada)
            let tokens = MailTokens(scene.registry[NotificationSettings.self], secrets: SystemSecrets())
            let answer = "Cc: \(tokens.address("case", [id.rawValue]) ?? "")\nContent-Type: image/png"
            try await expectComparison(scene.mail("1", "Subject: [#1001]"), !=, id)
            try await expectComparison(scene.mail("2", from: "eve@example.org", answer), !=, id)
            try await expectEqual(scene.mail("3", answer), id)
            let message = try require(try await scene.read(id).messages.last)
            expectEqual(message.author.user?.description, ada.id)
            expectEqual(message.text, "(no text)")
            try await expectEqual(scene.download(message.attachments.first?.description, as: ada).text, "Hello")
        }
    }

    @Test func onlyAPersonsReplyReopensACase() async throws {
        try await FileScene.run { scene async throws in
            let id = try require(try await scene.mail("first"))
            let reply = "In-Reply-To: <first@example.org>"
            let automatic = "\nAuto-Submitted: auto-replied"
            try await scene.close(id)
            try await expectEqual(scene.mail("away", reply + automatic), id)
            try await expectEqual(scene.read(id).record.status, .closed)
            try await expectEqual(scene.mail("back", reply), id)
            try await expectEqual(scene.read(id).record.status, .open)

            try await scene.close(id)
            try await scene.runJobs(after: .seconds(31 * 86_400))
            try await expectNil(scene.mail("away again", reply + automatic))
            expect(try await ![nil, id].contains(scene.mail("much later", reply)))
        }
    }

    @Test func programsCannotKeepEachOtherBusy() async throws {
        try await FileScene.run { scene async throws in
            let automatic = "Auto-Submitted: auto-generated"
            let before = scene.server.backend.contents
            let own = scene.registry[NotificationSettings.self].sender.address
            try await expectNil(scene.mail("own", from: own, automatic + "\nGala-Notice: welcome"))
            try await expectNil(scene.mail("report", "Content-Type: multipart/report; boundary=x"))
            try await expectNil(scene.mail("daemon", from: "MAILER-DAEMON@example.org"))
            expectEqual(scene.server.backend.contents, before)
            try await expectNil(scene.mail("away", automatic + "\nIn-Reply-To: <receipt.\(own)>"))
            var opened = 0
            for number in 0..<11 where try await scene.mail("\(number)", automatic) != nil { opened += 1 }
            expectEqual(opened, 10)
            expect(try await scene.sentMail(to: "ada@example.org").isEmpty)
        }
    }

    @Test func forgedSendersCauseABoundedNumberOfMails() async throws {
        try await FileScene.run { scene async throws in
            scene.settings.set(.supportAcknowledgements, to: 2)
            scene.settings.set(.supportMailsPerSender, to: 1)
            expect(try await scene.mail("forged", "Authentication-Results: mx; dmarc=fail") != nil)
            for number in 0..<4 { expect(try await scene.mail("1", from: "victim\(number)@example.org") != nil) }
            try await scene.runJobs()
            expectEqual(scene.outside.mails.map(\.recipient).sorted(), ["victim0@example.org", "victim1@example.org"])
            try await expectEqual(scene.inbound("From: ada+tag@example.org\n\nAgain").code, "rate-limited")
            try await scene.runJobs(after: .seconds(86_401))
            expect(try await scene.mail("next day") != nil)
        }
    }

    @Test func oversizedContentIsAttachedOrNamed() async throws {
        try await FileScene.run { scene async throws in
            scene.settings.set(.attachmentBytes, to: 30_000)
            let text = String(repeating: "a", count: 21_000)
            let files = (0..<21).map { number in
                "--x\nContent-Disposition: attachment; filename=f\(number)\n\n\(number == 0 ? text + text : "a")\n"
            }
            let header = "Subject: \u{7}\(text.prefix(900))\nContent-Type: multipart/mixed; boundary=x"
            let id = try require(try await scene.mail("1", header, "--x\n\n\(text)\n\(files.joined())--x--"))
            let found = try await scene.read(id)
            let message = try require(found.messages.first)
            expectEqual(found.record.subject.count, 200)
            expectEqual(message.attachments.count, 20)
            expectSuffix(message.text, "a…\n\n[Not attached, too large: f0]\n\n[Not attached, too many files: f20]")
            try await expectEqual(scene.client.send(.get, "/v1/attachments/\(message.attachments[0])").text, text)
        }
    }

    @Test func chatMessagesFormAThread() async throws {
        try await FileScene.run { scene async throws in
            let chat = { (members: String) in
                try await scene.inbound(#"{"subject": "", \#(members)}"#, type: "application/json")
            }
            let first = try await chat(#""id": "1", "from": "@ada", "text": " Hi\r\n\tthere\u0007 ""#)
            let id = try require(first.json["caseId"].string.flatMap { SupportCaseID($0) })
            try await expectEqual(chat(#""id": "1", "from": "@ada", "text": "Edited""#).text, first.text)
            try await expectEqual(
                chat(#""id": "2", "from": "@ada", "text": "More", "inReplyTo": "1""#).text,
                first.text
            )
            try await expectComparison(
                chat(#""id": "3", "from": "@eve", "text": "Me", "inReplyTo": "1""#).text,
                !=,
                first.text
            )
            let found = try await scene.read(id)
            expectEqual(found.record.subject, "Hi there")
            expectEqual(found.messages.map(\.text), ["Hi\n there", "More"])
            try await expectEqual(chat(#""from": "@ada", "text": " ""#).json["errors"].array?.count, 2)
            try await expectEqual(chat("").code, "malformed-json")
            try await scene.runJobs()
            expectEmpty(scene.outside.mails)
        }
    }

    @Test func anAccessLinkInAChatIsMasked() async throws {
        try await FileScene.run { scene async throws in
            let link = "https://example.org/rsvps/" + String(repeating: "secret", count: 7)
            let body = #"{"id": "1", "from": "@ada", "subject": "\#(link)", "text": "\#(link)"}"#
            let response = try await scene.inbound(body, type: "application/json")
            let found = try await scene.read(require(response.json["caseId"].string.flatMap { SupportCaseID($0) }))
            for text in [found.record.subject, found.messages[0].text] {
                text.expect(has: "/rsvps/xxx", lacks: "secret")
            }
        }
    }

    @Test func anUnsignedMailIsRefusedBeforeItsSizeIsLookedAt() async throws {
        try await FileScene.run { scene async throws in
            let headers: HTTPFields = [.authorization: "", .contentType: "message/rfc822", .contentLength: "99999999"]
            try await expectEqual(scene.client.send(.post, "/v1/inbound", headers).code, "bad-signature")
        }
    }
}

extension FileScene {
    fileprivate static let agent = Actor(user: UserID(1 << 40), roles: .admin)

    fileprivate func inbound(_ body: String, type: String = "message/rfc822") async throws -> APIResponse {
        // Signed ahead of time, because a loaded machine may take minutes to get to the request.
        let time = WallClock.now() / 1_000 + 290
        let signature = BodySignature.value(for: Array(body.utf8), secret: TestServer.inboundSecret, at: time)
        let headers: HTTPFields = [.authorization: "", .contentType: type, .galaSignature: signature]
        return try await client.send(.post, "/v1/inbound", headers, body: body)
    }

    /// Sends a mail, and returns its case.
    fileprivate func mail(
        _ id: String?,
        from: String = "ada@example.org",
        _ header: String = "Subject: Help",
        _ body: String = "Hello"
    ) async throws -> SupportCaseID? {
        let field = id.map { "Message-ID: <\($0)@example.org>\n" } ?? ""
        let answer = try await inbound("From: Ada <\(from)>\n\(field)\(header)\n\n\(body)")
        expectEqual(answer.status, 200, "\(answer.text)")
        expectEqual(answer.json["result"].string, "ignored", "\(answer.text)")
        return answer.json["caseId"].string.flatMap { SupportCaseID($0) }
    }

    fileprivate func read(_ id: SupportCaseID) async throws -> (record: SupportCase, messages: [SupportMessage]) {
        let reader = try await registry[SupportCases.self].read(id, for: Self.agent)
        return (reader.record, try await reader.messages(PageRequest()).items)
    }

    fileprivate func close(_ id: SupportCaseID) async throws {
        _ = try await registry[SupportCases.self].take(.close, in: id, by: Self.agent, once: nil) { _ in
            RecordedResponse(status: 200, content: [])
        }
    }

    fileprivate func sentMail(to address: String) async throws -> [MailPart] {
        try await runJobs()
        return outside.mails.filter { $0.recipient == address }.map { MailPart($0.message) }
    }
}
