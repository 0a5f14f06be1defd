package import APIRequestHandling
import HTTPTypes
import Hummingbird
import NIOCore

/// A PDF file and its download name.
package struct PDFFile: Sendable {
    /// The name without `.pdf`. It goes into a header unescaped, so the caller must use only letters, digits and
    /// hyphens.
    package let name: String
    package let bytes: [UInt8]

    package init(name: String, bytes: [UInt8]) {
        self.name = name
        self.bytes = bytes
    }
}

extension Reply where Result == PDFFile {
    /// A PDF file, which browsers display inline and save under its name.
    package static var paper: Reply {
        let success = ResponseDescription(
            status: 200,
            about: "A PDF file.",
            schema: .string(),
            mediaType: "application/pdf"
        )
        return Reply([success]) { paper, context in
            let headers: HTTPFields = [
                .contentType: "application/pdf", .cacheControl: "no-store",
                .contentDisposition: "inline; filename=\"\(paper.name).pdf\"", .xContentTypeOptions: "nosniff",
            ]
            let body = try ResponseBody.counted(ByteBuffer(bytes: paper.bytes), against: context.budget)
            return Response(status: .ok, headers: headers, body: body)
        }
    }
}
