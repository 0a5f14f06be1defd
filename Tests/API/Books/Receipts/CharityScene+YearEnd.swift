import Domain
import HTTPTypes
import TestAssertions
import Testing

@testable import API
@testable import APITestSupport

extension CharityScene {
    /// Runs a task for 2025, and returns the counts that are not zero.
    func yearEnd(_ task: String) async throws -> [String: Int] {
        try await runJobs()
        let revision = try await get(uri + "/year-end?year=2025").json["revision"].int ?? 0
        let started = try await post(
            uri + "/year-end",
            #"{"year": 2025, "task": "\#(task)", "revision": \#(revision)}"#
        )
        try requireComparison(started.status, ==, 202, "\(started.text)")
        for _ in 0..<2 { try await runJobs(after: .seconds(2)) }
        let state = try await get(uri + "/year-end?year=2025").json
        try requireComparison(state["status"].string, ==, "finished")
        try requireComparison(state["reviewed"].int, ==, state["donors"].int)
        let counts = YearEnd.Count.allCases.filter { $0 != .reviewed }.map { ($0.name, Int(state[$0.name].int ?? -1)) }
        return Dictionary(uniqueKeysWithValues: counts.filter { $0.1 != 0 })
    }

    func lacking() async throws -> [LackingDonor]? {
        try await get(uri + "/year-end/donors?year=2025").json["items"].array?.map {
            LackingDonor(name: $0["name"].string, statement: $0["statement"].string)
        }
    }

    func letters() async throws -> String { try await get(uri + "/year-end/letters?year=2025").pdfText }

    func correct(_ donor: String, _ body: String) async throws {
        try await runJobs()
        try await requireComparison(
            client.send(.patch, uri + "/donors/\(donor)", as: owner, body: body).status,
            ==,
            200
        )
    }
}

struct LackingDonor: Equatable {
    let name: String?
    let statement: String?
}
