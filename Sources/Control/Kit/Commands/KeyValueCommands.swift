import ArgumentParser
import NIOHTTP1

struct KeyValueCommands: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "kv",
        abstract: "Read and write keys of the store.",
        subcommands: [
            KeyValueGet.self, KeyValuePut.self, KeyValueDelete.self, KeyValueScan.self, KeyValueTransaction.self,
        ]
    )
}

enum Consistency: String, ExpressibleByArgument, CaseIterable {
    case linearizable
    case stale
}

/// Preconditions of a write.
struct WriteConditions: ParsableArguments {
    @Option(help: "Apply only if the key has this version.")
    var ifVersion: String?

    func validate() throws {
        if let ifVersion, UInt128(ifVersion) == nil { throw ValidationError("--if-version must be a version number") }
    }

    var headers: [(String, String)] { ifVersion.map { [("If-Match", "\"\($0)\"")] } ?? [] }
}

extension ClusterConnection.Response {
    /// The version from the `ETag` header.
    var version: String? {
        headers.first(name: "ETag").map { tag in String(tag.dropFirst().dropLast()) }
    }
}
