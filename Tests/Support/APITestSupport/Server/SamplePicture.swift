import FoundationEssentials
import HTTPTypes

@testable import APISiteServices

enum SamplePicture {
    /// One translucent pixel.
    static let png = decoded(
        "iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mP8z8BQDwAEhQGAhKmMIQAAAABJRU5ErkJggg=="
    )
    /// Its header announces 30,000 by 30,000 pixels.
    static let hugePNG = decoded(
        "iVBORw0KGgoAAAANSUhEUgAAdTAAAHUwCAIAAADpRW/tAAAAC0lEQVR4nGNggAEAAAoAAX+AdF4AAAAASUVORK5CYII="
    )

    /// The servers of all concurrent tests share one converter, whose queue is short. Uploads wait here instead.
    fileprivate static let uploads = ProcessSlots(running: 1, waiting: .max)

    private static func decoded(_ text: String) -> [UInt8] { Array(Data(base64Encoded: text) ?? Data()) }
}

extension TestServer.Client {
    func setPicture(_ bytes: [UInt8], of event: String, as user: TestUser) async throws -> APIResponse {
        let headers: HTTPFields = [.authorization: user.authorization, .contentType: "image/jpeg"]
        return try await SamplePicture.uploads.run {
            try await send(.put, "/v1/events/\(event)/picture", headers, body: bytes)
        }
    }
}
