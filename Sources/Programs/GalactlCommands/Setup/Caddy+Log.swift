/// Keeps secrets out of Caddy's log, which has the URI and the headers of each request that fails.
///
/// Tokens are in paths, queries, `Referer` and signatures, so both fields are removed whole. Only a global option can
/// filter the error log: a site's `log` directive configures just its access log.
extension Caddy {
    static let logOptions = block(
        "log gala",
        ["include http.log.error http.handlers.reverse_proxy"]
            + block("format filter", ["wrap json"] + block("fields", ["request>uri delete", "request>headers delete"]))
    )

    /// Returns a `Caddyfile` that has a line among its global options. There is at most one such block, and it comes first.
    static func addingGlobalOption(_ option: String, to caddyfile: String) -> String {
        // Also in a comment, for operators whose global options are in an imported file.
        if caddyfile.contains(option) { return caddyfile }
        var lines = caddyfile.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline).map(String.init)
        let code = lines.map { $0.prefix { $0 != "#" }.trimmed }
        guard let first = code.firstIndex(where: { !$0.isEmpty }), code[first] == "{" else {
            return "{\n\t\(option)\n}\n\n" + caddyfile
        }
        lines.insert("\t" + option, at: first + 1)
        return lines.joined(separator: "\n")
    }
}
