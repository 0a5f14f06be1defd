/// Joins the soft line breaks of `text/plain; format=flowed` (RFC 3676).
enum FlowedText {
    /// - Parameter deletesSpace: The parameter `delsp=yes`: the space before a soft break is not part of the text.
    static func unwrapped(_ text: String, deletesSpace: Bool) -> String {
        var lines: [String] = []
        var openDepth: Int?
        for line in text.split(separator: "\n", omittingEmptySubsequences: false) {
            let depth = line.prefix { $0 == ">" }.count
            var content = line.dropFirst(depth)
            if content.first == " " { content.removeFirst() }
            let isSignatureMark = content == "-- "
            let isSoft = content.last == " " && !isSignatureMark
            if isSoft, deletesSpace { content.removeLast() }
            if openDepth == depth, !isSignatureMark {
                lines[lines.count - 1] += content
            } else {
                lines.append((depth == 0 ? "" : String(repeating: ">", count: depth) + " ") + content)
            }
            openDepth = isSoft ? depth : nil
        }
        return lines.joined(separator: "\n")
    }
}
