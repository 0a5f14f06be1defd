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
    CallSite(fileID: fileID, filePath: filePath, line: line).fail([], comment(), at: sourceLocation)
}

/// Like `expect(actual == expected)`, but a failure shows both values.
package func expectEqual<Value: Equatable>(
    _ actual: Value,
    _ expected: Value,
    _ comment: @autoclosure () -> Comment? = nil,
    sourceLocation: SourceLocation? = nil,
    fileID: StaticString = #fileID,
    filePath: StaticString = #filePath,
    line: Int = #line
) {
    guard actual != expected else { return }
    let values = ["actual:   \(String(describingForTest: actual))", "expected: \(String(describingForTest: expected))"]
    CallSite(fileID: fileID, filePath: filePath, line: line).fail(values, comment(), at: sourceLocation)
}

/// Like `expect(left < right)` with any operator, but a failure shows both values.
package func expectComparison<Value>(
    _ left: Value,
    _ holds: (Value, Value) -> Bool,
    _ right: Value,
    _ comment: @autoclosure () -> Comment? = nil,
    sourceLocation: SourceLocation? = nil,
    fileID: StaticString = #fileID,
    filePath: StaticString = #filePath,
    line: Int = #line
) {
    guard !holds(left, right) else { return }
    CallSite(fileID: fileID, filePath: filePath, line: line).fail(operands(left, right), comment(), at: sourceLocation)
}

/// Like `expectComparison`, but a failure also ends the test.
package func requireComparison<Value>(
    _ left: Value,
    _ holds: (Value, Value) -> Bool,
    _ right: Value,
    _ comment: @autoclosure () -> Comment? = nil,
    sourceLocation: SourceLocation? = nil,
    fileID: StaticString = #fileID,
    filePath: StaticString = #filePath,
    line: Int = #line
) throws {
    guard !holds(left, right) else { return }
    CallSite(fileID: fileID, filePath: filePath, line: line).fail(operands(left, right), comment(), at: sourceLocation)
    throw RequirementFailed()
}

/// Like `expect(actual == nil)`, but a failure shows the value.
package func expectNil<Value>(
    _ actual: Value?,
    _ comment: @autoclosure () -> Comment? = nil,
    sourceLocation: SourceLocation? = nil,
    fileID: StaticString = #fileID,
    filePath: StaticString = #filePath,
    line: Int = #line
) {
    guard let actual else { return }
    let values = ["actual: \(String(describingForTest: actual))"]
    CallSite(fileID: fileID, filePath: filePath, line: line).fail(values, comment(), at: sourceLocation)
}

private func operands<Value>(_ left: Value, _ right: Value) -> [String] {
    ["left:  \(String(describingForTest: left))", "right: \(String(describingForTest: right))"]
}

private struct RequirementFailed: Error {}

private struct CallSite {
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
