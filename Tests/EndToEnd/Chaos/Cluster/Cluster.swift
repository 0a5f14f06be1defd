import NIOHTTP1

/// A cluster of real nodes.
struct Cluster: Sendable {
    let files: ClusterFiles
    let processes: [NodeProcess]
    /// nil on the loopback interface.
    let network: Network?
    let nodeClient: NodeClient

    var nodes: [Int] { Array(files.nodes) }

    /// Creates the cluster without starting it.
    init(_ files: ClusterFiles, hasFakeClock: Bool) throws {
        self.files = files
        network = files.isolation == .namespaces ? try Network(nodes: files.nodes) : nil
        processes = files.nodes.map { NodeProcess($0, files, hasFakeClock: hasFakeClock) }
        nodeClient = NodeClient(token: files.token)
    }

    func process(of node: Int) -> NodeProcess { processes[node - 1] }

    func endpoint(of node: Int) -> String { files.endpoint(of: node) }

    /// Starts a new cluster and waits until every node serves.
    func begin() async throws {
        for node in ClusterFiles.founders { try await process(of: node).start(isFirst: true) }
        for node in nodes {
            if !ClusterFiles.founders.contains(node) { try await join(node) }
            guard await isReady(node, within: .seconds(60)) else {
                throw HarnessError("node \(node) does not come to serve; see \(files.logFile(of: node))")
            }
        }
    }

    /// The cluster numbers new nodes in ascending order, so the node's files can be written in advance.
    private func join(_ node: Int) async throws {
        let body = #"{"address": "\#(files.peerAddress(of: node))", "http": "\#(files.httpAddress(of: node))"}"#
        var refusal = ""
        for _ in 0..<20 {
            let outcome = await nodeClient.sendRequest(
                endpoint(of: 1),
                .POST,
                "/v1/cluster/nodes",
                headers: [("Content-Type", "application/json"), ("Idempotency-Key", "join-\(node)")],
                body: Array(body.utf8),
                timeout: .seconds(10)
            )
            refusal = outcome.name
            if case .reply(let reply) = outcome {
                if reply.status < 300 { return try await process(of: node).start() }
                refusal += " \(reply.text)"
            }
            guard await pause(.milliseconds(500)) else { break }
        }
        throw HarnessError("node \(node) cannot join: \(refusal)")
    }

    /// Ends every process, at once.
    func end() async {
        for process in processes { await process.kill() }
        await nodeClient.close()
    }

    // MARK: Inspection

    /// Whether all nodes report ready within the timeout.
    func isReady(within maxWait: Duration) async -> Bool {
        for node in nodes where !(await isReady(node, within: maxWait)) { return false }
        return true
    }

    func isReady(_ node: Int, within maxWait: Duration) async -> Bool {
        let end = ContinuousClock.now + maxWait
        while ContinuousClock.now < end, !Interruption.isRequested {
            if case .reply(let reply) = await nodeClient.sendRequest(
                endpoint(of: node),
                .GET,
                "/readyz",
                timeout: .seconds(1)
            ),
                reply.status == 200
            {
                return true
            }
            try? await Task.sleep(for: .milliseconds(20))
        }
        return false
    }

    /// A node's view of the cluster; nil if it does not provide one.
    func view(from node: Int) async -> ClusterView? {
        await nodeClient.sendRequest(endpoint(of: node), .GET, "/v1/cluster", timeout: .seconds(1)).decoded(
            ClusterView.self
        )
    }

    /// The view of the first node that responds.
    func view() async -> ClusterView? {
        for node in nodes {
            if let view = await view(from: node), view.partitions.contains(where: { $0.leader != nil }) { return view }
        }
        return nil
    }
}
