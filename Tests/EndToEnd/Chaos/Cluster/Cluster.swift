import NIOHTTP1

/// A cluster of real nodes.
struct Cluster: Sendable {
    let files: ClusterFiles
    let processes: [NodeProcess]
    /// nil on the loopback interface.
    let network: Network?
    let door: Door

    var nodes: [Int] { Array(files.nodes) }

    /// Makes everything, and starts nothing.
    init(_ files: ClusterFiles, hasFakeClock: Bool) throws {
        self.files = files
        network = files.place == .namespaces ? try Network(nodes: files.nodes) : nil
        processes = files.nodes.map { NodeProcess($0, files, hasFakeClock: hasFakeClock) }
        door = Door(token: files.token)
    }

    func process(of node: Int) -> NodeProcess { processes[node - 1] }

    func endpoint(of node: Int) -> String { files.endpoint(of: node) }

    /// Starts a new cluster and waits until every node serves.
    func begin() async throws {
        for node in ClusterFiles.founders { try await process(of: node).start(isFirst: true) }
        for node in nodes {
            if !ClusterFiles.founders.contains(node) { try await join(node) }
            guard await isReady(node, within: .seconds(60)) else {
                throw Trouble("node \(node) does not come to serve; see \(files.logFile(of: node))")
            }
        }
    }

    /// The cluster numbers new nodes in ascending order, so the node's files can be written in advance.
    private func join(_ node: Int) async throws {
        let body = #"{"address": "\#(files.peerAddress(of: node))", "http": "\#(files.httpAddress(of: node))"}"#
        var refusal = ""
        for _ in 0..<20 {
            let outcome = await door.ask(
                endpoint(of: 1),
                .POST,
                "/v1/cluster/nodes",
                headers: [("Content-Type", "application/json"), ("Idempotency-Key", "join-\(node)")],
                body: Array(body.utf8),
                timeout: .seconds(10)
            )
            refusal = outcome.name
            if case .answer(let answer) = outcome {
                if answer.status < 300 { return try await process(of: node).start() }
                refusal += " \(answer.text)"
            }
            guard await pause(.milliseconds(500)) else { break }
        }
        throw Trouble("node \(node) cannot join: \(refusal)")
    }

    /// Ends every process, at once.
    func end() async {
        for process in processes { await process.kill() }
        await door.close()
    }

    // MARK: Looking

    /// Whether all nodes say within a time that they are ready.
    func isReady(within patience: Duration) async -> Bool {
        for node in nodes where !(await isReady(node, within: patience)) { return false }
        return true
    }

    func isReady(_ node: Int, within patience: Duration) async -> Bool {
        let end = ContinuousClock.now + patience
        while ContinuousClock.now < end, !Interruption.isRequested {
            if case .answer(let answer) = await door.ask(endpoint(of: node), .GET, "/readyz", timeout: .seconds(1)),
                answer.status == 200
            {
                return true
            }
            try? await Task.sleep(for: .milliseconds(20))
        }
        return false
    }

    /// The cluster as a node sees it; nil where it does not say.
    func view(from node: Int) async -> ClusterView? {
        await door.ask(endpoint(of: node), .GET, "/v1/cluster", timeout: .seconds(1)).decoded(ClusterView.self)
    }

    /// The cluster as the first node that answers sees it.
    func view() async -> ClusterView? {
        for node in nodes {
            if let view = await view(from: node), view.partitions.contains(where: { $0.leader != nil }) { return view }
        }
        return nil
    }
}
