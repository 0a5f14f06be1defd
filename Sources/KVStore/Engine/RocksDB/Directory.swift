import Glibc

/// The directory operations that the engine performs itself. A directory entry is durable only after the directory is
/// synced.
enum Directory {
    /// Durably creates a directory if it is missing. The parent is synced either way, because an existing directory may
    /// have been created by a process that crashed before syncing.
    static func create(_ path: String) throws(EngineError) {
        guard mkdir(path, 0o755) == 0 || errno == EEXIST else { throw failure("create", path) }
        try sync(parent(of: path))
    }

    /// Makes a directory's entries durable.
    static func sync(_ path: String) throws(EngineError) {
        let descriptor = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
        guard descriptor >= 0 else { throw failure("open", path) }
        defer { close(descriptor) }
        guard fsync(descriptor) == 0 else { throw failure("sync", path) }
    }

    /// Returns the names of a directory's entries.
    static func names(in path: String) throws(EngineError) -> [String] {
        guard let stream = opendir(path) else { throw failure("open", path) }
        defer { closedir(stream) }
        var names: [String] = []
        while let entry = readdir(stream) {
            let name = withUnsafePointer(to: &entry.pointee.d_name) { tuple in
                tuple.withMemoryRebound(to: CChar.self, capacity: Int(NAME_MAX) + 1) { String(cString: $0) }
            }
            if name != ".", name != ".." { names.append(name) }
        }
        return names
    }

    /// Leaves out a file that is deleted meanwhile.
    static func bytes(ofFilesEndingIn suffix: String, in path: String) throws(EngineError) -> Int {
        try names(in: path).filter { $0.hasSuffix(suffix) }.reduce(0) { sum, name in
            var status = stat()
            return stat("\(path)/\(name)", &status) == 0 ? sum + Int(status.st_size) : sum
        }
    }

    /// Removes all files in a directory. No sync is needed: files that reappear after a crash are removed again.
    static func removeFiles(in path: String) throws(EngineError) {
        for name in try names(in: path) {
            guard unlink("\(path)/\(name)") == 0 || errno == ENOENT else { throw failure("remove", "\(path)/\(name)") }
        }
    }

    static func exists(_ path: String) -> Bool { access(path, F_OK) == 0 }

    static func parent(of path: String) -> String {
        var bytes = Array(path.utf8)
        let slash = UInt8(ascii: "/")
        while bytes.count > 1, bytes.last == slash { bytes.removeLast() }
        guard let last = bytes.lastIndex(of: slash) else { return "." }
        return last == 0 ? "/" : String(decoding: bytes[..<last], as: UTF8.self)
    }

    private static func failure(_ verb: String, _ path: String) -> EngineError {
        let number = errno
        let text = "cannot \(verb) \(path): \(String(cString: strerror(number)))"
        return number == ENOSPC ? .noSpace(text) : .inputOutput(text)
    }
}
