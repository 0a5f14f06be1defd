import APIRequestHandling
import HTTPTypes
import Hummingbird

/// Refuses a query parameter that a key-value route would ignore although it was probably meant to have an effect: one
/// that resembles one of the route's own, or that belongs to another route. Others, such as a cache buster, are
/// ignored, except by the deletion of a range, which refuses every unknown parameter.
struct KnownParameters: Sendable {
    /// Ignoring one of these would change what a request does.
    private static let ofOtherRoutes: Set = [
        "at", "cursor", "end", "idSeconds", "key", "lease", "prefix", "reverse", "start", "stayQueued", "token",
        "ttlSeconds", "waitSeconds",
    ]

    private let names: [String]
    private let refusesAllOthers: Bool

    init(_ names: [String]) {
        self.names = names
        refusesAllOthers = false
    }

    init(of operation: Operation) {
        names =
            operation.query.map(\.name) + (operation.isPage ? ["limit", "cursor"] : [])
            + (operation.acceptsTimestamp ? ["at"] : [])
        // A misspelled bound that was ignored would widen the range, and so delete more keys.
        refusesAllOthers = operation.method == .delete && names.contains("prefix")
    }

    func check(_ request: Request) throws(Problem) {
        guard request.uri.query != nil else { return }
        for name in try Query(of: request).names where !names.contains(name) {
            if !Self.ofOtherRoutes.contains(name) {
                if let meant = names.first(where: { Self.resembles(name, $0) }) {
                    throw .invalid(parameter: name, "is unknown; did you mean \(meant)?")
                }
                guard refusesAllOthers else { continue }
            }
            let known = names.isEmpty ? "none" : names.joined(separator: ", ")
            throw .invalid(parameter: name, "is not a parameter of this request, which takes \(known)")
        }
    }

    /// Whether the names have a word in common, as `leaseId` and `lease`, or differ by a typing error.
    private static func resembles(_ name: String, _ known: String) -> Bool {
        let given = words(of: name)
        let wanted = words(of: known)
        if given.contains(where: wanted.contains) { return true }
        let typed = Array(given.joined())
        let meant = Array(wanted.joined())
        let common = zip(typed, meant).prefix { $0 == $1 }.count
        let a = typed[common...]
        let b = meant[common...]
        let isTransposed = a.prefix(2).elementsEqual(b.prefix(2).reversed()) && a.dropFirst(2) == b.dropFirst(2)
        if isTransposed || a.dropFirst() == b { return true }
        // The cache busters `t` and `rnd` are one letter from `at` and `end`.
        guard meant.count > 3 else { return false }
        return b.isEmpty || a == b.dropFirst() || a.dropFirst() == b.dropFirst()
    }

    /// Splits camel case and at punctuation. The words are in lower case.
    private static func words(of name: String) -> [String] {
        var spaced = ""
        for letter in name {
            if letter.isUppercase, spaced.last?.isLowercase == true { spaced.append(" ") }
            spaced.append(letter)
        }
        return spaced.split { !$0.isLetter }.map { $0.lowercased() }
    }
}
