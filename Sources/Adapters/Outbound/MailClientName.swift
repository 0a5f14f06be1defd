import Glibc

/// The name that `EHLO` sends. It must be a fully qualified domain name or an address literal (RFC 5321, 4.1.4), and
/// many servers enforce that. libcurl by itself sends only the first label of the machine's name.
enum MailClientName {
    /// The machine's host name; empty if it cannot be read.
    static var machine: String {
        var name = [CChar](repeating: 0, count: 256)
        guard gethostname(&name, 255) == 0 else { return "" }
        return String(decoding: name.prefix { $0 != 0 }.map { UInt8(truncatingIfNeeded: $0) }, as: UTF8.self)
    }

    /// Returns the first fully qualified name in its ASCII form, or an address literal if there is none.
    static func first(of names: [String]) -> String {
        for name in names {
            guard let address = MailCalls.address("x@" + name) else { continue }
            let ascii = address.dropFirst(2).lowercased()
            if isFullyQualified(ascii) { return ascii }
        }
        return "[127.0.0.1]"
    }

    private static func isFullyQualified(_ name: String) -> Bool {
        let labels = name.split(separator: ".", omittingEmptySubsequences: false)
        guard labels.count > 1, let last = labels.last, last.contains(where: \.isLetter) else { return false }
        guard last != "localdomain", last != "localhost", last != "local" else { return false }
        return labels.allSatisfy { label in
            !label.isEmpty && label.allSatisfy { $0.isLetter || $0.isNumber || $0 == "-" }
        }
    }
}
