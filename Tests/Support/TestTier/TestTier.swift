private import Glibc

/// Chooses the size of a seeded run. `make test` runs the short one, and `make nightly PARTS=long` the long one.
package enum TestTier {
    private static let isLong = getenv("GALA_LONG_TESTS").map { String(cString: $0) } == "1"

    /// - Parameter short: Must include the seeds that once failed, and satisfy the test's assertions about coverage.
    package static func choose<Value>(short: Value, long: Value) -> Value { isLong ? long : short }

    /// Returns the seeds that an environment variable selects, or else those of the tier. Each is like `7,20..30`.
    package static func seeds(_ variable: String, short: String, long: String) -> [UInt64] {
        let selection = getenv(variable).map { String(cString: $0) } ?? choose(short: short, long: long)
        return selection.split(separator: ",").flatMap { part in
            let bounds = part.split(separator: ".").compactMap { UInt64($0) }
            guard let first = bounds.min(), let last = bounds.max() else {
                preconditionFailure("\(variable) must be numbers or ranges, such as 7,20..30")
            }
            return first...last
        }
    }
}
