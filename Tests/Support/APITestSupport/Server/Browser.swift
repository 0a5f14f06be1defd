import Glibc
import HTTPTypes
import Hummingbird
import HummingbirdTesting
import NIOConcurrencyHelpers
import NIOCore
import TestAssertions
import Testing

@testable import API
@testable import APIPageFramework

/// A browser without scripts. It keeps cookies, follows redirects and submits forms with their default values.
final class Browser: Sendable {
    private static let confirmation = "/sign-in/confirm"

    private let client: any TestClientProtocol
    private let cookies = NIOLockedValueBox<[String: String]>([:])
    private let password: String?

    /// - Parameter password: Entered whenever a page asks for a recent login. Without it, the test gets that page.
    init(_ client: any TestClientProtocol, confirmingWith password: String? = nil) {
        self.client = client
        self.password = password
    }

    /// Signs in through the sign-in page.
    convenience init(_ client: any TestClientProtocol, username: String, password: String) async throws {
        self.init(client, confirmingWith: password)
        _ = try await send(open("/sign-in").form(), ["username": username, "password": password])
    }

    convenience init(_ client: any TestClientProtocol, as user: TestUser) async throws {
        try await self.init(client, username: user.username, password: user.password)
    }

    /// A loaded page.
    struct Window: Sendable {
        /// The URL after all redirects.
        let address: String
        let status: Int
        let headers: HTTPFields
        let html: String
        private let knownText = NIOLockedValueBox<String?>(nil)

        init(address: String, status: Int, headers: HTTPFields, html: String) {
            self.address = address
            self.status = status
            self.headers = headers
            self.html = html
        }

