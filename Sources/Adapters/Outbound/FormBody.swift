import GalaText

/// A body of the type `application/x-www-form-urlencoded`.
enum FormBody {
    static func encode(_ fields: [(String, String)]) -> [UInt8] {
        Array(fields.map { "\($0)=\(escape($1))" }.joined(separator: "&").utf8)
    }

    private static func escape(_ text: String) -> String {
        PercentEncoding.encode(text.utf8, allowing: .unreserved).replacing("%20", with: "+")
    }
}
