import GalaText
package import Hummingbird

/// A request's query. Values are bytes, because store keys can be arbitrary bytes.
///
/// Uses HTML form encoding: `+` is a space, and `%2B` is a plus.
package struct Query {
    private let items: [(name: String, value: [UInt8])]

    package init(of request: Request) throws(Problem) {
        var items: [(name: String, value: [UInt8])] = []
        for part in (request.uri.query ?? "").split(separator: "&") {
            let pieces = part.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
            let text = pieces.count == 2 ? pieces[1] : ""
            guard let name = PercentEncoding.decode(pieces[0].utf8, plusIsSpace: true),
                let value = PercentEncoding.decode(text.utf8, plusIsSpace: true)
            else { throw .malformed("A percent sign in the query is not followed by two hexadecimal digits.") }
            items.append((String(decoding: name, as: UTF8.self), value))
        }
        self.items = items
    }

    package var names: [String] { items.map(\.name) }

    /// Returns a parameter's bytes, or nil if it is absent.
    package func bytes(_ name: String) throws(Problem) -> [UInt8]? {
        let found = items.filter { $0.name == name }
        guard found.count <= 1 else { throw .invalid(parameter: name, "must be given once") }
        return found.first?.value
    }

    /// Returns a parameter as a string, or nil if it is absent.
    package func text(_ name: String) throws(Problem) -> String? {
        guard let bytes = try bytes(name) else { return nil }
        guard let text = String(validating: bytes, as: UTF8.self) else {
            throw .invalid(parameter: name, "must be UTF-8")
        }
        return text
    }

    /// Returns a parameter as an integer within `range`, or nil if it is absent.
    package func int(_ name: String, in range: ClosedRange<Int>) throws(Problem) -> Int? {
        guard let text = try text(name) else { return nil }
        guard let number = Int(text), range.contains(number) else {
            throw .invalid(parameter: name, "must be a whole number from \(range.lowerBound) to \(range.upperBound)")
        }
        return number
    }

    /// Returns whether a parameter is present, with any value.
    package func contains(_ name: String) -> Bool { items.contains { $0.name == name } }
}
