import FoundationEssentials
import GalaCertificates
import Glibc

/// Writes secret files, which are readable only by their owner from creation.
enum NewFile {
    /// Writes a file.
    ///
    /// - Parameter isReplacing: Whether to replace an existing file atomically. If false, the file must not exist.
    static func write(_ text: Data, to path: String, replacing isReplacing: Bool = false) throws(StartFailure) {
        guard isReplacing else { return try make(text, path) }
        let next = path + ".new"
        unlink(next)
        try make(text, next)
        guard rename(next, path) == 0 else { throw failure(path) }
    }

    /// Replaces a file that a running node may read, and keeps its owner.
    static func replace(_ path: String, with text: Data) throws(StartFailure) {
        do {
            try PrivateFile.replace(path, with: String(decoding: text, as: UTF8.self) + "\n")
        } catch {
            throw StartFailure("\(error)")
        }
    }

    /// Writes a set of files, none of which may exist: first a draft of each, then the renames in order. If a call is
    /// interrupted while renaming, the next call finishes it.
    ///
    /// - Returns: False if the files of an earlier call were installed instead of these.
    static func write(all files: [(path: String, text: Data)]) throws(StartFailure) -> Bool {
        let missing = files.filter { !exists($0.path) }
        let isFirstAttempt = missing.count == files.count
        if isFirstAttempt {
            for (path, text) in files {
                unlink(draft(path))
                try make(text, draft(path))
            }
        } else if missing.isEmpty || !missing.allSatisfy({ exists(draft($0.path)) }) {
            let existing = files.first { exists($0.path) }?.path ?? ""
            throw StartFailure("\(existing) already exists; nothing was written")
        }
        for (path, _) in missing {
            guard rename(draft(path), path) == 0 else { throw failure(path) }
        }
        return isFirstAttempt
    }

    private static func draft(_ path: String) -> String { path + ".draft" }

    private static func exists(_ path: String) -> Bool { access(path, F_OK) == 0 }

    private static func make(_ text: Data, _ path: String) throws(StartFailure) {
        let file = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0o600)
        guard file >= 0 else { throw failure(path) }
        defer { close(file) }
        var rest = [UInt8](text + Data("\n".utf8))[...]
        while !rest.isEmpty {
            let written = rest.withUnsafeBytes { Glibc.write(file, $0.baseAddress, $0.count) }
            guard written > 0 else { throw failure(path) }
            rest = rest.dropFirst(written)
        }
        guard fsync(file) == 0 else { throw failure(path) }
    }

    private static func failure(_ path: String) -> StartFailure {
        StartFailure("\(path) cannot be written: \(String(cString: strerror(errno)))")
    }
}
