private import FoundationEssentials
package import Testing

/// `#expect` for a condition with `try` or `await`.
///
/// The macro shows no operand values for such a condition, and its expansion is slow to compile.
package func expect(
    _ condition: Bool,
    _ comment: @autoclosure () -> Comment? = nil,
    sourceLocation: SourceLocation? = nil,
    fileID: StaticString = #fileID,
    filePath: StaticString = #filePath,
    line: Int = #line
) {
    guard !condition else { return }
    let source = try? String(contentsOfFile: "\(filePath)", encoding: .utf8)
    let statement = source?.split(separator: "\n", omittingEmptySubsequences: false).dropFirst(line - 1).first ?? ""
    let detail = comment().map { "\n\($0)" } ?? ""
    Issue.record(
        "Expectation failed: \(statement.drop(while: \.isWhitespace))\(detail)",
        sourceLocation: sourceLocation
            ?? SourceLocation(fileID: "\(fileID)", filePath: "\(filePath)", line: line, column: 1)
    )
}
