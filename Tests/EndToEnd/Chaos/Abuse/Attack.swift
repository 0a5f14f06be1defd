import NIOHTTP1

/// An invalid input for a port, with the responses that a node may give.
struct Attack: Sendable {
    let name: String
    /// Performs the attack and describes the result.
    ///
    /// - Throws: ``Violation`` if the node's response is not allowed.
    let perform: @Sendable (Target) async throws -> String

    init(_ name: String, _ perform: @escaping @Sendable (Target) async throws -> String) {
        self.name = name
        self.perform = perform
    }
}

/// A node that is attacked.
struct Target: Sendable {
    let cluster: Cluster
    let node: Int
    let directory: String

    var host: String { cluster.files.host(of: node) }
    var httpPort: Int { cluster.files.httpPort(of: node) }
    var peerPort: Int { cluster.files.peerPort(of: node) }
    var token: String { cluster.files.token }

    /// Sends bytes to the node's HTTP port and returns the response.
    func http(_ bytes: [UInt8]) async throws -> Received {
        let host = host
        let port = httpPort
        return try await offload {
            let connection = try RawConnection(host, port)
            connection.say(bytes)
            return connection.receive { bytes in
                // A node either rejects and closes, or keeps the connection and sends one response.
                String(decoding: bytes.suffix(8_192), as: UTF8.self).contains("\"requestId\":")
            }
        }
    }

    func http(_ text: String) async throws -> Received { try await http(Array(text.utf8)) }

    /// A request's head with a good token.
    func head(_ method: String, _ path: String, _ fields: String = "") -> String {
        "\(method) \(path) HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer \(token)\r\n\(fields)\r\n"
    }

    /// Fails unless the node is alive, accepts a write and reads it back.
    func serves() async throws {
        guard await cluster.process(of: node).runs else { throw Violation("node \(node) has ended") }
        let nodeClient = cluster.nodeClient
        let endpoint = cluster.endpoint(of: node)
        let end = ContinuousClock.now + .seconds(10)
        var last = ""
        while ContinuousClock.now < end {
            let put = await nodeClient.sendRequest(
                endpoint,
                .PUT,
                "/v1/kv/alive",
                body: Array("yes".utf8),
                timeout: .seconds(5)
            )
            let get = await nodeClient.sendRequest(endpoint, .GET, "/v1/kv/alive", timeout: .seconds(5))
            if case .reply(let put) = put, put.status == 204, case .reply(let get) = get, get.text == "yes" { return }
            last = "\(put.name), \(get.name)"
            try? await Task.sleep(for: .milliseconds(100))
        }
        throw Violation("node \(node) does not serve: \(last)")
    }
}
