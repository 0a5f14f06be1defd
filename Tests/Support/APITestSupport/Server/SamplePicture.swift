import FoundationEssentials
import HTTPTypes

enum SamplePicture {
    /// One translucent pixel.
    static let png = decoded(
        "iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mP8z8BQDwAEhQGAhKmMIQAAAABJRU5ErkJggg=="
    )
    /// Its header announces 30,000 by 30,000 pixels.
    static let hugePNG = decoded(
        "iVBORw0KGgoAAAANSUhEUgAAdTAAAHUwCAIAAADpRW/tAAAAC0lEQVR4nGNggAEAAAoAAX+AdF4AAAAASUVORK5CYII="
    )

    private static func decoded(_ text: String) -> [UInt8] { Array(Data(base64Encoded: text) ?? Data()) }
}

extension TestServer.Client {
    func setPicture(_ bytes: [UInt8], of event: String, as user: TestUser) async throws -> APIResponse {
        let headers: HTTPFields = [.authorization: user.authorization, .contentType: "image/jpeg"]
        // The servers of all concurrent tests share one converter and its queue.
        while true {
            let answer = try await send(.put, "/v1/events/\(event)/picture", headers, body: bytes)
            guard answer.code == "overloaded" else { return answer }
            try await Task.sleep(for: .milliseconds(200))
        }
    }
}
