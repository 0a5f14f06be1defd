import APIRequestHandling

/// Integer fields.
extension Form {
    package mutating func number(_ name: String, _ label: String, _ range: ClosedRange<Int64>) -> Int64? {
        optional(name, label, IntegerRule(range: range, unit: ""))
    }

    package mutating func requiredNumber(_ name: String, _ label: String, _ range: ClosedRange<Int64>) -> Int64 {
        required(name, label, IntegerRule(range: range, unit: ""))
    }
}
