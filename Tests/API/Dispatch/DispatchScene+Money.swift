import Domain
import HTTPTypes
import KVStore
import TestAssertions
import Testing

@testable import APISiteServices
@testable import APITestSupport
@testable import DomainDispatch

extension DispatchScene {
    var sellerID: String { String(organization.dropFirst("/v1/organizations/".count)) }

    func giveSiteToSeller() async throws { try await client.configure("site.organization", "\"\(sellerID)\"") }

    /// Creates a promo code in USD for the scene's organization.
    @discardableResult
    func promoCode(_ code: String, _ members: String) async throws -> APIResponse {
        let body = #"{"code": "\#(code)", "organizationId": "\#(sellerID)", "currency": "USD", \#(members)}"#
        return try await client.send(.post, "/v1/dispatch/promo-codes", body: body)
    }

    /// Closes an order as a release below level 9 did when a manager confirmed its cash.
    func closeWithGuarantor(_ path: String, _ manager: TestUser) async throws {
        let id = try require(OrderID(String(path.dropFirst("/v1/orders/".count))))
        let user = try require(UserID(manager.id))
        let context = DispatchContext(server.platform.registry)
        _ = try await server.platform.services.database.transact { txn in
            var editor = try await OrderEditor(try require(try await txn.order(id)?.record), context, in: txn)
            editor.order.billing.cashGuarantor = user
            try await editor.close(paidBy: .cash, .paid, by: user)
            try await editor.save()
        }
    }
}
