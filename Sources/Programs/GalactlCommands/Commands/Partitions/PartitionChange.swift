import FoundationEssentials
import NIOHTTP1

/// A split or merge that the cluster has accepted.
struct PartitionChange: Codable, Equatable {
    let left: String
    let right: String
    /// The first key of the right partition, in hexadecimal.
    let at: String

    private static let pause = Duration.milliseconds(250)
    /// A node may learn of an order and of its result late, so a change counts as abandoned only after so many polls.
    private static let maxPollsWithoutChange = 40

    /// Gives an order that starts a change, or finds it under way.
    static func ordering(
        _ path: String,
        body: [UInt8] = Array("{}".utf8),
        isSafeToRetry: Bool,
        _ cluster: ClusterConnection
    ) async throws -> PartitionChange {
        let headers = [("Content-Type", "application/json")]
        let response = try await cluster.request(
            .POST,
            path,
            headers: headers,
            body: body,
            isSafeToRetry: isSafeToRetry
        )
        guard let change = try? JSONDecoder().decode(PartitionChange.self, from: Data(response.body)) else {
            throw Failure.failed("\(response.endpoint): cannot parse the response; is it a Gala node?")
        }
        return change
    }

    /// Shows the change's progress until a node reports its result and no longer lists it as under way.
    func wait(
        _ cluster: ClusterConnection,
        showsProgress: Bool,
        until hasResult: (ClusterView) -> Bool
    ) async throws {
        var shown: String?
        var pollsWithoutChange = 0
        while true {
            let view = try ClusterView(await cluster.request(.GET, "/v1/cluster"))
            let line = view.underWay?.first { line in
                ["splitting", "merging", "abandoning"].contains { line.hasPrefix("partition \(left) \($0)") }
                    && line.hasSuffix("partition \(right)")
            }
            if line == nil, hasResult(view) { return }
            pollsWithoutChange = line == nil ? pollsWithoutChange + 1 : 0
            guard pollsWithoutChange < Self.maxPollsWithoutChange else {
                throw Failure.failed("the change of partition \(left) was abandoned; see `galactl partition list`")
            }
            if showsProgress, let line, line != shown { printError(line) }
            shown = line
            try await Task.sleep(for: Self.pause)
        }
    }
}
