package import Testing

/// Like `#require`: returns the value, or ends the test if it is nil.
package func require<Value>(
    _ value: Value?,
    _ comment: @autoclosure () -> Comment? = nil,
    sourceLocation: SourceLocation? = nil,
    fileID: StaticString = #fileID,
    filePath: StaticString = #filePath,
    line: Int = #line
) throws -> Value {
    if let value { return value }
    CallSite(fileID: fileID, filePath: filePath, line: line).fail([], comment(), at: sourceLocation)
    throw RequirementFailed()
}

/// Like `expect`, but a failure also ends the test.
package func require(
    _ condition: Bool,
    _ comment: @autoclosure () -> Comment? = nil,
    sourceLocation: SourceLocation? = nil,
    fileID: StaticString = #fileID,
    filePath: StaticString = #filePath,
    line: Int = #line
) throws {
    guard !condition else { return }
    CallSite(fileID: fileID, filePath: filePath, line: line).fail([], comment(), at: sourceLocation)
    throw RequirementFailed()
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

private struct RequirementFailed: Error {}
