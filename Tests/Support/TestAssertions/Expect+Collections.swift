package import Testing

/// Like `expect(text.contains(part))`, but a failure shows both.
package func expectContains(
    _ text: some StringProtocol,
    _ part: some StringProtocol,
    _ comment: @autoclosure () -> Comment? = nil,
    sourceLocation: SourceLocation? = nil,
    fileID: StaticString = #fileID,
    filePath: StaticString = #filePath,
    line: Int = #line
) {
    guard !text.contains(part) else { return }
    CallSite(fileID: fileID, filePath: filePath, line: line).fail(operands(text, part), comment(), at: sourceLocation)
}

/// Like `expect(!text.contains(part))`, but a failure shows both.
package func expectNotContains(
    _ text: some StringProtocol,
    _ part: some StringProtocol,
    _ comment: @autoclosure () -> Comment? = nil,
    sourceLocation: SourceLocation? = nil,
    fileID: StaticString = #fileID,
    filePath: StaticString = #filePath,
    line: Int = #line
) {
    guard text.contains(part) else { return }
    CallSite(fileID: fileID, filePath: filePath, line: line).fail(operands(text, part), comment(), at: sourceLocation)
}

/// Like `expect(elements.contains(element))`, but a failure shows both.
package func expectContains<Element: Equatable>(
    _ elements: some Sequence<Element>,
    _ element: Element,
    _ comment: @autoclosure () -> Comment? = nil,
    sourceLocation: SourceLocation? = nil,
    fileID: StaticString = #fileID,
    filePath: StaticString = #filePath,
    line: Int = #line
) {
    guard !elements.contains(element) else { return }
    CallSite(fileID: fileID, filePath: filePath, line: line).fail(
        operands(elements, element),
        comment(),
        at: sourceLocation
    )
}

/// Like `expect(!elements.contains(element))`, but a failure shows both.
package func expectNotContains<Element: Equatable>(
    _ elements: some Sequence<Element>,
    _ element: Element,
    _ comment: @autoclosure () -> Comment? = nil,
    sourceLocation: SourceLocation? = nil,
    fileID: StaticString = #fileID,
    filePath: StaticString = #filePath,
    line: Int = #line
) {
    guard elements.contains(element) else { return }
    CallSite(fileID: fileID, filePath: filePath, line: line).fail(
        operands(elements, element),
        comment(),
        at: sourceLocation
    )
}

/// Like `expect(actual.isEmpty)`, but a failure shows the elements.
package func expectEmpty(
    _ actual: some Collection,
    _ comment: @autoclosure () -> Comment? = nil,
    sourceLocation: SourceLocation? = nil,
    fileID: StaticString = #fileID,
    filePath: StaticString = #filePath,
    line: Int = #line
) {
    guard !actual.isEmpty else { return }
    CallSite(fileID: fileID, filePath: filePath, line: line).fail(
        ["actual: \(String(describingForTest: actual))"],
        comment(),
        at: sourceLocation
    )
}

/// Like `expect(text.hasPrefix(prefix))`, but a failure shows both.
package func expectPrefix(
    _ text: some StringProtocol,
    _ prefix: String,
    _ comment: @autoclosure () -> Comment? = nil,
    sourceLocation: SourceLocation? = nil,
    fileID: StaticString = #fileID,
    filePath: StaticString = #filePath,
    line: Int = #line
) {
    guard !text.hasPrefix(prefix) else { return }
    CallSite(fileID: fileID, filePath: filePath, line: line).fail(operands(text, prefix), comment(), at: sourceLocation)
}

/// Like `expect(text.hasSuffix(suffix))`, but a failure shows both.
package func expectSuffix(
    _ text: some StringProtocol,
    _ suffix: String,
    _ comment: @autoclosure () -> Comment? = nil,
    sourceLocation: SourceLocation? = nil,
    fileID: StaticString = #fileID,
    filePath: StaticString = #filePath,
    line: Int = #line
) {
    guard !text.hasSuffix(suffix) else { return }
    CallSite(fileID: fileID, filePath: filePath, line: line).fail(operands(text, suffix), comment(), at: sourceLocation)
}

/// Like `expect(elements.allSatisfy(holds))`, but a failure shows the first element for which the condition is false.
package func expectAll<Element>(
    _ elements: some Sequence<Element>,
    _ comment: @autoclosure () -> Comment? = nil,
    sourceLocation: SourceLocation? = nil,
    fileID: StaticString = #fileID,
    filePath: StaticString = #filePath,
    line: Int = #line,
    satisfy holds: (Element) -> Bool
) {
    guard let element = elements.first(where: { !holds($0) }) else { return }
    let values = ["element: \(String(describingForTest: element))"]
    CallSite(fileID: fileID, filePath: filePath, line: line).fail(values, comment(), at: sourceLocation)
}
