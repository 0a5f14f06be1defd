/// Collects the validation errors of a body, so that the client receives them all at once.
package struct ValidationErrors {
    /// Caps the response size, because a body could have thousands of errors.
    package static let limit = 100

    package private(set) var all: [Problem.ValidationError] = []

    package init(all: [Problem.ValidationError] = []) {
        self.all = all
    }

    package var isEmpty: Bool { all.isEmpty }

    /// - Parameter pointer: The location of the error, relative to the value being read.
    package mutating func add(_ detail: String, code: String = "invalid", at pointer: String = "") {
        guard all.count < Self.limit else { return }
        all.append(Problem.ValidationError(place: .pointer(pointer), code: code, detail: detail))
    }

    /// Reads a nested value and prefixes the pointers of its errors with `name`.
    package mutating func within<Value>(
        _ name: @autoclosure () -> String,
        _ read: (inout ValidationErrors) -> Value
    ) -> Value {
        let known = all.count
        let value = read(&self)
        for index in known..<all.count {
            guard case .pointer(let pointer) = all[index].place else { continue }
            all[index] = Problem.ValidationError(
                place: .pointer(JSONPointer.text([name()]) + pointer),
                code: all[index].code,
                detail: all[index].detail
            )
        }
        return value
    }

    package mutating func append(_ others: ValidationErrors) { all += others.all.prefix(Self.limit - all.count) }
}
