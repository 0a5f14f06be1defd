package import APIRequestHandling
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
        let isPlain = { (scalar: Unicode.Scalar, others: String) in
            let character = Character(scalar)
            return scalar.isASCII && (character.isLetter || character.isNumber || others.contains(character))
        }
        let ascii = String(name.unicodeScalars.map { isPlain($0, " ()+,-._") ? Character($0) : "_" })
        let encoded = name.utf8.map { byte in
            isPlain(Unicode.Scalar(byte), "-._")
                ? String(Unicode.Scalar(byte)) : (byte < 16 ? "%0" : "%") + String(byte, radix: 16, uppercase: true)
        }
        return "attachment; filename=\"\(ascii)\"; filename*=UTF-8''\(encoded.joined())"
    }
}
