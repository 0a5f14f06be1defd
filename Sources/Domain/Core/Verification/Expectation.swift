package import KVStore

/// A condition on the entry at another key.
package struct Expectation {
    package let rule: String
    package let key: DomainKey
    /// Describes how the entry violates the condition, or returns nil if it does not.
    let violation: (StoredEntry?) -> String?
    private(set) var isWarning = false

    /// The same condition, whose violation is only one of the ``VerificationReport/warnings``.
    package var asWarning: Expectation {
        var copy = self
        copy.isWarning = true
        return copy
    }

    package init(_ rule: String, _ key: DomainKey, _ violation: @escaping (StoredEntry?) -> String?) {
        self.rule = rule
        self.key = key
        self.violation = violation
    }

    /// Expects a record that satisfies a predicate.
    package init<R: Record>(_ rule: String, _ key: DomainKey, _ label: String, _ holds: @escaping (R) -> Bool) {
        self.init(rule, key) { entry in
            guard let entry else { return "\(label) is missing" }
            guard let stored = try? Stored<R>(entry, at: key.bytes) else { return "\(label) cannot be read" }
            return holds(stored.record) ? nil : "\(label) does not match"
        }
    }

    /// Expects the key to be absent.
    package init(_ rule: String, nothingAt key: DomainKey, _ label: String) {
        self.init(rule, key) { $0 == nil ? nil : "\(label) should not exist" }
    }
}
