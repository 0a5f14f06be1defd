package import APIRequestHandling
import GalaText
import HTTPTypes
package import Hummingbird
import NIOCore

extension FileDownload {
    /// Returns a response that browsers save and never display or run. It reads one part at a time.
    package func response(to request: Request, in budget: MemoryBudget) throws(Problem) -> Response {
        var headers: HTTPFields = [
            .contentType: Self.isInert(file.mediaType) ? file.mediaType : FileUpload.unknownMediaType,
            .contentDisposition: Self.disposition(file.name), .cacheControl: "no-store",
            .xContentTypeOptions: "nosniff", .contentSecurityPolicy: "default-src 'none'; sandbox",
            .crossOriginResourcePolicy: "same-origin",
        ]
        if request.method == .head {
            headers[.contentLength] = String(file.bytes)
            return Response(status: .ok, headers: headers)
        }
        let reservation = try budget.reserve(responseBytes: min(file.bytes, AttachmentLimits.partBytes))
        let body = ResponseBody(contentLength: file.bytes) { writer in
            for index in 0..<file.partCount {
                var rest = ByteBuffer(bytes: try await part(index))
                while rest.readableBytes > 0,
                    let chunk = rest.readSlice(length: min(ResponseBody.partBytes, rest.readableBytes))
                {
                    try await writer.write(chunk)
                }
            }
            try await writer.finish(nil)
            withExtendedLifetime(reservation) {}
        }
        return Response(status: .ok, headers: headers, body: body)
    }

    /// Returns whether a page cannot load the type as a script, a style sheet or a document with scripts. Browsers
    /// ignore `Content-Disposition` for such loads, and the pages trust their own origin.
    private static func isInert(_ type: String) -> Bool {
        let families = ["image/", "audio/", "video/", "application/vnd."]
        let others = [
            "application/json", "application/msword", "application/pdf", "application/zip", "message/rfc822",
            "text/calendar", "text/csv", "text/markdown", "text/plain",
        ]
        return others.contains(type) || families.contains { type.hasPrefix($0) } && !type.hasSuffix("+xml")
    }

    /// Returns the header of RFC 6266: the name in UTF-8, after an ASCII form for clients such as curl.
    private static func disposition(_ name: String) -> String {
        let name = name.withoutPathSeparators
        let plain = PercentEncoding.AllowedSet(alphanumericsAnd: " ()+,-._")
        let ascii = String(
            name.unicodeScalars.map { $0.isASCII && plain.contains(UInt8(ascii: $0)) ? Character($0) : "_" }
        )
        let encoded = PercentEncoding.encode(name.utf8, allowing: .portableName)
        return "attachment; filename=\"\(ascii)\"; filename*=UTF-8''\(encoded)"
    }
}
