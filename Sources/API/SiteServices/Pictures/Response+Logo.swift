package import APIRequestHandling
import HTTPTypes
package import Hummingbird

extension Response {
    /// Creates a response with the PNG file of a logo.
    package init(logo png: [UInt8], cacheControl: String, _ budget: MemoryBudget) throws {
        self.init(
            status: .ok,
            headers: [.contentType: "image/png", .cacheControl: cacheControl, .xContentTypeOptions: "nosniff"],
            body: try ResponseBody.counted(ByteBuffer(bytes: png), against: budget)
        )
    }
}
