import HTTPTypes
import TestAssertions
import Testing

@testable import APITestSupport

extension RouteAccess.Part {
    private static let giftAidPath = "/v1/organizations/:id/gift-aid/"
    private static let giftAidRoutes = [
        "GET declarations", "POST declarations", "GET declarations/:declaration",
        "PUT declarations/:declaration/details",
        "POST declarations/:declaration/cancel", "POST declarations/:declaration/void", "GET next-claim", "GET claims",
        "POST claims", "GET claims/:claim", "GET claims/:claim/schedule.csv", "POST claims/:claim/withdraw",
        "GET exclusions", "PUT exclusions/:gift", "DELETE exclusions/:gift", "PUT claims/:claim/payment",
    ].map { $0.replacing(" ", with: " " + giftAidPath) }

    private static let ownDeclarations: [String: RouteAccess] = [
        "GET /v1/users/me/gift-aid-declarations": .ownData,
        "POST /v1/users/me/gift-aid-declarations/:declaration/cancel": .users(foreign: 404),
    ]

    /// Leaves one gift claimed, and one for the next claim.
    static let giftAid = Self(
        table: giftAidRoutes.reduce(into: ownDeclarations) { $0[$1] = .users(foreign: 403) },
        bodies: [
            "POST \(giftAidPath)declarations": GiftAidScene.paper(for: "5"),
            "PUT \(giftAidPath)declarations/:declaration/details": GiftAidScene.home("A"),
        ],
        loggedReads: ["GET \(giftAidPath)claims/:claim/schedule.csv"]
    ) { user, client, ids in
        func make(_ uri: String, _ body: String) async throws -> String {
            try await client.postOnce(uri, body, as: user).requiredID()
        }
        let organization = try require(ids["organizations"])
        let root = giftAidPath.replacing(":id", with: organization)
        let event = try await make(
            "/v1/events",
            #"{"name": "A", "currency": "GBP", "organizationId": "\#(organization)"}"#
        )
        _ = try await make("/v1/donations", GiftAidScene.cardGift(500, to: event))
        let declaration = try await make(root + "declarations", GiftAidScene.paper(for: user.id))
        ids["declarations"] = declaration
        ids["gift-aid-declarations"] = declaration
        ids["claims"] = try await make(root + "claims", "{}")
        ids["exclusions"] = ids["offline-gifts"]
        _ = try await make("/v1/donations", GiftAidScene.cardGift(600, to: event))
    }
}
