import ArgumentParser
import GalaText
import NIOHTTP1

extension NodeCommands {
    struct Join: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "join",
            abstract: "Give a number to a new node, and write the files that it starts from.",
            discussion: """
                Start the node with `cd DIRECTORY && gala --config node.json`. It then receives its share of the replicas; \
                `galactl status` shows the progress. Repeating the command with the same directory continues it.

                EXAMPLE
                  galactl node join --directory node4 --security security --listen 0.0.0.0:7101 \\
                    --http 0.0.0.0:7001 --host node4.example.org
                """
        )

        @Option(help: ArgumentHelp("The listen address for other nodes.", valueName: "host:port"))
        var listen: String
        @Option(help: ArgumentHelp("The listen address for HTTP.", valueName: "host:port"))
        var http: String
        @Option(help: "The node's failure domain. The votes of each partition are spread over the zones.")
        var zone: String?
        @OptionGroup var files: NodeFiles
        @OptionGroup var connection: ConnectionOptions

        func validate() throws { _ = try address() }

        /// The address that other nodes connect to.
        func address() throws -> String {
            guard let own = HostAndPort(listen) else { throw ValidationError("--listen must be HOST:PORT") }
            guard HostAndPort(http) != nil else { throw ValidationError("--http must be HOST:PORT") }
            guard http != listen else { throw ValidationError("--http must differ from --listen") }
            guard own.isWildcard else { return listen }
            guard let host = files.host.first else {
                throw ValidationError("--host must say where other nodes reach a node that listens on \(own.host)")
            }
            return HostAndPort(host: host, port: own.port).description
        }

        func run() async throws {
            struct Request: Encodable {
                let address: String
                let http: String
                let zone: String?
            }
            let request = Request(address: try address(), http: http, zone: zone)
            try await files.addNode(connection, order: "join \(request.address) \(http) \(zone ?? "")", listen: listen)
            {
                try await $0.post("/v1/cluster/nodes", request, key: $1)
            }
        }
    }

    struct Replace: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "replace",
            abstract: "Give up a node whose data is lost, and write the files of a new node in its place.",
            discussion: """
                The old node must be stopped. It is gone afterwards, and can never start again. The new node has a new \
                number, and the old one's addresses and zone. Start it on an empty data directory with \
                `cd DIRECTORY && gala --config node.json`. Repeating the command with the same directory continues it.

                EXAMPLE
                  galactl node replace 2 --directory node4 --security security
                """
        )

        @Argument(help: "The ID of the lost node.")
        var node: UInt64
        @Option(help: ArgumentHelp("The listen address for HTTP. Default: the lost node's.", valueName: "host:port"))
        var http: String?
        @OptionGroup var files: NodeFiles
        @OptionGroup var confirmation: Confirmation
        @OptionGroup var connection: ConnectionOptions

        func validate() throws {
            if let http, HostAndPort(http) == nil { throw ValidationError("--http must be HOST:PORT") }
        }

        func run() async throws {
            try confirmation.require("Give up node \(node)? It can never start again.")
            try await files.addNode(connection, order: "replace \(node)", http: http) { cluster, key in
                let headers = [("Idempotency-Key", key)]
                let path = "/v1/cluster/nodes/\(node)/replace"
                return try await cluster.request(.POST, path, headers: headers, isSafeToRetry: true)
            }
        }
    }
}

extension HostAndPort {
    /// Whether the host is one that a node can listen on. A name may stand for a proxy or a translated address.
    var isLiteral: Bool { host == "localhost" || host.contains(":") || host.allSatisfy { $0.isNumber || $0 == "." } }
}
