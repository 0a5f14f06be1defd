/// Collects the validation errors of a request, so that they can all be reported at once.
public struct ValidationErrorCollector {
    /// The errors collected so far.
    public private(set) var faults: [DomainError.Fault] = []

    public init() {}

    /// Records a validation error.
    public mutating func add(_ pointer: String, _ code: String, _ detail: String) {
        faults.append(DomainError.Fault(pointer, code, detail))
    }

    /// Validates a string: its length in grapheme clusters must be in `characters`, its UTF-8 size at most four times
    /// the upper bound, and it must have no control characters (except newlines, if `lines` is true) and no leading or
    /// trailing whitespace.
    public mutating func check(
        _ pointer: String,
        _ text: String,
        characters: ClosedRange<Int>,
        lines: Bool = false
    ) {
        let count = text.count
        if count < characters.lowerBound {
            return add(pointer, "too-short", "must have at least \(characters.lowerBound) characters")
        }
        if count > characters.upperBound || text.utf8.count > 4 * characters.upperBound {
            return add(pointer, "too-long", "must have at most \(characters.upperBound) characters")
        }
        let isControl = { (scalar: Unicode.Scalar) in
            scalar.properties.generalCategory == .control && !(lines && scalar == "\n")
        }
        if text.unicodeScalars.contains(where: isControl) {
            return add(pointer, "control-character", "must have no control characters")
        }
        if text.first?.isWhitespace == true || text.last?.isWhitespace == true {
            add(pointer, "blank-at-end", "must not begin or end with whitespace")
        }
    }

    /// Throws `invalid` if any errors were collected.
    public func finish() throws(DomainError) {
        if !faults.isEmpty { throw .invalid(faults) }
    }
}
