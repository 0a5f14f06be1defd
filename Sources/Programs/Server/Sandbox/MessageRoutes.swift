import Domain
import FoundationEssentials
import HTTPTypes
import Hummingbird
import NIOCore
import NIOPosix
import Outbound

/// Stands in for Twilio's Messages API, and for browsers with their push service.
struct MessageRoutes {
    private static let maxPushBytes = 4_096
    /// Recipients that get an error. The numbers are those of Twilio's test credentials.
    private static let refusedNumbers = [
        "+15005550001": (21_211, "Invalid 'To' Phone Number"),
        "+15005550004": (21_610, "Attempt to send to unsubscribed recipient"),
        "+15005550009": (21_614, "'To' number is not a valid mobile number"),
    ]

    let outbox: Outbox
    let threads: NIOThreadPool

    func add(to router: Router<BasicRequestContext>) {
        router.post("/2010-04-01/Accounts/{account}/Messages.json") { request, _ in try await text(request) }
        router.get("/web-push/{name}") { request, context in
            try subscription(request, context.parameters.require("name"))
        }
        router.post("/web-push/{name}") { request, context in
            try await push(request, context.parameters.require("name"))
        }
    }

    // MARK: Twilio

    private func text(_ request: Request) async throws -> Response {
        guard request.headers[.authorization]?.hasPrefix("Basic ") == true else {
            return try failure(20_003, "Authenticate", .unauthorized)
        }
        let form = String(buffer: try await request.body.collect(upTo: 64 << 10))
        let items = URLComponents(string: "?" + form.replacing("+", with: "%20"))?.queryItems ?? []
        let fields = Dictionary(items.map { ($0.name, $0.value ?? "") }) { $1 }
        guard let phone = fields["To"] else { return try failure(21_604, "A 'To' phone number is required") }
        guard let sender = fields["From"] ?? fields["MessagingServiceSid"] else {
            return try failure(21_603, "A 'From' phone number is required")
        }
        guard let body = fields["Body"], !body.isEmpty else { return try failure(21_602, "Message body is required") }
        guard body.utf16.count <= 1_600 else { return try failure(21_617, "The body exceeds the 1600 character limit") }
        if let (code, message) = Self.refusedNumbers[phone] { return try failure(code, message) }
        let details = OutboxItem.Details(
            kind: .sms,
            from: sender,
            to: [phone],
            path: request.uri.path,
            headers: fields["ValidityPeriod"].map { ["validity-period": $0] }
        )
        let item = try await threads.runIfActive { try outbox.keep(details, Array(body.utf8)) }
        let digits = item.id.filter(\.isNumber)
        let sid = "SM" + String(repeating: "0", count: max(0, 32 - digits.count)) + digits
        return try json(["sid": sid, "status": "queued", "to": phone, "body": body], .created)
    }

    private func failure(_ code: Int, _ message: String, _ status: HTTPResponse.Status = .badRequest) throws -> Response
    {
        struct Failure: Encodable {
            let code: Int
            let message: String
            let status: Int
        }
        return try json(Failure(code: code, message: message, status: status.code), status)
    }

    // MARK: Web Push

    /// Returns what `PushSubscription.toJSON()` would in a browser.
    private func subscription(_ request: Request, _ name: String) throws -> Response {
        struct Subscription: Encodable {
            let endpoint: String
            let keys: [String: String]
        }
        let address = try WebPushReceiver(name: name).address(at: origin(request) + request.uri.path)
        let keys = ["p256dh": address.publicKey, "auth": address.secret].mapValues { Base64.encodeForAddresses($0) }
        return try json(Subscription(endpoint: address.endpoint, keys: keys), .ok)
    }

    private func push(_ request: Request, _ name: String) async throws -> Response {
        if name.hasPrefix("gone") { return Response(status: .gone) }
        let now = Instant(milliseconds: UInt64(Date().timeIntervalSince1970 * 1_000))
        guard WebPushReceiver.accepts(request.headers[.authorization] ?? "", origin: origin(request), now: now) else {
            throw HTTPError(.forbidden, message: "The VAPID token is not valid.")
        }
        let body: [UInt8]
        do {
            body = [UInt8](buffer: try await request.body.collect(upTo: Self.maxPushBytes))
        } catch is NIOTooManyBytesError {
            throw HTTPError(.contentTooLarge, message: "The body must be at most \(Self.maxPushBytes) bytes.")
        }
        let headers = Dictionary(request.headers.map { ($0.name.canonicalName, $0.value) }) { $1 }
        guard headers["ttl"].flatMap({ UInt($0) }) != nil, headers["content-encoding"] == "aes128gcm",
            let plaintext = try WebPushReceiver(name: name).decrypt(body)
        else { throw HTTPError(.badRequest, message: "A message needs a TTL, and aes128gcm for this subscription.") }
        let details = OutboxItem.Details(kind: .push, to: [name], path: request.uri.path, headers: headers)
        let item = try await threads.runIfActive { try outbox.keep(details, plaintext) }
        return Response(status: .created, headers: [.location: "/outbox/\(item.id)"])
    }

    private func origin(_ request: Request) -> String { "http://" + (request.head.authority ?? "").lowercased() }

    private func json(_ value: some Encodable, _ status: HTTPResponse.Status) throws -> Response {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        let body = ByteBuffer(bytes: try encoder.encode(value))
        return Response(status: status, headers: [.contentType: "application/json"], body: .init(byteBuffer: body))
    }
}
