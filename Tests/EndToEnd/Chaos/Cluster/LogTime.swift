import Glibc

/// Reads a node's wall clock from its log lines: `{"time":"2026-11-21T08:49:37.123Z",…`.
///
/// The `Date` response header is unsuitable: a timer refreshes it, and libfaketime stalls timers when a clock is set
/// back.
enum LogTime {
    private static let member = "\"time\":\""

    /// Seconds since 1970 of the newest lines of a log, the newest last.
    static func newest(_ lines: Int, of path: String) -> [Int] {
        guard let text = Files.readText(path) else { return [] }
        return text.split(separator: "\n").suffix(lines).compactMap(seconds)
    }

    /// Nil for a line without a timestamp.
    static func seconds(of line: Substring) -> Int? {
        guard let rest = line.split(separator: member, maxSplits: 1, omittingEmptySubsequences: false).dropFirst().first
        else { return nil }
        let numbers = rest.prefix { $0 != "\"" && $0 != "." }.split { !$0.isNumber }.compactMap { Int32($0) }
        guard numbers.count == 6 else { return nil }
        var parts = tm()
        parts.tm_year = numbers[0] - 1900
        parts.tm_mon = numbers[1] - 1
        parts.tm_mday = numbers[2]
        parts.tm_hour = numbers[3]
        parts.tm_min = numbers[4]
        parts.tm_sec = numbers[5]
        return timegm(&parts)
    }
}
