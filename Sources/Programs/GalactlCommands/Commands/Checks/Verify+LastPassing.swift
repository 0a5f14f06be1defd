import KVStore
import NIOHTTP1

/// `verify --last-passing`. A torn transaction breaks the books from its timestamp on, so the moment can be bisected.
extension Verify {
    enum Verdict {
        case passes
        case fails
        /// The cluster no longer has the data of that time.
        case expired
    }

    private static let precisionMilliseconds: UInt64 = 100

    /// Returns the last time that passes before one that fails, in milliseconds; nil if none that is readable does.
    static func lastPassing(before failing: UInt64, verdict: (UInt64) async throws -> Verdict) async throws -> UInt64? {
        var low = UInt64?.none
        var high = failing
        var passing: UInt64?
        var step: UInt64 = 1_000
        while high - (low ?? 0) > precisionMilliseconds {
            let time = low.map { $0 + (high - $0) / 2 } ?? high - min(step, high)
            switch try await verdict(time) {
            case .passes:
                low = time
                passing = time
            case .expired: low = time
            case .fails:
                high = time
                step = step * 2
            }
        }
        return passing
    }

    /// Returns the report of the last moment that passes.
    ///
    /// - Parameter endpoint: The node that has made the failed report.
    func lastPassing(before failed: Report, at endpoint: String) async throws -> Report {
        var passed: Report?
        try await connection.withCluster(defaultTimeout: Self.defaultTimeout) { cluster in
            _ = try await Self.lastPassing(before: Timestamp(UInt64(failed.at) ?? 0).milliseconds) { time in
                let path = "/v1/verify?at=\(Timestamp(milliseconds: time))"
                let response = try await cluster.request(endpoint, .POST, path, progress: Self.progress(timeLimit: nil))
                if response.status == 410 { return .expired }
                guard response.status == 200 else {
                    throw Failure.unreachable("no verdict: \(ClusterConnection.problem(response))")
                }
                let report = try response.decoded(Report.self)
                printError("\(report.time): " + (report.holds ? "passes" : "\(report.breachCount) rules are broken"))
                if report.holds { passed = report }
                return report.holds ? .passes : .fails
            }
        }
        guard let passed else {
            throw Failure.failed("no moment that the cluster still has passes; restore a backup")
        }
        return passed
    }

    static func advice(returningTo passed: Report, from failed: Report) -> String {
        let lost = BackupTime.duration(from: UInt64(passed.at) ?? 0, to: UInt64(failed.at) ?? 0).components.seconds
        return """

            \(failed.breachCount) rules are broken as of \(failed.time). To return to \(passed.time), which discards
            the writes of the \(lost) s in between, make this backup and restore it into a new cluster:
              galactl backup create FOLDER --at \(passed.at)

            """
    }
}
