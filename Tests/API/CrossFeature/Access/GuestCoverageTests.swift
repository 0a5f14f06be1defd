import Domain
import DomainHarness
import HTTPTypes
import KVStore
import ModelStore
import PaymentSandbox
import TestAssertions
import Testing

@testable import API
@testable import APITestSupport

/// Fails for a route that takes a user's id and has not decided what it does with a guest user's.
@Suite struct GuestCoverageTests {
    /// These routes attach a user to something, and must treat a guest user like an unknown id.
    private static let forAccounts = [
        "PUT /v1/users/:id/roles": #"{"roles": ["donor", "admin"]}"#,
        "PUT /v1/organizations/:id/members/:user": #"{"role": "owner"}"#,
        "PUT /v1/organizations/:id/associates/:user": #"{"skills": []}"#,
    ]

    @Test func onlyAdminsCanNameAGuestUserAndNobodyCanGiveThemARole() async throws {
        try await GuestScene.run { scene in
            let guest = try await scene.donation(scene.make("/v1/donations", scene.gift(), scene.visit())).donor
            let club = try await scene.make("/v1/organizations", #"{"name": "Club"}"#, scene.organizer.accessToken)
            let account = try await scene.client.user("bert").id
            var client = scene.client
            client.contract = nil
            let rows = RouteAccess.table.keys.filter { $0.contains(":user") || $0.contains("/users/:") }
            expect(Set(Self.forAccounts.keys).isSubset(of: rows))
            for row in rows.sorted() {
                let parts = row.split(separator: " ")
                let body = Self.forAccounts[row]
                let method = try require(HTTPRequest.Method(String(parts[0])))
                let isForAdmins = if case .admins = RouteAccess.table[row] { true } else { false }
                expect(body != nil || isForAdmins || [.get, .delete].contains(method), "list \(row) with a valid body")
                func send(_ user: String) async throws -> APIResponse {
                    var headers: HTTPFields = [.idempotencyKey: user]
                    if !isForAdmins || body == nil { headers[.authorization] = scene.organizer.authorization }
                    if isForAdmins {
                        headers[.ifMatch] = try await client.send(.get, "/v1/users/\(user)").headers[.eTag] ?? "\"1\""
                    }
                    let path = parts[1].replacing("users/:id", with: "users/:user").replacing(":user", with: user)
                    return try await client.send(
                        method,
                        String(path.replacing(":id", with: club)),
                        headers,
                        body: body ?? "{}"
                    )
                }
                try await expectEqual(send("\(guest)").status, send("5").status, "\(row)")
                guard body != nil else { continue }
                let accepted = try await send(account)
                expectComparison(accepted.status, <, 300, "\(row): \(accepted.text)")
            }
        }
    }

    @Test func everyTableWithATypedNameOrAddressIsErasedWithItsGuestUser() async throws {
        try await GuestScene.run { scene in
            let guest = try await scene.donation(scene.history(scene.visit())["donation"] ?? "").donor
            expect(try await !scene.tables(containing: "Vera Verity").contains(Table.users.rawValue))
            try await expectEqual(scene.send(.delete, "/v1/users/\(guest)", scene.client.token).status, 204)
            try await scene.runJobs()
            try await expectEqual(scene.tables(containing: GuestScene.address), [])
            try await expectEqual(scene.tables(containing: "Vera Verity"), [PersonalDataScene.receiptsTable])
        }
    }
}
