package import Testing

/// Like `#expect`, whose expansion is slow to compile. A failure shows the statement, but not its operands.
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

func operands(_ left: Any, _ right: Any) -> [String] {
    ["left:  \(String(describingForTest: left))", "right: \(String(describingForTest: right))"]
}
