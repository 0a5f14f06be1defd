import Domain
import Foundation

extension MailPart {
    /// A long subject consists of encoded words (RFC 2047).
    var decodedSubject: String {
        let raw = value("Subject") ?? ""
        guard raw.hasPrefix("=?") else { return raw }
        let words = raw.split(whereSeparator: \.isWhitespace).map { String($0.split(separator: "?")[3]) }
        return String(decoding: words.flatMap { Data(base64Encoded: $0) ?? Data() }, as: UTF8.self)
    }
}
