import Domain
import FoundationEssentials
import HTTPTypes
import KVStore
import MailParsing
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APITestSupport

/// A guess about a mail neither discards nor discloses it.
@Suite struct UncertainMailTests {
    private let ada = SupportScene.ada
    private let gil = "gil@example.org"
    private let rule = "Resent-From: help@example.org\nAuto-Submitted: auto-generated"

    /// The samples that are dropped, with the reason.
    private static let dropped = [
        "postfix-bounce.eml": "A report on a mail that is not a case's may quote a password reset."
    ]

    private static func samples() throws -> [(name: String, text: String)] {
        let tests = (0..<4).reduce(URL(filePath: #filePath)) { url, _ in url.deletingLastPathComponent() }
        let folder = tests.appending(path: "MailParsingTests/Fixtures")
        let names = try FileManager.default.contentsOfDirectory(atPath: folder.path).filter { $0.hasSuffix(".eml") }
        expectComparison(names.count, >=, 14)
        return try names.sorted().map {
            ($0, String(decoding: try Data(contentsOf: folder.appending(path: $0)), as: UTF8.self))
        }
    }

    @Test(arguments: [false, true]) func everySampleIsKept(isForwarded: Bool) async throws {
        try await SupportScene.run { scene in
            for (name, text) in try Self.samples() {
                let sample = text.replacing("answer@gala.example.org", with: "receipt." + scene.ownAddress)
                let response = try await scene.receive((isForwarded ? rule + "\n" : "") + sample)
                let isKept = response.json["caseId"].string != nil || response.json["heldId"].string != nil
                expectEqual(response.status, 200, "\(name): \(response.text)")
                expectEqual(isKept, Self.dropped[name] == nil, "\(name): \(response.text)")
            }
        }
    }

    @Test(arguments: [false, true]) func everySampleToAMeetingIsKept(isForwarded: Bool) async throws {
        try await SupportScene.run { scene in
            let draft = #"{"name": "Board", "start": "2025-07-01T10:00", "timeZone": "UTC"}"#
            let meeting = try require(try await scene.post("/v1/meetings", as: scene.jo, draft).headers[.location])
            try await scene.post(
                meeting + "/attendees",
                as: scene.jo,
                #"{"attendees": [{"email": "\#(ada)", "name": "Ada"}]}"#
            )
            let address = try require(try await scene.lastMail(to: ada).replyTo?.address)
            var count = 0
            for (name, sample) in try Self.samples() {
                let response = try await scene.receive(
                    "Delivered-To: \(address)\n" + (isForwarded ? rule + "\n" : "") + sample
                )
                let messages = try await scene.list("text", meeting + "/messages", as: scene.jo).count
                let isKept =
                    messages > count || (response.json["caseId"].string ?? response.json["heldId"].string) != nil
                expectEqual(isKept, Self.dropped[name] == nil, "\(name): \(response.text)")
                count = messages
            }
            expectComparison(count, >, 0)
        }
    }

    @Test func aHeldAutomaticReplyHasNoGuestsLink() async throws {
        try await SupportScene.run { scene in
            let header =
                "Auto-Submitted: auto-replied\nIn-Reply-To: <1@example.net>\nContent-Transfer-Encoding: quoted-printable"
            _ = try await scene.hold(
                "From: \(ada)\n\(header)\n\nAway\n> https://example.org/rsv=\nps/secretsecretsecretsecret"
            )
            let original = try require(try await scene.list("originalId", SupportScene.held, as: scene.gil).first)
            for uri in [SupportScene.held, "/v1/attachments/\(original)"] {
                let shown = try await scene.get(uri, as: scene.gil).text
                expectContains(shown, ada)
                expectContains(shown, "Away")
                expectNotContains(shown, "secret")
            }
        }
    }

    @Test func agentsSeeNoAccessLinkOnAnyPath() async throws {
        try await SupportScene.run { scene in
            let welcome = try await scene.lastMail(to: "joe@example.org").text
            let link = try require(welcome.firstMatch(of: /\S+token=(\S+)/))
            let url = String(link.0)
            let secret = String(link.1.suffix(16))
            let body = """
                Subject: \(url)
                Content-Type: multipart/mixed; boundary=outer

                --outer
                Content-Type: text/html
                Content-Transfer-Encoding: base64

                \(Data("<a href='\(url)'>Broken</a>".utf8).base64EncodedString())
                --outer
                Content-Type: message/rfc822

                \(try require(scene.mails(to: "joe@example.org").last))
                --outer--
                """
            let headers = ["X-Mailer: Direct", "In-Reply-To: <0@example.com>", rule, "X-Spam-Flag: YES"]
            for (number, header) in headers.enumerated() {
                let result = try await scene.receive(
                    "From: \(ada)\nMessage-ID: <\(number)@example.com>\n\(header)\n\(body)"
                ).json
                var id = result["caseId"].string
                if let held = result["heldId"].string {
                    try await scene.get(SupportScene.held, as: scene.gil).text.expect(has: "token=xxx", lacks: secret)
                    id = try await scene.post("\(SupportScene.held)/\(held)/release", as: scene.gil).json["id"].string
                }
                let path = SupportScene.cases + "/" + (try require(id))
                for uri in [path, path + "/messages"] {
                    try await scene.get(uri, as: scene.gil).text.expect(has: "token=xxx", lacks: secret)
                }
                let message = try await scene.lastMessage(path)
                for file in [message["envelope"]["originalId"].string, message["attachmentIds"].array?.first?.string] {
                    let stored = try await scene.get("/v1/attachments/" + (try require(file)), as: scene.gil).text
                    (stored + ParsedMail(Array(stored.utf8)).text).expect(has: "token=xxx", lacks: secret)
                }
            }
        }
    }

    @Test func aForwardedReplyReopensItsCaseButAVacationReplyDoesNot() async throws {
        try await SupportScene.run { scene in
            let path = try await scene.mail("Hello")
            let reply = "In-Reply-To: <first@example.com>\n"
            try await scene.post(path + "/close", as: scene.gil)
            try await scene.mail("Away", reply + "X-Apple-Action: VACATION")
            try await expectEqual(scene.status(path), "closed")
            try await scene.mail("Still missing", reply + rule)
            try await expectEqual(scene.status(path), "open")
            expect(try await scene.notices(of: scene.gil).contains("[#1001] New message"))
        }
    }

    @Test func automaticRepliesToAccountMailAreDropped() async throws {
        try await SupportScene.run { scene in
            let welcome = try await scene.lastMail(to: "joe@example.org")
            let replies = [(welcome.messageID ?? "", "Away"), ("unknown." + scene.ownAddress, welcome.text)]
            for header in [rule, "Auto-Submitted: auto-replied"] {
                for (id, text) in replies {
                    let response = try await scene.receive(
                        "From: joe@example.org\n\(header)\nIn-Reply-To: <\(id)>\n\n\(text)"
                    )
                    expectEqual(response.text, #"{"result":"ignored"}"#)
                }
            }
        }
    }

    @Test func spamIsHeldAndItsReleaseReopensItsCase() async throws {
        try await SupportScene.run { scene in
            let path = try await scene.mail("Hello")
            try await scene.post(path + "/close", as: scene.gil)
            let before = try await scene.notices(of: scene.gil)
            let held = try await scene.hold("From: \(ada)\nX-Spam-Flag: YES\nSubject: [#1001]\n\nMoney!")
            try await expectEqual(scene.notices(of: scene.gil), before)
            try await scene.post("\(SupportScene.held)/\(held)/release", as: scene.gil)
            try await expectEqual(scene.status(path), "open")
        }
    }

    @Test func anAgentsReplyIsCutAtTheMarkerAndANoteStaysInternal() async throws {
        try await SupportScene.run { scene in
            try await scene.runJobs()
            let path = try await scene.mail("What does\n#note mean?")
            let notice = try await scene.lastMail(to: gil)
            let to = "To: \(notice.replyTo?.address ?? "")"
            let histories = [
                "On Monday, Gala wrote:\n> " + notice.text.replacing("\n", with: "\n> "),
                "From: Gala\nSent: Monday\n\n" + notice.text,
            ]
            let transfer = "We got:\nFrom: A. King\nDate: 1 March\n\nIs it yours?"
            for (history, header) in zip(histories, [to, to + "\n" + rule]) {
                try await scene.mail("\(transfer)\n\n\(history)", from: gil, header)
                let answer = try await scene.lastMessage(path)
                expectEqual(answer["text"].string, transfer)
                expectEqual(answer["internal"], .bool(false))
                try await scene.mail("Hm\n\n\(history)\n\n#note This may be fraud", from: gil, header)
                let note = try await scene.lastMessage(path)
                expectEqual(note["text"].string?.hasSuffix("fraud"), true)
                expectEqual(note["internal"], .bool(true))
            }
            for text in ["Fraud.#note", "“#note” Fraud"] {
                try await scene.mail("\(text)\n\n\(histories[1])", from: gil, to)
                try await expectEqual(scene.lastMessage(path)["internal"], .bool(true))
            }
            for header in [rule, "X-Apple-Action: VACATION"] {
                _ = try await scene.hold("From: \(gil)\n\(to)\n\(header)\n\nAway \(header.count)")
            }
        }
    }

    @Test func aLateReleaseShowsItsText() async throws {
        try await SupportScene.run { scene in
            try await scene.runJobs()
            let path = try await scene.raise()
            let to = "To: \(try await scene.lastMail(to: gil).replyTo?.address ?? "")"
            let id = try await scene.hold("From: \(gil)\n\(to)\n\nPerhaps\n\n> A secret")
            let first = try await scene.browser(scene.gil)
            let second = try await scene.browser(scene.hana)
            let form = try await first.open("/support/held").form()
            let late = try await second.open("/support/held").form()
            for _ in 0..<2 {
                try await expectEqual(first.send(form, ["release": id, "text": "Ask Hana"]).status, 200)
            }
            for (browser, form, text) in [(second, late, "Dear Jo"), (first, form, "Ask Hana")] {
                let refused = try await browser.send(form, ["answer": id, "text": text])
                expectEqual(refused.status, 409)
                refused.html.expect(has: "Your text was not used", text)
            }
            try await expectEqual(scene.list("text", path + "/messages", as: scene.gil), ["About Help", "Ask Hana"])
        }
    }

    @Test func anAnswerWithAnAccessLinkIsHeldUntilTheLinkWorks() async throws {
        try await SupportScene.run { scene in
            try await scene.runJobs()
            let answer = "Open https://example.org/rsvps/" + String(repeating: "secret", count: 7)
            let path = try await scene.mail(answer)
            let to = "To: \(try await scene.lastMail(to: gil).replyTo?.address ?? "")"
            try await scene.mail("Quoted\n\n> \(AgentReply.marker)\n> \(answer)", from: gil, to)
            let id = try await scene.hold("From: \(gil)\n\(to)\n\n\(answer)")
            try await expectEqual(scene.list("reason", SupportScene.held, as: scene.gil), ["masked-link"])
            try await expectEqual(scene.lastMail(to: gil).subject, "[#1001] Your reply was held")

            let browser = try await scene.browser(scene.gil)
            let form = try await browser.open("/support/held").form()
            let refused = try await browser.send(form, ["answer": id, "text": AccessLinks.masked(text: answer)])
            refused.text.expect(has: "Paste it again")
            _ = try await browser.send(form, ["answer": id, "text": answer])

            let unverified = try await scene.hold("From: gil@example.net\n\(to)\n\n\(answer)")
            try await scene.post("\(SupportScene.held)/\(unverified)/release", as: scene.gil)
            let messages = try require(try await scene.get(path + "/messages", as: scene.gil).json["items"].array)
            let visible = messages.dropFirst().filter { $0["internal"] == .bool(false) }
            expectEqual(visible.map { $0["text"].string }, ["Quoted", answer])
        }
    }

    @Test func anAnswerWithAnAccessLinkInAFileIsHeld() async throws {
        try await SupportScene.run { scene in
            try await scene.runJobs()
            _ = try await scene.raise()
            let mail = """
                From: \(gil)
                To: \(try await scene.lastMail(to: gil).replyTo?.address ?? "")
                Content-Type: multipart/mixed; boundary=outer

                --outer

                Here it is
                --outer
                Content-Disposition: attachment; filename=invitation.txt

                https://example.org/rsvps/\(String(repeating: "secret", count: 7))
                --outer--
                """
            let id = try await scene.hold(mail)
            let browser = try await scene.browser(scene.gil)
            let refused = try await browser.send(browser.open("/support/held").form(), ["answer": id, "text": "Kept"])
            refused.html.expect(has: "files no longer works", "Kept")
            try await expectEqual(scene.list("reason", SupportScene.held, as: scene.gil), ["masked-link"])
        }
    }

    @Test func heldAnswersAreReleasedIntoTheirCase() async throws {
        try await SupportScene.run { scene in
            try await scene.runJobs()
            let path = try await scene.raise()
            let to = "To: \(try await scene.lastMail(to: gil).replyTo?.address ?? "")"
            let second = try await scene.hold("From: gil@example.net\n\(to)\n\nFrom home")
            try await expectEqual(scene.lastMail(to: gil).subject, "[#1001] Your reply was held")
            let quoting = try await scene.hold("From: \(gil)\n\(to)\n\nNo\n\n> A secret")
            for id in [second, second, quoting] {
                let released = try await scene.post("\(SupportScene.held)/\(id)/release", as: scene.gil)
                expectEqual(released.json["id"].string, SupportScene.id(in: path), "\(released.text)")
            }
            let edited = try await scene.hold("From: \(gil)\n\(to)\n\nYes\n\n> A secret")
            let browser = try await scene.browser(scene.gil)
            _ = try await browser.send(browser.open("/support/held").form(), ["answer": edited, "text": "Yes"])
            let noted = try await scene.hold("From: \(gil)\n\(to)\n\nPerhaps\n\n> A secret")
            _ = try await browser.send(browser.open("/support/held").form(), ["release": noted, "text": "Ask Hana"])
            try await expectEqual(scene.lastMessage(path)["text"].string, "Ask Hana")

            try await expectEqual(
                scene.list("text", path + "/messages", as: scene.jo),
                ["About Help", "From home", "Yes"]
            )
            expect(try await !scene.get(path + "/messages", as: scene.jo).text.contains("secret"))
        }
    }
}

extension SupportScene {
    /// Returns the id under which a mail is held.
    fileprivate func hold(_ mail: String) async throws -> String {
        let response = try await receive(mail)
        return try require(response.json["heldId"].string, "\(response.text)")
    }
}
