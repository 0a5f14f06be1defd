import Glibc

/// Identifies the file system of a path, so that `galactl` and a node can detect whether they use the same one.
package enum DiskIdentity {
    /// Returns the kernel's boot id and the device number; nil if either cannot be read.
    package static func of(_ path: String) -> String? {
        var status = stat()
        guard stat(path, &status) == 0 else { return nil }
        let file = open("/proc/sys/kernel/random/boot_id", O_RDONLY | O_CLOEXEC)
        guard file >= 0 else { return nil }
        defer { close(file) }
        var id = [UInt8](repeating: 0, count: 36)
        guard read(file, &id, 36) == 36 else { return nil }
        return String(decoding: id, as: UTF8.self) + "/\(status.st_dev)"
    }
}
