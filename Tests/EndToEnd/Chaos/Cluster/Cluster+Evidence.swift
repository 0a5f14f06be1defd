import Glibc
import NIOHTTP1

/// Diagnostics for nodes that do not become ready, which cannot be queried after the run.
///
/// Threads are sampled twice, a second apart. A spinning thread has used processor time (fields 14 and 15 of `stat`); a
/// blocked one still waits at the same location.
extension Cluster {
    /// Saves every node's current state in the run's directory.
    ///
    /// - Returns: A message with the path or the error.
    func keepEvidence() async -> String {
        let first = await threads()
        try? await Task.sleep(for: .seconds(1))
        let second = await threads()
        var text = ""
        for (index, process) in processes.enumerated() {
            let reply = await readiness(of: process.node)
            text += "NODE \(process.node)\n\n/readyz?verbose: \(reply)\n\n"
            text += "threads:\n\(first[index])\n\nthreads, a second later:\n\(second[index])\n\n"
        }
        let path = "\(files.directory)/not-ready.txt"
        do {
            try Files.write(text, to: path)
            return "diagnostics are in \(path)"
        } catch {
            return "diagnostics could not be kept: \(error)"
        }
    }

    private func readiness(of node: Int) async -> String {
        let outcome = await nodeClient.sendRequest(endpoint(of: node), .GET, "/readyz?verbose", timeout: .seconds(2))
        switch outcome {
        case .reply(let reply): return "\(reply.status)\n\(reply.text)"
        case .neverArrived(let why), .unknown(let why): return "no response: \(why)"
        }
    }

    /// One text per node, with one line per thread.
    private func threads() async -> [String] {
        var texts: [String] = []
        for process in processes {
            let id = await process.process
            texts.append(id.map { Self.threads(of: $0) } ?? "no process runs")
        }
        return texts
    }

    private static func threads(of process: pid_t) -> String {
        let directory = "/proc/\(process)/task"
        let lines = Files.names(in: directory).map { thread in
            let parts = ["comm", "wchan", "stat"].map { name in
                let text = Files.readText("\(directory)/\(thread)/\(name)") ?? "unreadable"
                return text.filter { !$0.isNewline }
            }
            return parts.joined(separator: "  ")
        }
        return lines.joined(separator: "\n")
    }
}
