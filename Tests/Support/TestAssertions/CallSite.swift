private import FoundationEssentials
import Testing

/// The place of an assertion in a test's source.
struct CallSite {
    let fileID: StaticString
    let filePath: StaticString
    let line: Int

    func fail(_ values: [String], _ comment: Comment?, at sourceLocation: SourceLocation?) {
        var lines = ["Expectation failed: \(statement)"] + values
        if let comment { lines.append(comment.rawValue) }
        Issue.record(
            Comment(rawValue: lines.joined(separator: "\n")),
            sourceLocation: sourceLocation
                ?? SourceLocation(fileID: "\(fileID)", filePath: "\(filePath)", line: line, column: 1)
        )
    }

    /// The call's source. The formatter ends a wrapped call with a parenthesis at the indentation of its first line.
    private var statement: String {
        let source = (try? String(contentsOfFile: "\(filePath)", encoding: .utf8)) ?? ""
        let lines = source.split(separator: "\n", omittingEmptySubsequences: false).dropFirst(line - 1)
        guard let first = lines.first else { return "" }
        let indentation = first.prefix(while: \.isWhitespace)
        let end = first.hasSuffix("(") ? lines.firstIndex { $0.hasPrefix("\(indentation))") } : nil
        return lines[...(end ?? lines.startIndex)].map { $0.dropFirst(indentation.count) }.joined(separator: "\n")
    }
}
