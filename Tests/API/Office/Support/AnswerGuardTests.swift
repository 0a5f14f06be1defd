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

/// An agent's answer reaches only the person for whom it was written, and reaches them whole.
@Suite struct AnswerGuardTests {
    /// What happens to Una's case before or after Gil has looked at it.
    enum Change: Sendable {
        case unaWrites
        case vicWrites
        case vicWritesAsCorrespondent
        case givenToVic
        case givenToUna
        case mergedIntoVics
        case mergedIntoUnas
        case mergedIntoHanas
        case assignedToGil
        case assignedToHana
        case erased
    }

    struct Row: Sendable {
        var before: [Change] = []
        var after: [Change] = []
        /// Nil if the answer must be refused.
        var recipient: String?
        /// The page's and the email's reason for a refusal.
        var reasons = (page: "now has another requester", email: "The requester of this case was changed.")
    }

    private static let taken = (page: "Name of hana took this case first", email: "Another agent has this case.")

    private static let rows = [
        // This row needs an acknowledgement, of which an address gets only a few.
        Row(before: [.vicWritesAsCorrespondent], after: [.givenToVic]),
        Row(recipient: Address.una),
        Row(after: [.unaWrites], recipient: Address.una),
        Row(after: [.assignedToGil], recipient: Address.una),
        Row(after: [.mergedIntoUnas], recipient: Address.una),
        Row(after: [.givenToVic, .givenToUna], recipient: Address.una),
        Row(before: [.givenToVic, .vicWrites], recipient: Address.vic),
        Row(after: [.givenToVic]),
        Row(after: [.givenToVic, .vicWrites]),
        Row(after: [.mergedIntoVics]),
        Row(after: [.erased]),
        Row(before: [.givenToVic, .vicWrites], after: [.givenToUna]),
        Row(before: [.assignedToGil], after: [.givenToVic]),
        Row(after: [.assignedToHana], reasons: taken),
        Row(after: [.mergedIntoHanas], reasons: taken),
        Row(before: [.assignedToGil], after: [.assignedToHana], reasons: taken),
    ]

    @Test func thePageAndEmailAcceptTheSameAnswers() async throws {
        try await SupportScene.runDesk { scene in
            let browser = try await scene.browser(scene.gil)
            for (index, row) in Self.rows.enumerated() {
                for isByEmail in [false, true] {
                    let text = "You gave \(index) by \(isByEmail ? "email" : "page")."
                    let path = try await scene.open(for: Address.una)
                    for change in row.before { try await scene.apply(change, to: path) }
                    let notification = try await scene.lastMail(to: Address.gil)
                    expectContains(notification.text, SupportScene.page(path))
                    let form = try await browser.open(SupportScene.page(path)).form()
                    for change in row.after { try await scene.apply(change, to: path) }
                    try await scene.runJobs()

                    if isByEmail {
                        let result = try await scene.reply(text + "\n\n" + notification.quoted, to: notification)
                        if row.recipient == nil { try await scene.expectNote(text, result, because: row.reasons.email) }
                    } else {
                        let page = try await browser.send(form, ["text": text])
                        if row.recipient == nil { page.html.expect(has: row.reasons.page, text) }
                    }
                    try await expectEqual(scene.recipients(of: text), [row.recipient].compactMap(\.self), "\(text)")
                }
            }
        }
    }

    /// The API compares only the requester. A program decides for itself whether to answer in a colleague's case.
    @Test func theAPIRefusesTheSameChangesOfTheRequester() async throws {
        try await SupportScene.runDesk { scene in
            for (index, row) in Self.rows.enumerated() where row.reasons != Self.taken {
                let text = "You gave \(index) by API."
                let path = try await scene.open(for: Address.una)
                for change in row.before { try await scene.apply(change, to: path) }
                let seen = try require(try await scene.get(path, as: scene.gil).json["requesterAddress"].string)
                for change in row.after { try await scene.apply(change, to: path) }

                let body = #"{"text": "\#(text)", "seenRequesterAddress": "\#(seen)"}"#
                let response = try await scene.client.send(.post, path + "/messages", as: scene.gil, body: body)
                expectEqual(response.code, row.recipient == nil ? "requester-changed" : nil, "\(text)")
                try await expectEqual(scene.recipients(of: text), [row.recipient].compactMap(\.self), "\(text)")
            }
        }
    }

