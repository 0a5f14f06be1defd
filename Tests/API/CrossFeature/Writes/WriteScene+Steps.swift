import Domain
import DomainHarness
import HTTPTypes
import KVStore
import ModelStore
import PaymentSandbox
import TestAssertions
import Testing

@testable import API
@testable import APIOffice
@testable import APIRequestHandling
@testable import APISiteServices
@testable import APITestSupport

extension WriteScene {
    /// - Throws: ``Refusal`` if the step fails, or its result lacks a member to capture.
    mutating func perform(_ step: WriteStep, for kind: OwnerKind) async throws {
        let target = try filled(step.target)
        let body = try filled(step.body)
        let now = Int64(backend.estimatedNow.milliseconds)
        var result = ReadJSON.null
        sent = nil
        switch step.verb {
        case "owner": try await makeOwner(kind)
        case "user": try await signUp(target)
        case "admin": try await makeAdmin(target)
        case "wait": backend.advance(by: .seconds(try require(Int(target))))
        case "link": result = try await token(inMailTo: target, after: body)
        case "reject-mail": await site.rejectMail(to: target)
        case "text-code": result = .string(String(try await site.textMessages().last?.prefix(6) ?? ""))
        case "app-code": result = .string(try await site.server.code(target))
        case "dispute": result = .string(sandbox.dispute(sandbox.charges(at: now).last?.id ?? "", at: now) ?? "")
        case "stray-charge": result = .string(try await chargeWithoutPayment(at: now))
        case "built-in-top-up": try await topUpWithBuiltInGateway(try require(UserID(target)))
        default: result = try await send(step, to: "/v1" + target, body)
        }
        for (name, path) in step.captures {
            let member = path.reduce(result) { json, part in Int(part).map { json[$0] } ?? json[part] }
            guard let value = result.string ?? member.string ?? member.int?.description else {
                throw Refusal(text: "no \(path) in \(result)")
            }
            variables[name] = value
        }
    }

    func value(of name: String) -> String? {
        switch name {
        case "now": backend.estimatedNow.instant.description
        case "today": String(backend.estimatedNow.instant.description.prefix(10))
        default: variables[name]
        }
    }

    func filled(_ text: String) throws -> String {
        let parts = text.split(separator: "$", omittingEmptySubsequences: false)
        return try parts.dropFirst().reduce(String(parts[0])) { done, part in
            let name = String(part.prefix(while: \.isLetter))
            guard let value = value(of: name) else { throw Refusal(text: "$\(name) is not set") }
            return done + value + part.dropFirst(name.count)
        }
    }

    // MARK: People

