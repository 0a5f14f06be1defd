import Domain
import HTTPTypes
import KVStore
import TestAssertions
import Testing

@testable import APIOffice
@testable import APIRequestHandling
@testable import APISiteServices
@testable import APITestSupport

/// A meeting of Olga's, to which the user Ada and the guest Gus are invited.
struct InvitationScene: Sendable {
    static let guest = "gus@example.org"
    static let adasAddress = "ada@example.org"

    let site: MailScene
    let client: TestServer.Client
    let olga: TestUser
    let ada: TestUser
    let path: String

    /// - Parameter members: More members of the meeting, each with a leading comma.
    static func run(
        _ members: String = "",
        receivesMail: Bool = true,
        _ script: @Sendable (InvitationScene) async throws -> Void
    ) async throws {
        let site = try await MailScene(receivesMail: receivesMail)
        try await site.test { client in
            let olga = try await client.signedUp("olga", email: "olga@example.org")
            let ada = try await client.signedUp("ada", email: adasAddress)
            let body = #"{"name": "Board", "start": "2090-01-02T10:00", "timeZone": "Europe/Berlin"\#(members)}"#
            let id = try require(try await client.send(.post, "/v1/meetings", as: olga, body: body).json["id"].string)
            let scene = InvitationScene(site: site, client: client, olga: olga, ada: ada, path: "/v1/meetings/\(id)")
            try await scene.confirmAddress(of: olga)
            try await scene.invite(#"{"username": "ada"}, {"username": "olga"}, {"email": "\#(guest)", "name": "Gus"}"#)
            try await script(scene)
        }
    }

    var page: String { String(path.dropFirst("/v1".count)) }

    /// Creates another meeting of Olga's, without attendees.
    func another(start: String = "2090-02-02T10:00", _ members: String = "") async throws -> InvitationScene {
        let body = #"{"name": "Outing", "start": "\#(start)", "timeZone": "UTC"\#(members)}"#
        let path = try require(try await client.send(.post, "/v1/meetings", as: olga, body: body).headers[.location])
        return InvitationScene(site: site, client: client, olga: olga, ada: ada, path: path)
    }

    func confirmAddress(of user: TestUser) async throws {
        let token = try await site.token("welcome", to: user.username + "@example.org")
        try require(
            try await client.post("/v1/users/me/email/confirm", strings: ["token": token], as: user).status < 300
        )
    }

    /// Signs in, by default as Olga.
    func browser(of user: TestUser? = nil) async throws -> Browser {
        try await Browser(client.client, as: user ?? olga)
    }

    /// Returns a list below the meeting, as Olga sees it.
    func items(_ list: String) async throws -> [ReadJSON] {
        try require(try await client.send(.get, path + "/" + list, as: olga).json["items"].array)
    }

    @discardableResult func answer(_ answer: String, as user: TestUser) async throws -> APIResponse {
        try await client.send(.put, path + "/rsvp", as: user, body: #"{"answer": "\#(answer)"}"#)
    }

    /// Returns the API's path for the newest invitation to an address.
    func link(of address: String = guest) async throws -> String {
        try await "/v1/rsvps/" + newest("invited", to: address).token(after: "/rsvps/")
    }

    func invite(_ attendees: String) async throws {
        let answer = try await client.send(
            .post,
            path + "/attendees",
            as: olga,
            body: #"{"attendees": [\#(attendees)]}"#
        )
        try requireComparison(answer.status, ==, 200, "\(answer.text)")
    }

    func change(_ body: String) async throws {
        try await requireComparison(client.patchCurrent(path, body, as: olga).status, ==, 200)
    }

    /// Changes one date, after the earlier mails have left.
    func changeDate(_ slot: String, _ body: String) async throws {
        try await site.advance(seconds: 0)
        let tag = try await client.send(.get, path, as: olga).headers[.eTag]
        let response = try await client.send(.patch, path + "/occurrences/" + slot, as: olga, ifMatch: tag, body: body)
        try requireComparison(response.status, ==, 200, "\(response.text)")
    }

    func guestRecord() async throws -> ReadJSON {
        let items = try await client.send(.get, path + "/attendees", as: olga).json["items"].array
        return try require(items?.first { $0["name"].string == "Gus" })
    }

    func newest(_ kind: String, to address: String = guest) async throws -> MailScene.Mail {
        try require(try await site.mails(to: address, "meeting-" + kind).last, "no \(kind) to \(address)")
    }

    func notices(_ kind: String, of user: TestUser) async throws -> [String] {
        try await site.advance(seconds: 0)
        let page = try await client.send(.get, "/v1/notifications?kind=meeting-\(kind)", as: user)
        return page.json["items"].array?.compactMap { $0["title"].string } ?? []
    }

    /// Replies to an invitation as a calendar program does.
    @discardableResult
    func reply(
        _ status: String,
        to mail: MailScene.Mail,
        minute: Int = 10,
        more: String = "",
        address: (String) -> String = { $0 }
    ) async throws -> Bool {
        let organizer = try require(mail.calendar.line("ORGANIZER")?.split(separator: "mailto:").last)
        let lines = [
            "BEGIN:VCALENDAR", "METHOD:REPLY", "BEGIN:VEVENT", mail.calendar.line("UID") ?? "",
            mail.calendar.line("SEQUENCE") ?? "", "DTSTAMP:20200101T10\(minute)00Z", more,
            "ATTENDEE;PARTSTAT=\(status):mailto:\(mail.recipient)", "END:VEVENT", "END:VCALENDAR",
        ]
        var reply = MeetingReplies.Mail(recipients: ["other@example.org", address(String(organizer))])
        reply.calendar = lines.joined(separator: "\r\n")
        return try await site.server.platform.registry[MeetingReplies.self].take(reply)
    }
}

extension TestServer.Client {
    /// Forwards an email as the mail server does.
    func deliver(_ mail: String) async throws -> APIResponse {
        let time = WallClock.now() / 1_000 + 290
        let signature = BodySignature.value(for: Array(mail.utf8), secret: TestServer.inboundSecret, at: time)
        let headers: HTTPFields = [.authorization: "", .contentType: "message/rfc822", .galaSignature: signature]
        return try await send(.post, "/v1/inbound", headers, body: mail)
    }

    /// Forwards a reply to an invitation, which must not reach the support desk.
    func deliverReply(_ mail: String) async throws {
        try await requireComparison(deliver(mail).text, ==, #"{"result":"ignored"}"#)
    }
}

/// The unfolded lines of an iCalendar object.
struct CalendarLines {
    let all: [String]

    init(_ text: String) { all = text.replacing("\r\n ", with: "").split(separator: "\r\n").map(String.init) }

    func line(_ prefix: String) -> String? { all.first { $0.hasPrefix(prefix) } }

    func count(_ prefix: String) -> Int { all.count { $0.hasPrefix(prefix) } }
}

extension MailScene.Mail {
    var calendar: CalendarLines {
        let encoded = text.firstMatch(of: #/base64\r\n\r\n([^-]*)/#)?.1.filter { !$0.isNewline && $0 != "=" } ?? ""
        return CalendarLines(String(decoding: Base64.decodeWithoutPadding(encoded) ?? [], as: UTF8.self))
    }

    /// Returns the token that follows a part of a link.
    func token(after part: String) -> String {
        text.firstRange(of: part).map { String(text[$0.upperBound...].prefix { $0.isLetter || $0.isNumber }) } ?? ""
    }
}