    @Test func theAPIComparesTheRequesterOnlyForAnAnswerThatNamesOne() async throws {
        try await SupportScene.runDesk { scene in
            let path = try await scene.open(for: scene.jo.username)
            func status(_ members: String) async throws -> Int {
                let body = #"{"text": "Dear Jo"\#(members)}"#
                return try await scene.client.send(.post, path + "/messages", as: scene.gil, body: body).status
            }
            let seen = #", "seenRequesterId": "\#(scene.jo.id)""#
            try await expectEqual(status(seen), 201)
            try await scene.apply(.givenToVic, to: path)
            try await expectEqual(status(seen), 409)
            try await expectEqual(status(seen + #", "internal": true"#), 201)
            try await expectEqual(status(""), 201)
        }
    }

    @Test func aReplyThatThePageCouldNotHaveMadeBecomesANote() async throws {
        try await SupportScene.runDesk { scene in
            _ = try await scene.open(for: Address.una)
            let notification = try await scene.lastMail(to: Address.gil)
            let address = try require(notification.replyTo?.address)
            let headers = [
                "To: hana@example.org\nCc: \(address)", "To: \(address)\nCc: hana@example.org",
                "To: \(address), hana@example.org", "To: hana@example.org\nDelivered-To: \(address)", "Cc: \(address)",
                "To: \(scene.ownAddress)\nDelivered-To: \(address)",
            ]
            for (index, header) in headers.enumerated() {
                let text = "Is this chargeback \(index)?"
                let result = try await scene.receive("From: \(Address.gil)\n\(header)\n\n\(text)")
                try await scene.expectNote(text, result, because: "had other recipients")
            }
            let files = String(repeating: "--x\nContent-Type: image/png\n\npixels\n", count: 21)
            let type = "Content-Type: multipart/mixed; boundary=x"
            let result = try await scene.reply("--x\n\nAll chargebacks\n\(files)--x--", to: notification, type)
            try await scene.expectNote("All chargebacks", result, because: "too many files")

            try await scene.reply("Why was my chargeback not sent?", to: scene.lastMail(to: Address.gil))
            try await expectEqual(scene.recipients(of: "chargeback"), [])
            try await scene.reply("With a copy for me", to: notification, "Cc: \(Address.gil)")
            try await expectEqual(scene.recipients(of: "With a copy for me"), [Address.una])
        }
    }

    @Test func aQuotationIsRemovedOnlyIfItIsUnchanged() async throws {
        try await SupportScene.runDesk { scene in
            let question = "Which gift was it?\nIs it on https://example.com/gifts or at una@example.com?"
            let parts = "--x\n\n\(question)\n--x\nContent-Type: image/png\n\npixels\n--x--"
            try await scene.mail(parts, from: Address.una, "Content-Type: multipart/mixed; boundary=x")
            let notification = try await scene.lastMail(to: Address.gil)
            let html = try scene.lastHTML()
            let outlook = "From: Gala\nSent: Monday\nSubject: New support case\n\n"
            let plain = "Content-Type: text/plain; charset=utf-8"
            let rich = "Content-Type: text/html; charset=utf-8"
            let forms = [
                (plain, notification.quoted),
                (plain, notification.quoted.replacing("/support/", with: "/sup\n> port/")),
                (
                    plain,
                    outlook + notification.text.replacing(Address.una, with: "\(Address.una)<mailto:\(Address.una)>")
                ),
                (rich, "<div>On Monday, Gala wrote:</div><blockquote>\(html)</blockquote>"),
                (rich, "<hr><div>\(outlook.replacing("\n", with: "<br>"))</div>\(html)"),
            ]
            for (index, (type, quotation)) in forms.enumerated() {
                try await scene.reply("Above \(index).\n\n\(quotation)", to: notification, type)
                try await expectEqual(scene.recipients(of: "Above \(index)."), [Address.una], "\(quotation)")

                for answer in ["The roof", "👍"] {
                    let changed = quotation.replacing("was it?", with: "was it? \(answer)")
                    try await scene.reply("Below \(index).\n\n\(changed)", to: notification, type)
                    let held = try await scene.list("excerpt", SupportScene.held, as: scene.gil)
                    try require(held.first).expect(has: "Below \(index).", answer)
                }
            }
            try await expectEqual(scene.recipients(of: "Below"), [])
            try await expectEqual(scene.lastMail(to: Address.gil).subject, "[#1001] Your reply was held")
        }
    }

    @Test func aHeldAnswerIsNotReleasedToAnotherRequester() async throws {
        try await SupportScene.runDesk { scene in
            let path = try await scene.open(for: Address.una)
            let address = try require(try await scene.lastMail(to: Address.gil).replyTo?.address)
            let result = try await scene.receive("From: gil@example.net\nTo: \(address)\n\nDear Una")
            let id = try require(result.json["heldId"].string)
            try await scene.apply(.givenToVic, to: path)

            let browser = try await scene.browser(scene.gil)
            let form = try await browser.open("/support/held").form()
            let refused = try await browser.send(form, ["answer": id, "text": "Dear Una"])
            refused.html.expect(has: "The requester of this case was changed", "Dear Una")
            try await scene.post("\(SupportScene.held)/\(id)/release", as: scene.gil)
            try await expectEqual(scene.lastMessage(path)["internal"], .bool(true))
            try await expectEqual(scene.recipients(of: "Dear Una"), [])
        }
    }
}

extension ParsedMail {
    fileprivate var quoted: String { "On Monday, Gala wrote:\n> " + text.replacing("\n", with: "\n> ") }
}

private enum Address {
    static let gil = "gil@example.org"
    static let una = "una@example.com"
    static let vic = "vic@example.com"
}

/// A support desk at which Hana changes the cases that Gil answers.
extension SupportScene {
    fileprivate static func runDesk(_ script: @Sendable (SupportScene) async throws -> Void) async throws {
        try await run { scene in
            // An unconfirmed address gets too few emails a day for the table.
            try await scene.confirmAddress(of: scene.gil)
            try await script(scene)
        }
    }

    /// Logs a call, and returns the path of its case.
    fileprivate func open(for requester: String) async throws -> String {
        let body = #"{"requester": "\#(requester)", "subject": "A gift", "text": "How much did I give?"}"#
        let response = try await post("/v1/support/calls", as: hana, body)
        try await runJobs()
        return try require(response.headers[.location], "\(response.text)")
    }

    fileprivate func apply(_ change: AnswerGuardTests.Change, to path: String) async throws {
        switch change {
        case .unaWrites: try await write(in: path, from: Address.una)
        case .vicWritesAsCorrespondent:
            let thread = try require(try await lastMail(to: Address.una).replyTo?.address)
            try await write(in: path, from: Address.una, "Cc: \(Address.vic)\n")
            try await write(in: path, from: Address.vic, "To: \(thread)\n")
        case .vicWrites: try await write(in: path, from: Address.vic)
        case .givenToVic: try await send(.put, path + "/requester", #"{"requester": "\#(Address.vic)"}"#)
        case .givenToUna: try await send(.put, path + "/requester", #"{"requester": "\#(Address.una)"}"#)
        case .mergedIntoVics: try await mergeChangingRequester(path, into: open(for: Address.vic))
        case .mergedIntoUnas: try await mergeChangingRequester(path, into: open(for: Address.una))
        case .mergedIntoHanas:
            let target = try await open(for: Address.una)
            try await assign(target, to: hana)
            try await mergeChangingRequester(path, into: target)
        case .assignedToGil: try await assign(path, to: gil)
        case .assignedToHana: try await assign(path, to: hana)
        case .erased: try await send(.delete, path, nil)
        }
        try await runJobs()
    }

    private func send(_ method: HTTPRequest.Method, _ path: String, _ body: String?) async throws {
        let response = try await client.send(method, path, as: hana, body: body)
        expectComparison(response.status, <, 300, "\(response.text)")
    }

    private func mergeChangingRequester(_ path: String, into target: String) async throws {
        try await send(.post, path + "/merge", #"{"into": "\#(Self.id(in: target))", "changeRequester": true}"#)
    }

    private func assign(_ path: String, to agent: TestUser) async throws {
        try await expectEqual(patch(path, as: hana, #"{"assigneeId": "\#(agent.id)"}"#).status, 200)
    }

    private func write(in path: String, from sender: String, _ headers: String = "") async throws {
        guard case .int(let number) = try await get(path, as: hana).json["number"] else {
            return expect(false, "\(path) has no number")
        }
        let result = try await receive("From: \(sender)\n\(headers)Subject: [#\(number)]\n\nThis is \(sender).")
        expectEqual(result.json["caseId"].string, Self.id(in: path))
    }

    @discardableResult
    fileprivate func reply(
        _ body: String,
        to notification: ParsedMail,
        _ header: String = "Subject: Re"
    ) async throws -> APIResponse {
        try await receive("From: \(Address.gil)\nTo: \(notification.replyTo?.address ?? "")\n\(header)\n\n\(body)")
    }

    /// Returns the requesters who have got a mail with a text.
    fileprivate func recipients(of text: String) async throws -> [String] {
        try await runJobs()
        return [Address.una, Address.vic].filter { mails(to: $0).contains { $0.contains(text) } }
    }

    /// Expects that a reply is a note in its case, and that Gil was told why.
    fileprivate func expectNote(_ text: String, _ result: APIResponse, because reason: String) async throws {
        let id = try require(result.json["caseId"].string, "\(text) \(result.text)")
        let note = try await lastMessage("\(Self.cases)/\(id)")
        expectEqual(note["internal"], .bool(true), "\(text)")
        expectContains(note["text"].string ?? "", text)
        try await lastMail(to: Address.gil).text.expect(has: "Your reply was not sent", reason)
    }

    /// Returns the body of the HTML part of Gil's last mail.
    fileprivate func lastHTML() throws -> String {
        let mail = try require(mails(to: Address.gil).last)
        let download = mail.replacing("Content-Type: text/html", with: "Content-Type: application/octet-stream")
        let html = String(decoding: try require(ParsedMail(Array(download.utf8)).files.first).content, as: UTF8.self)
        return String(try require(html.firstMatch(of: /(?s)<body[^>]*>(.*)<\/body>/)).1)
    }
}