    private mutating func makeOwner(_ kind: OwnerKind) async throws {
        guard kind != .operator else {
            variables["owner"] = site.server.admin.id
            variables["org"] = site.server.admin.id
            return
        }
        let owner = try await signUp("owner")
        variables["org"] = owner.id
        guard kind == .organization else { return }
        let made = try await client.send(.post, "/v1/organizations", as: owner, body: #"{"name": "River Homes"}"#)
        variables["org"] = try made.requiredID()
    }

    @discardableResult private mutating func signUp(_ name: String) async throws -> TestUser {
        // Refills the limit per address.
        site.server.advance(seconds: 2)
        let user = try await client.user(name)
        variables[name] = user.id
        variables[name + "Token"] = user.accessToken
        return user
    }

    private mutating func makeAdmin(_ name: String) async throws {
        // Refills the limit per address.
        site.server.advance(seconds: 2)
        var staff = StaffScene(site: site, client: client)
        let admin = try await staff.establishedAdmin(name).user
        variables[name] = admin.id
        variables[name + "Token"] = admin.accessToken
    }

    private func token(inMailTo address: String, after marker: String) async throws -> ReadJSON {
        for mail in try await site.mails(to: address).reversed() {
            guard let range = mail.text.firstRange(of: marker) else { continue }
            let token = mail.text[range.upperBound...].prefix { $0.isLetter || $0.isNumber || "_-.".contains($0) }
            return .string(String(token))
        }
        return .null
    }

    // MARK: Money that no request brings in

    private func chargeWithoutPayment(at now: Int64) async throws -> String {
        let ledger = try await site.server.platform.payments.ledger.id()
        let usd = try require(Currency("USD"))
        return sandbox.chargeForeign(Money(1_250, usd), payment: PaymentID(5), ledger: ledger, at: now)
    }

    private func topUpWithBuiltInGateway(_ user: UserID) async throws {
        let key = RequestKey(caller: user, route: "POST /v1/wallet/top-ups", key: "earlier", fingerprint: [])
        let topUps = TopUps(site.server.platform.services, gateway: SandboxGateway())
        _ = try await topUps.take(Money(1_250, require(Currency("USD"))), from: "tok_ok", once: key) { _ in
            RecordedResponse(status: 201, content: [])
        }
    }

    // MARK: Requests

    private mutating func send(_ step: WriteStep, to uri: String, _ text: String) async throws -> ReadJSON {
        let operation = writes.operation(of: step)
        let caller = step.caller ?? (operation?.access == .admins ? "admin" : "owner")
        let token = if let own = variables[caller + "Token"] { own } else { try await site.server.adminToken() }
        var headers: HTTPFields = [.authorization: "Bearer \(token)"]
        if operation?.hasVersion == true { headers[.ifMatch] = try await version(of: uri, headers) }
        if step.verb == "POST" { headers[.idempotencyKey] = "\(step.origin)-\(backend.commits)" }
        let (body, mediaType) = try content(text, for: operation)
        if operation?.access == .nobody { headers.append(contentsOf: try Self.signatures(of: body)) }
        headers[.contentType] = mediaType
        let method = try require(HTTPRequest.Method(step.verb))
        if EssentialWrites.include(step) { backend.fillDiskToReserve() }
        defer { backend.freeDisk() }
        let response = try await client.send(method, uri, headers, body: body)
        expectComparison(response.status, <, 500, "\(step.origin): \(response.text)")
        guard response.status < 300 else { throw Refusal(text: response.text) }
        sent = SentRequest(method: method, uri: uri, headers: headers, body: body, response: response)
        return response.json
    }

    private func content(
        _ text: String,
        for operation: APIRequestHandling.Operation?
    ) throws -> ([UInt8], mediaType: String?) {
        guard let operation, let mediaType = operation.body?.mediaType else { return ([], nil) }
        if mediaType.hasPrefix("image/") { return (SamplePicture.png, "image/png") }
        let lines = Array(text.replacing(#"\n"#, with: "\n").utf8)
        if text.hasPrefix("From:") { return (lines, "message/rfc822") }
        guard mediaType.hasSuffix("json") else { return (lines, text.hasPrefix("{") ? "application/json" : mediaType) }
        return (Array(operation.smallestBody(with: text, try require(client.contract)).utf8), mediaType)
    }

    /// Returns the entity tag of a resource, or of the nearest one above it that has one.
    private func version(of uri: String, _ headers: HTTPFields) async throws -> String? {
        guard let end = uri.lastIndex(of: "/") else { return nil }
        if let tag = try await client.send(.get, uri, headers).headers[.eTag] { return tag }
        return try await version(of: String(uri[..<end]), headers)
    }

    /// Signs a body as the social gateway, the mail server and the payment gateway would.
    private static func signatures(of body: [UInt8]) throws -> HTTPFields {
        let now = WallClock.now() / 1_000
        let gateway = try require(HTTPField.Name("Stripe-Signature"))
        var headers = TestServer.socialSignature(of: String(decoding: body, as: UTF8.self))
        headers[.galaSignature] = BodySignature.value(for: body, secret: TestServer.inboundSecret, at: now)
        headers[gateway] = BodySignature.value(for: body, secret: CardSettings.secret, at: now)
        return headers
    }
}
