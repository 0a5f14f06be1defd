import ArgumentParser
import TestAssertions
import Testing

@testable import GalactlCommands

@Suite struct DoctorTests {
    private struct Finding: Equatable {
        let mark: String
        /// Nil for the node that the doctor has asked.
        var subject: String?
        let text: String
    }

    private static let uncheckedNode = Finding(
        mark: "warn",
        subject: "node 2",
        text: "its certificates and connections were not checked: add its URL to --endpoint"
    )

    private static let notFound = (404, #"{"type": "urn:gala:problem:not-found", "code": "not-found"}"#)

    private static let cluster = """
        {"cluster": "c", "answeredBy": "1", "level": 8, "partitions": [],
         "nodes": [{"id": "1", "address": "a", "state": "up"},
         {"id": "2", "address": "b", "state": "up"}, {"id": "3", "address": "c", "state": "gone"}]}
        """

    /// Returns the findings other than ok, from node 1 alone.
    private func findings(diagnostics: (status: Int, body: String)) async throws -> [Finding] {
        let node = try ScriptedNode { request in
            switch request {
            case "GET /v1/cluster": (200, Self.cluster)
            case "GET /v1/cluster/diagnostics": diagnostics
            case "GET /v1/cluster/checks": Self.notFound
            default: (200, "")
            }
        }
        defer { node.end() }
        let doctor = try Doctor.parse(["--endpoint", node.endpoint, "--token", "t", "--timeout", "600"])
        return try await doctor.findings().filter { $0.mark != "ok" }.map { finding in
            let subject = finding.subject == node.endpoint ? nil : finding.subject
            return Finding(mark: finding.mark, subject: subject, text: finding.text)
        }
    }

    @Test func aNodesOwnFindingsAreShown() async throws {
        let checks = """
            {"checks": [{"name": "peers", "status": "failed", "detail": "no node 2"},
             {"name": "node-certificate", "status": "warning", "detail": "soon"},
             {"name": "node-authority", "status": "ok", "detail": "valid"}]}
            """
        try await expectEqual(
            findings(diagnostics: (200, checks)),
            [
                Finding(mark: "!!", text: "peers: no node 2"),
                Finding(mark: "warn", text: "node-certificate: soon"),
                Self.uncheckedNode,
            ]
        )
    }

    @Test(arguments: [true, false]) func aWarningFailsOnlyAStrictRun(isStrict: Bool) async throws {
        let warning = #"{"name": "a", "status": "warning", "detail": "set it"}"#
        let node = try ScriptedNode { request in
            switch request {
            case "GET /v1/cluster":
                (200, #"{"cluster": "c", "answeredBy": "1", "level": 8, "partitions": [], "nodes": []}"#)
            case "GET /v1/cluster/diagnostics": (200, #"{"checks": []}"#)
            case "GET /v1/cluster/checks": (200, #"{"checks": [\#(warning)]}"#)
            default: (200, "")
            }
        }
        defer { node.end() }
        var doctor = try Doctor.parse(["--endpoint", node.endpoint, "--token", "t", "--timeout", "600"])
        doctor.strict = isStrict
        let warnings = try await doctor.findings().filter(\.isWarning).map(\.text)
        expectEqual(warnings, ["a: set it"])
        if !isStrict { return try await doctor.run() }
        await expectThrows(Failure.self) { [doctor] in try await doctor.run() }
    }

    @Test func theTableHasOneLineForAllHealthyPartitions() {
        let findings = [
            Doctor.Finding(subject: "a", isGood: true, text: "partition-1-leader: node 1, term 2"),
            Doctor.Finding(subject: "a", isGood: false, text: "partition-2-leader: none known"),
            Doctor.Finding(subject: "partition 1", isGood: true, text: "node 1 leads it in term 2"),
            Doctor.Finding(subject: "partition 2", isGood: true, text: "node 3 leads it in term 4"),
            Doctor.Finding(subject: "set-up", isGood: true, text: "mail: works"),
        ]
        expectEqual(
            Doctor.summarized(findings).map(\.text),
            [
                "partition-2-leader: none known", "1 of 2 have a leader that every checked node knows", "mail: works",
            ]
        )
    }
}