        /// The visible text, with whitespace collapsed.
        var text: String {
            if let text = knownText.withLockedValue({ $0 }) { return text }
            let words = html.replacing(#/<(script|style)[^>]*>.*?</\1>/#.dotMatchesNewlines(), with: " ")
                .replacing(#/<[^>]*>/#, with: " ")
            let text = Browser.unescaped(words).split(whereSeparator: \.isWhitespace).joined(separator: " ")
            knownText.withLockedValue { $0 = text }
            return text
        }

        /// Returns the form that posts to `action`, by default the page's own URL.
        func form(_ action: String? = nil) throws -> WebForm {
            let target = action ?? String(address.prefix { $0 != "?" })
            let match = html.matches(of: #/<form([^>]*)>(.*?)</form>/#.dotMatchesNewlines()).first { match in
                let form = WebForm(head: String(match.1), body: "", on: address)
                return form.isPost && [target, target + "?send"].contains(form.action)
            }
            let found = match.map { WebForm(head: String($0.1), body: String($0.2), on: address) }
            return try require(found, "no form for \(target) in \(text)")
        }
    }

    /// A form with the fields that a browser would submit.
    struct WebForm: Sendable {
        let action: String
        let isPost: Bool
        var fields: [String: String] = [:]

        init(head: String, body: String, on address: String) {
            isPost = head.contains("method=\"post\"")
            let named = Self.attribute("action", in: head).map(Browser.unescaped)
            let path = String(address.prefix { $0 != "?" })
            action = named.map { $0.hasPrefix("?") ? path + $0 : $0 } ?? path
            for input in body.matches(of: #/<(input|button)\b([^>]*)>/#.matchingSemantics(.unicodeScalar)) {
                let tag = String(input.2)
                guard let name = Self.attribute("name", in: tag) else { continue }
                let value = Self.attribute("value", in: tag).map(Browser.unescaped)
                let isChoice = tag.contains("type=\"radio\"") || tag.contains("type=\"checkbox\"")
                if input.1 == "button" || isChoice && !tag.contains(" checked") { continue }
                fields[name] = value ?? (isChoice ? "on" : "")
            }
            for area in body.matches(of: #/<textarea\b[^>]* name="([^"]*)"[^>]*>(.*?)</textarea>/#.dotMatchesNewlines())
            {
                fields[String(area.1)] = Browser.unescaped(String(area.2))
            }
            for select in body.matches(of: #/<select\b[^>]* name="([^"]*)"[^>]*>(.*?)</select>/#.dotMatchesNewlines()) {
                let options = select.2.matches(of: #/<option([^>]*)>([^<]*)/#)
                let chosen = options.first { $0.1.contains("selected") } ?? options.first
                let value = chosen?.1.firstMatch(of: #/value="([^"]*)"/#)?.1 ?? chosen?.2 ?? ""
                fields[String(select.1)] = Browser.unescaped(String(value))
            }
        }

        /// Avoids a regex literal, which is compiled again at each use.
        private static func attribute(_ name: String, in tag: String) -> String? {
            tag.withCString { text in
                let opening = " \(name)=\""
                guard let start = strstr(text, opening)?.advanced(by: opening.utf8.count) else { return nil }
                let bytes = UnsafeRawBufferPointer(start: start, count: Int(strcspn(start, "\"")))
                return String(decoding: bytes, as: UTF8.self)
            }
        }
    }

    /// Matches by scalar, as browsers do, so that a combining mark does not merge with an entity.
    static func unescaped(_ text: String) -> String {
        guard text.utf8.contains(UInt8(ascii: "&")) else { return text }
        let signs: [Substring: String] = ["lt": "<", "gt": ">", "quot": "\"", "#39": "'", "amp": "&"]
        return text.replacing(#/&(lt|gt|quot|#39|amp);/#.matchingSemantics(.unicodeScalar)) { signs[$0.1] ?? "" }
    }

    func open(_ address: String) async throws -> Window { try await ask(.get, address, nil) }

    /// Expects that each page links to the next.
    func expectLinks(along path: [String]) async throws {
        for (page, next) in zip(path, path.dropFirst()) {
            expectContains(try await open(page).html, "href=\"\(next)\"", "\(page) does not link to \(next)")
        }
    }

    /// Fills in a form and sends it.
    func send(
        _ form: WebForm,
        _ typed: [String: String] = [:],
        headers: HTTPFields = [.fetchSite: "same-origin"]
    ) async throws -> Window {
        let fields = form.fields.merging(typed) { $1 }.map { "\(URLText.encoded($0))=\(URLText.encoded($1))" }
        return try await ask(.post, form.action, Array(fields.joined(separator: "&").utf8), headers)
    }

    /// Sends a form with a file in its field `file`.
    func send(_ form: WebForm, _ typed: [String: String] = [:], file: [UInt8]) async throws -> Window {
        let head = "--Boundary7\r\nContent-Disposition: form-data; name="
        let fields = form.fields.merging(typed) { $1 }.filter { $0.key != "file" }
        let text = fields.map { "\(head)\"\($0)\"\r\n\r\n\($1)\r\n" }.joined()
        let body = Array("\(text)\(head)\"file\"; filename=\"file\"\r\n\r\n".utf8) + file + "\r\n--Boundary7--\r\n".utf8
        let headers: HTTPFields = [.fetchSite: "same-origin", .contentType: "multipart/form-data; boundary=Boundary7"]
        return try await ask(.post, form.action, body, headers)
    }

    /// Signs up a user, and leaves them signed in.
    func signUp(_ username: String, name: String = "Ada") async throws {
        let fields = [
            "name": name, "email": "\(username)@example.org", "username": username,
            "password": "password of \(username)",
        ]
        let window = try await send(open("/sign-up").form(), fields)
        expectEqual(window.address, "/", "\(window.text)")
    }

    /// The session cookie.
    var session: String? {
        get { cookies.withLockedValue { $0["gala"] } }
        set { cookies.withLockedValue { $0["gala"] = newValue } }
    }

    private func ask(
        _ method: HTTPRequest.Method,
        _ address: String,
        _ body: [UInt8]?,
        _ more: HTTPFields = [:]
    ) async throws -> Window {
        let window = try await load(method, address, body, more)
        guard window.status == 403, let password, address != Self.confirmation,
            window.html.contains("action=\"\(Self.confirmation)\"")
        else { return window }
        let confirmed = try await send(window.form(Self.confirmation), ["password": password])
        guard confirmed.status == 200 else { return window }
        if method == .get { return try await load(method, address, body, more) }
        return try await send(confirmed.form(address))
    }

    private func load(
        _ method: HTTPRequest.Method,
        _ address: String,
        _ body: [UInt8]?,
        _ more: HTTPFields = [:]
    ) async throws -> Window {
        var method = method
        var address = address
        var body = body
        for _ in 0..<5 {
            var headers = more
            headers[.accept] = "text/html,application/xhtml+xml"
            headers[.contentType] = body == nil ? nil : more[.contentType] ?? "application/x-www-form-urlencoded"
            let known = cookies.withLockedValue { $0.map { "\($0)=\($1)" } }.joined(separator: "; ")
            if !known.isEmpty { headers[.cookie] = known }
            let response = try await client.executeRequest(
                uri: address,
                method: method,
                headers: headers,
                body: body.map { ByteBuffer(bytes: $0) }
            )
            for cookie in response.headers[values: .setCookie] { keep(cookie) }
            guard [302, 303].contains(response.status.code), let target = response.headers[.location] else {
                let html = String(buffer: response.body)
                return Window(address: address, status: response.status.code, headers: response.headers, html: html)
            }
            // Browsers do not send the fragment.
            method = .get
            address = String(target.prefix { $0 != "#" })
            body = nil
        }
        Issue.record("\(address) redirects in a loop")
        throw CancellationError()
    }

    private func keep(_ cookie: String) {
        let pair = cookie.prefix { $0 != ";" }.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
        let isOver = cookie.contains("Max-Age=0")
        cookies.withLockedValue { $0[String(pair[0])] = isOver ? nil : String(pair[1]) }
    }
}

extension TestServer {
    func browse(_ script: @Sendable (Browser) async throws -> Void) async throws {
        try await test { client async throws in try await script(Browser(client.client)) }
    }
}
