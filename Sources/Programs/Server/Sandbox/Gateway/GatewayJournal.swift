import FoundationEssentials
import Glibc
import NIOConcurrencyHelpers
import NIOPosix
import PaymentSandbox

/// The sandbox gateway's state, persisted as a journal of commands.
///
///     command ──▶ state ──▶ journal line ──▶ group sync ──▶ response
///
/// Acknowledged payments survive a crash: at startup each command is replayed with its original timestamp.
final class GatewayJournal: Sendable {
    /// A command and its time. The first line of a journal has the book's name instead.
    private struct Line: Codable {
        var name: String?
        var at: Int64?
        var key: String?
        var command: SandboxCommand?
    }

    private struct State {
        var book: SandboxBook
        var lines: [UInt8] = []
        /// The number of commands appended and synced.
        var last = 0
        var synced = 0
    }

    private let state: NIOLockedValueBox<State>
    private let file: Int32
    /// A single writer thread. Commands that arrive during a write form the next batch.
    private let writer = NIOThreadPool(numberOfThreads: 1)

    /// Opens the journal, creating the directory if needed.
    ///
    /// - Throws: ``StartFailure``, also if another sandbox holds the lock.
    init(directory: String) throws(StartFailure) {
        do { try FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: true) } catch {
            throw StartFailure("\(directory) cannot be created: \(error)")
        }
        let path = directory + "/journal"
        let file = open(path, O_RDWR | O_CREAT | O_APPEND | O_CLOEXEC, 0o600)
        guard file >= 0 else { throw Self.failure(path) }
        let state: State
        do throws(StartFailure) {
            guard flock(file, LOCK_EX | LOCK_NB) == 0 else {
                throw StartFailure("\(directory) is used by another sandbox")
            }
            state = try Self.read(path, file)
        } catch {
            Self.release(file)
            throw error
        }
        self.file = file
        self.state = NIOLockedValueBox(state)
        writer.start()
    }

    deinit { Self.release(file) }

    /// Unlocks and closes the file. The explicit unlock matters: a forked child shares the descriptor and its lock
    /// until it calls `exec`.
    private static func release(_ file: Int32) {
        flock(file, LOCK_UN)
        close(file)
    }

    private static func read(_ path: String, _ file: Int32) throws(StartFailure) -> State {
        let text = [UInt8]((try? Data(contentsOf: URL(filePath: path))) ?? Data())
        // A line truncated by a crash was never acknowledged.
        let whole = text.lastIndex(of: 10).map { $0 + 1 } ?? 0
        guard whole == text.count || ftruncate(file, off_t(whole)) == 0 else { throw failure(path) }
        var book: SandboxBook?
        for part in text[..<whole].split(separator: 10) {
            guard let line = try? JSONDecoder().decode(Line.self, from: Data(part)) else {
                throw StartFailure("\(path) is damaged, or was written by another version")
            }
            if let name = line.name { book = SandboxBook(name: name) }
            if let command = line.command { _ = book?.perform(command, key: line.key, at: line.at ?? 0) }
        }
        if let book { return State(book: book) }
        let name = "\(UInt32.random(in: 1 ... .max))x"
        return State(book: SandboxBook(name: name), lines: Self.text(Line(name: name)))
    }

    /// Stops the writer thread.
    func shutDown() async { try? await writer.shutdownGracefully() }

    static var now: Int64 { Int64(Date().timeIntervalSince1970 * 1_000) }

    var isKeyExpired: Bool { state.withLockedValue { $0.book.isKeyExpired } }
    var conditions: SandboxConditions { state.withLockedValue { $0.book.conditions } }

    /// Applies a command and returns once it is durable.
    func perform(_ command: SandboxCommand, key: String? = nil) async throws -> SandboxResponse {
        let (response, sequence) = state.withLockedValue { state in
            let now = Self.now
            let response = state.book.perform(command, key: key, at: now)
            state.lines += Self.text(Line(at: now, key: key, command: command))
            state.last += 1
            return (response, state.last)
        }
        try await sync(sequence)
        return response
    }

    /// Reads the state and returns once everything it saw is durable.
    func read<Value: Sendable>(_ body: (inout SandboxBook, _ now: Int64) -> Value) async throws -> Value {
        let (value, sequence) = state.withLockedValue { state in (body(&state.book, Self.now), state.last) }
        try await sync(sequence)
        return value
    }

    private func sync(_ sequence: Int) async throws {
        if state.withLockedValue({ $0.synced >= sequence }) { return }
        try await writer.runIfActive { try self.write(upTo: sequence) }
    }

    private func write(upTo sequence: Int) throws(StartFailure) {
        let (lines, last) = state.withLockedValue { state -> ([UInt8], Int) in
            guard state.synced < sequence else { return ([], sequence) }
            defer { state.lines = [] }
            return (state.lines, state.last)
        }
        var done = 0
        while done < lines.count {
            let count = lines.withUnsafeBytes { Glibc.write(file, $0.baseAddress.map { $0 + done }, $0.count - done) }
            guard count > 0 else { throw Self.failure("the journal") }
            done += count
        }
        guard lines.isEmpty || fdatasync(file) == 0 else { throw Self.failure("the journal") }
        state.withLockedValue { $0.synced = max($0.synced, last) }
    }

    private static func text(_ line: Line) -> [UInt8] { [UInt8]((try? JSONEncoder().encode(line)) ?? Data()) + [10] }

    private static func failure(_ path: String) -> StartFailure {
        StartFailure("\(path) cannot be written: \(String(cString: strerror(errno)))")
    }
}
