import ArgumentParser
import GalaClient
import NIOHTTP1

struct KeyValueCommands: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "kv",
        abstract: "Read and write keys of the store.",
        discussion:
            "With --namespace or GALA_NAMESPACE, the keys are an application's. Otherwise they are the operators'.",
        subcommands: [
            KeyValueGet.self, KeyValuePut.self, KeyValueDelete.self, KeyValueScan.self, KeyValueTransaction.self,
            KeyValueExport.self, KeyValueImport.self, KeyValueRevert.self,
        ]
    )
}

enum Consistency: String, ExpressibleByArgument, CaseIterable {
    case linearizable
    case stale

    /// Returns the query's parameter, which only the operators' keys have.
    func query(in namespace: NamespaceOptions) throws -> String {
        if namespace.name == nil { return "&consistency=\(rawValue)" }
        guard self == .linearizable else { throw Failure.usage("--consistency must be linearizable in a namespace") }
        return ""
    }
}

/// Preconditions of a write.
struct WriteConditions: ParsableArguments {
    @Option(help: "Apply only if the key has this version.")
    var ifVersion: String?

    func validate() throws {
        if let ifVersion, UInt128(ifVersion) == nil { throw ValidationError("--if-version must be a version number") }
    }

    var headers: [(String, String)] { ifVersion.map { [("If-Match", "\"\($0)\"")] } ?? [] }

    func transaction(on key: ByteString) throws -> Transaction {
        var transaction = Transaction.forOneCall()
        guard let ifVersion else { return transaction }
        guard let version = Timestamp(ifVersion) else { throw Failure.usage("--if-version must be a version number") }
        transaction.check(key, version: version)
        return transaction
    }
}

extension ClusterConnection.Response {
    /// The version from the `ETag` header.
    var version: String? {
        headers.first(name: "ETag").map { tag in String(tag.dropFirst().dropLast()) }
    }
}
