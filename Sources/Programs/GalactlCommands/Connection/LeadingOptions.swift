/// Allows connection options before the subcommand:
///
///     galactl --output json kv get a --timeout 5   is   galactl kv get a --output json --timeout 5
///
/// The parser accepts them only after it. See ``ConnectionOptions``.
enum LeadingOptions {
    private static let names: Set<String> = [
        "--endpoint", "--token", "--token-file", "--authority", "--output", "--timeout",
    ]

    /// Moves leading options after the subcommand and its arguments, but before other options, so that a repeated
    /// option's last value still wins.
    static func moved(_ arguments: [String]) -> [String] {
        var rest = arguments[...]
        var leading: [String] = []
        while let argument = rest.first, names.contains(name(of: argument)) {
            leading.append(rest.removeFirst())
            // The parser reports a missing value.
            guard !argument.contains("="), let value = rest.first, !value.hasPrefix("-") else { continue }
            leading.append(rest.removeFirst())
        }
        let beforeTerminator = rest.prefix { $0 != "--" }
        let words = beforeTerminator.drop { $0.hasPrefix("-") }
        let index = words.firstIndex { $0.hasPrefix("-") } ?? beforeTerminator.endIndex
        return Array(rest[..<index]) + leading + Array(rest[index...])
    }

    /// Returns the argument without its `=value` suffix.
    private static func name(of argument: String) -> String { String(argument.prefix { $0 != "=" }) }
}
