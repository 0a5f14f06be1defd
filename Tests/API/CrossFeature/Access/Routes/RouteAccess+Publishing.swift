import Domain
import HTTPTypes
import TestAssertions
import Testing

@testable import APITestSupport

extension RouteAccess.Part {
    static let publishing = Self(
        table: [
            "POST /v1/events/:event/publish": .users(foreign: 403), "GET /v1/events/:event/qr": .optionalToken,
            "GET /v1/events/:event/picture": .optionalToken, "PUT /v1/events/:event/picture": .users(foreign: 403),
            "DELETE /v1/events/:event/picture": .users(foreign: 403),
            "GET /v1/organizations/:id/drafts": .users(foreign: 403),
        ]
    ) { user, client, ids in
        let answer = try await client.setPicture(SamplePicture.png, of: ids["events"] ?? "", as: user)
        expectEqual(answer.status, 200, "\(answer.text)")
    }
}
