import FoundationEssentials
import Glibc
import Synchronization

/// Files within one temporary file that has no name, so nothing is left behind however the process ends.
final class ScratchStorage: BackupStorage {
    let location: String
    private let descriptor: Int32
    private let extents = Mutex<(byName: [String: Range<Int>], end: Int)>(([:], 0))

    init() throws(Failure) {
        // /tmp is often in memory.
        let folder = ProcessInfo.processInfo.environment["TMPDIR"] ?? "/var/tmp"
        var template = Array((folder + "/gala-XXXXXX").utf8CString)
        let descriptor = mkstemp(&template)
        guard descriptor >= 0 else { throw Self.failure(in: folder) }
        unlink(template)
        _ = fcntl(descriptor, F_SETFD, FD_CLOEXEC)
        location = folder
        self.descriptor = descriptor
    }

    deinit { close(descriptor) }

    func read(_ name: String, limit: Int) throws(Failure) -> [UInt8]? {
        guard let extent = extents.withLock({ $0.byName[name] }) else { return nil }
        var bytes = [UInt8](repeating: 0, count: extent.count)
        guard pread(descriptor, &bytes, extent.count, extent.lowerBound) == extent.count else {
            throw Self.failure(in: location)
        }
        return bytes
    }

    func write(_ bytes: [UInt8], to name: String) throws(Failure) {
        let offset = extents.withLock { extents in
            defer { extents.end += bytes.count }
            extents.byName[name] = extents.end..<extents.end + bytes.count
            return extents.end
        }
        // A short write sets no error.
        errno = ENOSPC
        guard pwrite(descriptor, bytes, bytes.count, offset) == bytes.count else { throw Self.failure(in: location) }
    }

    func remove(_ name: String) { extents.withLock { $0.byName[name] = nil } }

    func names() -> [String] { extents.withLock { $0.byName.keys.sorted() } }

    func folder(_ name: String) -> any BackupStorage { preconditionFailure("a temporary storage has no folders") }

    private static func failure(in folder: String) -> Failure {
        .failed("a temporary file in \(folder) cannot be used: \(String(cString: strerror(errno))); set TMPDIR")
    }
}
