package import Testing

/// Like `#expect(throws:)`: expects `body` to throw an error of this type, and returns the error.
@discardableResult
package func expectThrows<Failure: Error, Value>(
    _ expected: Failure.Type,
    _ comment: @autoclosure () -> Comment? = nil,
    sourceLocation: SourceLocation? = nil,
    fileID: StaticString = #fileID,
    filePath: StaticString = #filePath,
    line: Int = #line,
    performing body: () throws -> Value
) -> Failure? {
    let site = CallSite(fileID: fileID, filePath: filePath, line: line)
    do {
        let value = try body()
        site.fail(["returned: \(String(describingForTest: value))"], comment(), at: sourceLocation)
    } catch let error as Failure {
        return error
    } catch {
        site.fail(["thrown: \(error)", "expected: \(expected)"], comment(), at: sourceLocation)
    }
    return nil
}

/// The same, for a `body` that suspends.
@discardableResult
package func expectThrows<Failure: Error, Value>(
    _ expected: Failure.Type,
    _ comment: @autoclosure () -> Comment? = nil,
    sourceLocation: SourceLocation? = nil,
    fileID: StaticString = #fileID,
    filePath: StaticString = #filePath,
    line: Int = #line,
    performing body: () async throws -> Value
) async -> Failure? {
    let site = CallSite(fileID: fileID, filePath: filePath, line: line)
    do {
        let value = try await body()
        site.fail(["returned: \(String(describingForTest: value))"], comment(), at: sourceLocation)
    } catch let error as Failure {
        return error
    } catch {
        site.fail(["thrown: \(error)", "expected: \(expected)"], comment(), at: sourceLocation)
    }
    return nil
}

/// Like `#expect(throws:)`: expects `body` to throw exactly this error, and returns the error.
@discardableResult
package func expectThrows<Failure: Error & Equatable, Value>(
    _ expected: Failure,
    _ comment: @autoclosure () -> Comment? = nil,
    sourceLocation: SourceLocation? = nil,
    fileID: StaticString = #fileID,
    filePath: StaticString = #filePath,
    line: Int = #line,
    performing body: () throws -> Value
) -> Failure? {
    let site = CallSite(fileID: fileID, filePath: filePath, line: line)
    do {
        let value = try body()
        site.fail(["returned: \(String(describingForTest: value))"], comment(), at: sourceLocation)
    } catch let error as Failure where error == expected {
        return error
    } catch {
        site.fail(["thrown: \(error)", "expected: \(expected)"], comment(), at: sourceLocation)
    }
    return nil
}

/// The same, for a `body` that suspends.
@discardableResult
package func expectThrows<Failure: Error & Equatable, Value>(
    _ expected: Failure,
    _ comment: @autoclosure () -> Comment? = nil,
    sourceLocation: SourceLocation? = nil,
    fileID: StaticString = #fileID,
    filePath: StaticString = #filePath,
    line: Int = #line,
    performing body: () async throws -> Value
) async -> Failure? {
    let site = CallSite(fileID: fileID, filePath: filePath, line: line)
    do {
        let value = try await body()
        site.fail(["returned: \(String(describingForTest: value))"], comment(), at: sourceLocation)
    } catch let error as Failure where error == expected {
        return error
    } catch {
        site.fail(["thrown: \(error)", "expected: \(expected)"], comment(), at: sourceLocation)
    }
    return nil
}

/// Expects `body` to return. Unlike a plain `try`, an error does not end the test.
package func expectNoThrow<Value>(
    _ comment: @autoclosure () -> Comment? = nil,
    sourceLocation: SourceLocation? = nil,
    fileID: StaticString = #fileID,
    filePath: StaticString = #filePath,
    line: Int = #line,
    performing body: () throws -> Value
) {
    let site = CallSite(fileID: fileID, filePath: filePath, line: line)
    do {
        _ = try body()
    } catch {
        site.fail(["thrown: \(error)"], comment(), at: sourceLocation)
    }
}

/// The same, for a `body` that suspends.
package func expectNoThrow<Value>(
    _ comment: @autoclosure () -> Comment? = nil,
    sourceLocation: SourceLocation? = nil,
    fileID: StaticString = #fileID,
    filePath: StaticString = #filePath,
    line: Int = #line,
    performing body: () async throws -> Value
) async {
    let site = CallSite(fileID: fileID, filePath: filePath, line: line)
    do {
        _ = try await body()
    } catch {
        site.fail(["thrown: \(error)"], comment(), at: sourceLocation)
    }
}
