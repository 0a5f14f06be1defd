/// systemd's `EnvironmentFile`, with one `NAME=value` on each line. Lines that are not set stay as they are.
struct EnvironmentFile {
    private var lines: [String]

    init(_ text: String) { lines = text.split(separator: "\n").map { String($0) } }

    var text: String { lines.map { $0 + "\n" }.joined() }

    subscript(name: String) -> String? {
        guard let value = lines.last(where: { $0.hasPrefix(name + "=") })?.dropFirst(name.count + 1).trimmed else {
            return nil
        }
        if let literal = value.wholeMatch(of: #/'(.*)'/#) { return literal.1.nonEmpty }
        let unquoted = value.wholeMatch(of: #/"(.*)"/#).map { String($0.1) } ?? value
        return unquoted.replacing(#/\\(.)/#) { $0.1 }.nonEmpty
    }

    mutating func set(_ name: String, _ value: String) {
        guard self[name] != value else { return }
        lines.removeAll { $0.hasPrefix(name + "=") }
        lines.append(name + "=\"" + value.map { "\"\\$`".contains($0) ? "\\\($0)" : "\($0)" }.joined() + "\"")
    }
}
