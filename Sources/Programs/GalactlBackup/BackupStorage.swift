import BackupFormat
import FoundationEssentials
import Glibc

/// A folder on a disk or in an object store. Its methods block, and may be called from several threads.
package protocol BackupStorage: Sendable {
    /// An absolute path or an `s3://` address, without a trailing slash.
    var location: String { get }

    /// Returns a file's bytes, or nil if it does not exist. Of a longer file, it returns more than `limit` bytes.
    func read(_ name: String, limit: Int) throws(Failure) -> [UInt8]?

    /// Creates or replaces a file, atomically and durably.
    func write(_ bytes: [UInt8], to name: String) throws(Failure)

    /// Removes a file if it exists.
    func remove(_ name: String) throws(Failure)

    /// Returns the names of the files and folders in this one, ascending; none if it does not exist.
    func names() throws(Failure) -> [String]

    /// Returns those of ``names()`` that sort after a name.
    func names(after name: String) throws(Failure) -> [String]

    /// Returns a folder in this one. The first write creates it.
    func folder(_ name: String) -> any BackupStorage

    /// Returns a storage that fails while this folder is missing or its disk is not mounted, and never creates it.
    func requiringFolder() -> Self

    func removeIfEmpty()

    /// The identity of a local folder's file system.
    var disk: String? { get }
}

extension BackupStorage {
    package var disk: String? { nil }

    package func removeIfEmpty() {}

    package func requiringFolder() -> Self { self }

    package func names(after name: String) throws(Failure) -> [String] { try names().filter { $0 > name } }

    package func path(of name: String) -> String { "\(location)/\(name)" }

    package func has(_ name: String) throws(Failure) -> Bool { try read(name, limit: 0) != nil }
}

package struct FolderStorage: BackupStorage {
    package let location: String
    /// This folder or its parents, outermost first. They are never created.
    private var required: [(path: String, isMountPoint: Bool)] = []

    package init(_ path: String) {
        let absolute = path.hasPrefix("/") ? path : FileManager.default.currentDirectoryPath + "/" + path
        location = "/" + absolute.split(separator: "/").filter { $0 != "." }.joined(separator: "/")
    }

    package var disk: String? { DiskIdentity.of(location) }

    package func requiringFolder() -> FolderStorage {
        var storage = self
        storage.required.append((location, Self.isMountPoint(location)))
        return storage
    }

    package func folder(_ name: String) -> any BackupStorage {
        var storage = FolderStorage(path(of: name))
        storage.required = required
        return storage
    }

    package func names() throws(Failure) -> [String] { try names(after: "") }

    package func names(after first: String) throws(Failure) -> [String] {
        try checkRequired()
        guard let stream = opendir(location) else {
            guard errno == ENOENT else { throw Self.failure("listed", location) }
            try checkRequired()
            return []
        }
        defer { closedir(stream) }
        var names: [String] = []
        while true {
            errno = 0
            guard let entry = readdir(stream) else { break }
            // The entry may be shorter than its type, so the name is not copied as a whole.
            let start = UnsafeRawPointer(entry) + (MemoryLayout<dirent>.offset(of: \.d_name) ?? 0)
            names.append(String(cString: start.assumingMemoryBound(to: CChar.self)))
        }
        guard errno == 0 else { throw Self.failure("listed", location) }
        return names.filter { $0 > first && $0 != "." && $0 != ".." }.sorted()
    }

    package func removeIfEmpty() { rmdir(location) }

    private func checkRequired() throws(Failure) {
        for (path, wasMountPoint) in required {
            guard access(path, F_OK) == 0 else { throw .failed("\(path) does not exist: create it, or mount its disk") }
            if wasMountPoint, !Self.isMountPoint(path) { throw .failed("\(path) is no longer mounted: mount its disk") }
        }
    }

    private static func isMountPoint(_ path: String) -> Bool {
        var own = stat()
        var parent = stat()
        return stat(path, &own) == 0 && stat(path + "/..", &parent) == 0 && own.st_dev != parent.st_dev
    }

    package func read(_ name: String, limit: Int) throws(Failure) -> [UInt8]? {
        let descriptor = open(path(of: name), O_RDONLY | O_CLOEXEC)
        if descriptor < 0, errno == ENOENT || errno == ENOTDIR {
            try checkRequired()
            return nil
        }
        guard descriptor >= 0 else { throw readFailure(name) }
        defer { close(descriptor) }
        var bytes: [UInt8] = []
        var chunk = [UInt8](repeating: 0, count: 256 << 10)
        while bytes.count <= limit {
            let count = chunk.withUnsafeMutableBytes { Glibc.read(descriptor, $0.baseAddress, $0.count) }
            if count < 0, errno == EINTR { continue }
            guard count >= 0 else { throw readFailure(name) }
            if count == 0 { break }
            bytes += chunk[..<count]
        }
        return bytes
    }

    package func write(_ bytes: [UInt8], to name: String) throws(Failure) {
        try checkRequired()
        try Self.createFolder(location)
        // It begins like the name, so that whoever removes old files finds what a crash has left.
        let temporary = path(of: "\(name).\(getpid()).tmp")
        let descriptor = open(temporary, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC | O_NOFOLLOW, 0o600)
        guard descriptor >= 0 else { throw Self.failure("written", path(of: name)) }
        defer {
            close(descriptor)
            unlink(temporary)
        }
        var rest = bytes[...]
        while !rest.isEmpty {
            let count = rest.withUnsafeBytes { Glibc.write(descriptor, $0.baseAddress, $0.count) }
            if count < 0, errno == EINTR { continue }
            guard count > 0 else { throw Self.failure("written", path(of: name)) }
            rest = rest.dropFirst(count)
        }
        guard fsync(descriptor) == 0, rename(temporary, path(of: name)) == 0 else {
            throw Self.failure("written", path(of: name))
        }
        try Self.sync(folder: location)
    }

    package func remove(_ name: String) throws(Failure) {
        guard unlink(path(of: name)) == 0 || errno == ENOENT else { throw Self.failure("removed", path(of: name)) }
    }

    /// Creates a folder and its parents, for the owner alone.
    private static func createFolder(_ path: String) throws(Failure) {
        if access(path, F_OK) == 0 { return }
        let parent = "/" + path.split(separator: "/").dropLast().joined(separator: "/")
        try createFolder(parent)
        guard mkdir(path, 0o700) == 0 || errno == EEXIST else { throw failure("created", path) }
        try sync(folder: parent)
    }

    private static func sync(folder: String) throws(Failure) {
        let descriptor = open(folder, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
        guard descriptor >= 0 else { throw failure("synced", folder) }
        defer { close(descriptor) }
        // Some network file systems cannot sync a folder.
        guard fsync(descriptor) == 0 || errno == EINVAL else { throw failure("synced", folder) }
    }

    /// Other errors, such as a missing permission or a file server's timeout, say nothing about the file.
    private func readFailure(_ name: String) -> Failure {
        let isDamage = [EIO, EISDIR, EBADMSG, EUCLEAN].contains(errno)
        let failure = Self.failure("read", path(of: name))
        return isDamage ? failure : .unreadable(failure.description)
    }

    private static func failure(_ action: String, _ path: String) -> Failure {
        .failed("\(path) cannot be \(action): \(String(cString: strerror(errno)))")
    }
}
