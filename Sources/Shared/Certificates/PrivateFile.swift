import Glibc

/// Files that only their owner can read, written atomically.
package enum PrivateFile {
    package static func exists(_ path: String) -> Bool { access(path, F_OK) == 0 }

    package static func createDirectory(_ path: String) throws(CertificateError) {
        guard mkdir(path, 0o700) == 0 || errno == EEXIST else { throw failure("create", path) }
    }

    static func read(_ path: String) throws(CertificateError) -> [UInt8] {
        let descriptor = open(path, O_RDONLY | O_CLOEXEC)
        guard descriptor >= 0 else { throw failure("open", path) }
        defer { close(descriptor) }
        var bytes: [UInt8] = []
        var chunk = [UInt8](repeating: 0, count: 16 << 10)
        while true {
            let count = Glibc.read(descriptor, &chunk, chunk.count)
            guard count >= 0 else { throw failure("read", path) }
            if count == 0 { return bytes }
            bytes.append(contentsOf: chunk[..<count])
        }
    }

    package static func readText(_ path: String) throws(CertificateError) -> String {
        String(decoding: try read(path), as: UTF8.self)
    }

    /// Writes a temporary file, syncs it, and renames it to `path`.
    package static func write(_ text: String, to path: String) throws(CertificateError) {
        try write(text, to: path, like: nil)
    }

    /// Writes a file, or the target of a symbolic link, and keeps its owner and mode. A running node can therefore read
    /// a file that root has replaced.
    package static func replace(_ path: String, with text: String) throws(CertificateError) {
        var status = stat()
        guard stat(path, &status) == 0, let target = realpath(path, nil) else { return try write(text, to: path) }
        defer { free(target) }
        try write(text, to: String(cString: target), like: status)
    }

    static func move(_ path: String, to target: String) throws(CertificateError) {
        guard rename(path, target) == 0 else { throw failure("rename", path) }
    }

    private static func write(_ text: String, to path: String, like previous: stat?) throws(CertificateError) {
        let temporary = "\(path).new"
        let descriptor = open(temporary, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0o600)
        guard descriptor >= 0 else { throw failure("create", temporary) }
        defer { close(descriptor) }
        let bytes = Array(text.utf8)
        var done = 0
        while done < bytes.count {
            let count = bytes.withUnsafeBytes { raw in
                Glibc.write(descriptor, raw.baseAddress.map { $0 + done }, raw.count - done)
            }
            guard count > 0 else { throw failure("write", temporary) }
            done += count
        }
        if let previous {
            guard fchown(descriptor, previous.st_uid, previous.st_gid) == 0,
                fchmod(descriptor, previous.st_mode & 0o777) == 0
            else { throw failure("keep the owner of", path) }
        }
        guard fsync(descriptor) == 0 else { throw failure("synchronise", temporary) }
        try move(temporary, to: path)
    }

    /// Returns the sorted names in a directory; empty if it cannot be read.
    static func names(in directory: String) -> [String] {
        guard let stream = opendir(directory) else { return [] }
        defer { closedir(stream) }
        var names: [String] = []
        while let entry = readdir(stream) {
            let name = withUnsafePointer(to: &entry.pointee.d_name) {
                $0.withMemoryRebound(to: CChar.self, capacity: 256) { String(cString: $0) }
            }
            names.append(name)
        }
        return names.sorted()
    }

    private static func failure(_ operation: String, _ path: String) -> CertificateError {
        .file(path, operation: operation, code: errno)
    }
}
