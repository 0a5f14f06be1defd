private import Glibc

/// Chooses the size of a seeded run. `make test` runs the short one, and `make nightly PARTS=long` the long one.
package enum TestTier {
    private static let isLong = getenv("GALA_LONG_TESTS").map { String(cString: $0) } == "1"

    /// - Parameter short: Must include the seeds that once failed, and satisfy the test's assertions about coverage.
    package static func choose<Value>(short: Value, long: Value) -> Value { isLong ? long : short }
}
