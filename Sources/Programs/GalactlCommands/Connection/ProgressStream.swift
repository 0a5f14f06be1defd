import AsyncHTTPClient
import FoundationEssentials
import NIOCore

/// Reads a response that has one JSON object on each line: any number with `progress`, and then one with `report` or
/// `problem`. The last one takes the place of an ordinary response, so that failover works as usual.
struct ProgressStream {
    static let mediaType = "application/jsonl"
    private static let lineBytesLimit = 16 << 20

    /// The time that a node has for the whole response; nil if it only must not fall silent.
    let timeLimit: Duration?
    /// Called with the JSON of each `progress` member.
    let onProgress: ([UInt8]) -> Void

    private struct Line: Decodable {
        struct Problem: Decodable {
            let status: Int
        }

        let problem: Problem?
    }

    /// Returns the status and the body that the last line stands for.
    func read(
        _ body: some AsyncSequence<ByteBuffer, any Error>,
        since start: ContinuousClock.Instant
    ) async throws -> (status: Int, body: [UInt8]) {
        var pending: [UInt8] = []
        for try await chunk in body {
            pending += chunk.readableBytesView
            while let end = pending.firstIndex(of: UInt8(ascii: "\n")) {
                let line = Array(pending[..<end])
                pending.removeFirst(end + 1)
                if let result = try take(line) { return result }
            }
            guard pending.count <= Self.lineBytesLimit else { throw Failure.failed("a response line is too long") }
            if let timeLimit, ContinuousClock.now - start > timeLimit { throw HTTPClientError.deadlineExceeded }
        }
        throw HTTPClientError.remoteConnectionClosed
    }

    /// Lines of unknown kinds are skipped.
    private func take(_ line: [UInt8]) throws -> (status: Int, body: [UInt8])? {
        if let progress = Self.member("progress", of: line) { onProgress(progress) }
        if let report = Self.member("report", of: line) { return (200, report) }
        guard let problem = Self.member("problem", of: line) else { return nil }
        return (try JSONDecoder().decode(Line.self, from: Data(line)).problem?.status ?? 500, problem)
    }

    /// Returns the value's text if the line is an object with this one member.
    private static func member(_ name: String, of line: [UInt8]) -> [UInt8]? {
        let head = Array("{\"\(name)\":".utf8)
        guard line.starts(with: head), line.last == UInt8(ascii: "}") else { return nil }
        return Array(line.dropFirst(head.count).dropLast())
    }
}
