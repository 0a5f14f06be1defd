import FoundationEssentials

/// The metadata of a received mail or POST request.
struct OutboxItem: Codable, Equatable {
    enum Kind: String, Codable {
        case mail
        case sms
        case push
        case hook
    }

    struct Details: Codable, Equatable {
        var kind: Kind
        /// A mail's envelope.
        var from: String?
        var to: [String]?
        /// A mail's subject.
        var subject: String?
        /// The request path, such as `/hooks/NAME`.
        var path: String?
        /// A post's header fields, names in lower case.
        var headers: [String: String]?
    }

    /// Ascends with time: `20260131T235959123456`, in UTC.
    let id: String
    let receivedAt: Date
    let bytes: Int
    let details: Details

    /// Returns the ID for an item received at `time`.
    static func id(at time: Date) -> String {
        let microseconds = Int((time.timeIntervalSince1970 * 1_000_000).rounded(.down))
        let seconds = Date(timeIntervalSince1970: Double(microseconds / 1_000_000))
        let text = seconds.formatted(.iso8601).filter { !"-:Z".contains($0) }
        let fraction = String(microseconds % 1_000_000)
        return text + String(repeating: "0", count: 6 - fraction.count) + fraction
    }

    /// Returns the next ID by incrementing the digits, for items received in the same microsecond.
    static func id(after text: String) -> String {
        var id = Array(text.utf8)
        for index in id.indices.reversed() where id[index] != UInt8(ascii: "T") {
            if id[index] != UInt8(ascii: "9") {
                id[index] += 1
                break
            }
            id[index] = UInt8(ascii: "0")
        }
        return String(decoding: id, as: UTF8.self)
    }
}
