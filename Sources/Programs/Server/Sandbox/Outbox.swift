import FoundationEssentials
import Glibc
import NIOConcurrencyHelpers

/// Stores received messages in a directory: a raw mail in `ID.eml` or a POST body in `ID.post`, and metadata such as
/// the envelope in `ID.json`.
///
///     ID.json ──▶ draft of ID.eml ──▶ synced ──▶ renamed ──▶ directory synced ──▶ reply 250
///
/// An acknowledged mail survives a crash, and a partial one is never visible. IDs increase with time.
final class Outbox: Sendable {
    /// Retention limits. The oldest items are evicted first.
    struct Limits {
        var items = 10_000
        var bytes = 1 << 30
    }

    private struct State {
        /// Ascending by id.
        var items: [OutboxItem] = []
        var bytes = 0
        var lastID = ""
    }

    private let directory: String
    private let limits: Limits
    private let state = NIOLockedValueBox(State())
    /// Holds the directory's lock until the process ends.
    private let lock: Int32

    /// Opens the outbox, creating the directory if needed.
    ///
    /// - Throws: ``StartFailure``, also if another sandbox holds the lock.
    init(directory: String, limits: Limits = Limits()) throws(StartFailure) {
        self.directory = directory
        self.limits = limits
        do { try FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: true) } catch {
            throw StartFailure("\(directory) cannot be created: \(error)")
        }
        lock = open(directory + "/lock", O_RDWR | O_CREAT | O_CLOEXEC, 0o600)
        guard lock >= 0 else { throw Self.failure(directory + "/lock") }
        // If this throws, `deinit` closes the file.
        guard flock(lock, LOCK_EX | LOCK_NB) == 0 else {
            throw StartFailure("\(directory) is used by another sandbox")
        }
        load()
    }

    deinit {
        // Unlock explicitly: a forked child shares the descriptor and its lock until it calls `exec`.
        flock(lock, LOCK_UN)
        close(lock)
    }

    /// Everything, newest first.
    var items: [OutboxItem] { state.withLockedValue { $0.items.reversed() } }

    func item(_ id: String) -> OutboxItem? {
        state.withLockedValue { state in state.items.last { $0.id == id } }
    }

    /// Returns the raw mail or POST body; nil if it has been removed.
    func content(of item: OutboxItem) -> [UInt8]? {
        (try? Data(contentsOf: URL(filePath: path(item)))).map { [UInt8]($0) }
    }

    /// Stores an item, blocking until it is durable.
    func keep(_ details: OutboxItem.Details, _ content: [UInt8]) throws(StartFailure) -> OutboxItem {
        let now = Date()
        let id = state.withLockedValue { state in
            // The clock may stall or go backwards.
            state.lastID = max(OutboxItem.id(at: now), OutboxItem.id(after: state.lastID))
            return state.lastID
        }
        let item = OutboxItem(id: id, receivedAt: now, bytes: content.count, details: details)
        do throws(StartFailure) {
            guard let text = try? JSONEncoder().encode(item) else { throw StartFailure("\(id) cannot be encoded") }
            try write([UInt8](text), to: "\(directory)/\(id).json")
            try write(content, to: path(item))
            try syncDirectory()
        } catch {
            remove(item)
            throw error
        }
        let removed = state.withLockedValue { state in
            // Another thread may already have inserted a later item.
            let index = state.items.lastIndex { $0.id < id }.map { $0 + 1 } ?? 0
            state.items.insert(item, at: index)
            state.bytes += item.bytes
            return evictExcess(&state)
        }
        for item in removed { remove(item) }
        return item
    }

    private func load() {
        let names = (try? FileManager.default.contentsOfDirectory(atPath: directory)) ?? []
        var state = State()
        for name in names.sorted() {
            let path = "\(directory)/\(name)"
            guard let dot = name.lastIndex(of: ".") else { continue }
            let id = String(name[..<dot])
            switch name[dot...] {
            case ".draft": unlink(path)
            case ".json" where !names.contains("\(id).eml") && !names.contains("\(id).post"): unlink(path)
            case ".json":
                guard let text = try? Data(contentsOf: URL(filePath: path)),
                    let item = try? JSONDecoder().decode(OutboxItem.self, from: text), item.id == id
                else { continue }
                state.items.append(item)
                state.bytes += item.bytes
            default: continue
            }
        }
        state.lastID = state.items.last?.id ?? ""
        for item in evictExcess(&state) { remove(item) }
        self.state.withLockedValue { [state] in $0 = state }
    }

    private func evictExcess(_ state: inout State) -> ArraySlice<OutboxItem> {
        var count = 0
        while state.items.count - count > limits.items || (state.bytes > limits.bytes && count < state.items.count - 1)
        {
            state.bytes -= state.items[count].bytes
            count += 1
        }
        let removed = state.items.prefix(count)
        state.items.removeFirst(count)
        return removed
    }

    private func path(_ item: OutboxItem) -> String {
        "\(directory)/\(item.id).\(item.details.kind == .mail ? "eml" : "post")"
    }

    private func remove(_ item: OutboxItem) {
        unlink(path(item))
        unlink("\(directory)/\(item.id).json")
    }

    private func write(_ bytes: [UInt8], to path: String) throws(StartFailure) {
        let draft = path + ".draft"
        let file = open(draft, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0o600)
        guard file >= 0 else { throw Self.failure(draft) }
        defer { close(file) }
        var done = 0
        while done < bytes.count {
            let count = bytes.withUnsafeBytes { Glibc.write(file, $0.baseAddress.map { $0 + done }, $0.count - done) }
            guard count > 0 else { throw Self.failure(draft) }
            done += count
        }
        guard fsync(file) == 0, rename(draft, path) == 0 else { throw Self.failure(path) }
    }

    private func syncDirectory() throws(StartFailure) {
        let file = open(directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
        guard file >= 0 else { throw Self.failure(directory) }
        defer { close(file) }
        guard fsync(file) == 0 else { throw Self.failure(directory) }
    }

    private static func failure(_ path: String) -> StartFailure {
        StartFailure("\(path) cannot be written: \(String(cString: strerror(errno)))")
    }
}
