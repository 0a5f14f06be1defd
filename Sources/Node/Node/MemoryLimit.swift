import Glibc

/// Finds how much memory this process may use.
enum MemoryLimit {
    static func ofProcess() -> Int {
        let machineBytes = sysconf(Int32(_SC_PHYS_PAGES)) * sysconf(Int32(_SC_PAGESIZE))
        return min(machineBytes, ofCgroup(reading: lines) ?? .max)
    }

    /// Returns the lowest limit of the process's cgroup and its ancestors, in version 1 or 2; nil if there is none.
    ///
    /// A container may see its cgroup as the root, although its path is the host's, so missing files are skipped.
    static func ofCgroup(reading lines: (_ path: String) -> [String]) -> Int? {
        lines("/proc/self/cgroup").flatMap(limitFiles).flatMap(lines).compactMap { Int($0) }.min()
    }

    /// - Parameter membership: `hierarchy:controllers:path`. Version 2 names no controllers.
    private static func limitFiles(of membership: String) -> [String] {
        let fields = membership.split(separator: ":", maxSplits: 2, omittingEmptySubsequences: false)
        guard fields.count == 3 else { return [] }
        let names = fields[2].split(separator: "/")
        let groups = (0...names.count).map { depth in names.prefix(depth).map { "/\($0)" }.joined() }
        if fields[1].isEmpty {
            return groups.flatMap { ["/sys/fs/cgroup\($0)/memory.max", "/sys/fs/cgroup\($0)/memory.high"] }
        }
        guard fields[1].split(separator: ",").contains("memory") else { return [] }
        return groups.map { "/sys/fs/cgroup/memory\($0)/memory.limit_in_bytes" }
    }

    /// Returns no lines if the file cannot be read.
    private static func lines(of path: String) -> [String] {
        guard let file = fopen(path, "re") else { return [] }
        defer { fclose(file) }
        var bytes: [UInt8] = []
        while let byte = UInt8(exactly: fgetc(file)) { bytes.append(byte) }
        return bytes.split(separator: UInt8(ascii: "\n")).map { String(decoding: $0, as: UTF8.self) }
    }
}
