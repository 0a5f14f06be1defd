import ArgumentParser
import TestAssertions
import Testing

@testable import GalactlCommands

@Suite struct LeadingOptionsTests {
    /// Reorders a space-separated command line as the tool does.
    private static func moved(_ line: String) -> String {
        LeadingOptions.moved(line.split(separator: " ").map(String.init)).joined(separator: " ")
    }

    @Test(arguments: [
        ("--output json status", "status --output json"),
        ("--output=json status", "status --output=json"),
        ("--endpoint http://a:1 --token t --timeout 5 status", "status --endpoint http://a:1 --token t --timeout 5"),
        ("--token t= kv put a b", "kv put a b --token t="),
        ("--output json kv put a -- -b", "kv put a --output json -- -b"),
        ("--output json -- status", "--output json -- status"),
    ])
    func leadingOptionsMoveAfterTheSubcommand(line: String, expected: String) {
        expectEqual(Self.moved(line), expected)
    }

    @Test func leadingOptionsPrecedeTheSubcommandsOptions() throws {
        let line = ["--timeout", "5", "--output", "json", "kv", "get", "a", "--timeout", "7"]
        let moved = LeadingOptions.moved(line)
        expectEqual(moved, ["kv", "get", "a", "--timeout", "5", "--output", "json", "--timeout", "7"])
        let command = try Galactl.parseAsRoot(moved)
        let get = try require(command as? KeyValueGet)
        expectEqual(get.connection.timeout, 7)
        expectEqual(get.connection.output, .json)
    }

    @Test func everySharedOptionMayPrecedeTheSubcommand() throws {
        let line = ["--endpoint", "http://a:1", "--token=t", "--output", "json", "--timeout", "5", "status"]
        let command = try Galactl.parseAsRoot(LeadingOptions.moved(line))
        let status = try require(command as? Status)
        expectEqual(status.connection.endpoint, "http://a:1")
        expectEqual(status.connection.token, "t")
        expectEqual(status.connection.output, .json)
        expectEqual(status.connection.timeout, 5)
    }

    @Test(arguments: [
        "", "status", "status --output json", "--help", "--help kv scan", "--version", "--verbose status",
        "--verbose --output json status", "--outputs json status", "kv put a -- --output json", "--output",
        "--generate-completion-script bash",
    ])
    func otherArgumentsAreUnchanged(line: String) { expectEqual(Self.moved(line), line) }

    @Test func anUnknownOptionStaysInFront() {
        expectEqual(Self.moved("--output json --verbose status"), "--verbose status --output json")
        expectEqual(Self.moved("--output json --help"), "--help --output json")
    }

    @Test(arguments: [
        ["--output"], ["--output", "--token", "t", "status"], ["--output", "xml", "status"],
        ["--authority", "/nowhere/ca.pem", "status"], ["--authority", "/dev/null", "status"],
    ])
    func usageErrorsAreReported(arguments: [String]) {
        let error = expectThrows((any Error).self) {
            try Galactl.parseAsRoot(LeadingOptions.moved(arguments))
        }
        if let error { expectEqual(Galactl.exitCode(for: error), .validationFailure) }
    }
}
