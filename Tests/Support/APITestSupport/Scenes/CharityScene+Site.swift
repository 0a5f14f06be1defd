import HTTPTypes
import Testing

extension CharityScene {
    /// Gives the site to River Homes, or makes it a platform again.
    @discardableResult func ownSite(_ isOwn: Bool = true, expecting status: Int = 200) async throws -> APIResponse {
        try await client.configure("site.organization", "\"\(isOwn ? organization : "")\"", expecting: status)
    }

    var siteKind: String? { get async throws { try await get("/v1/site").json["kind"].string } }

    func personalCause(_ name: String, of user: TestUser) async throws -> String {
        try await create("/v1/events", #"{"name": "\#(name)", "currency": "USD"}"#, as: user)
    }

    /// Gives $10 from the owner's wallet.
    @discardableResult func fund(cause: String) async throws -> String {
        try await create("/v1/wallet/top-ups", #"{"amount": 1000, "currency": "USD", "source": "tok_ok"}"#)
        let shares = #""allocations": [{"eventId": "\#(cause)", "amount": 1000}]"#
        return try await create("/v1/donations", #"{\#(shares), "currency": "USD", "source": {"type": "wallet"}}"#)
    }

    func askForPayout(_ amount: Int, of cause: String, as user: TestUser? = nil) async throws -> APIResponse {
        let body = #"{"from": "gifts", "amount": \#(amount), "bankAccount": "A"}"#
        return try await post("/v1/events/\(cause)/payouts", body, as: user)
    }

    func setupCheck(_ name: String) async throws -> String? {
        let checks = try await client.send(.get, "/v1/cluster/checks").json["checks"].array ?? []
        return checks.first { $0["name"].string == name }?["status"].string
    }
}
