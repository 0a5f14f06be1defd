import Glibc

/// The open file limit, which is the main bound on connections.
enum FileDescriptors {
    /// Descriptors reserved for store files and peer connections.
    private static let reservedForNode = 1_024

    /// Raises the soft limit to the hard limit and returns it.
    static func raiseLimit() -> Int {
        var limit = rlimit()
        guard getrlimit(__rlimit_resource_t(RLIMIT_NOFILE.rawValue), &limit) == 0 else { return 1_024 }
        limit.rlim_cur = limit.rlim_max
        _ = setrlimit(__rlimit_resource_t(RLIMIT_NOFILE.rawValue), &limit)
        _ = getrlimit(__rlimit_resource_t(RLIMIT_NOFILE.rawValue), &limit)
        return Int(clamping: limit.rlim_cur)
    }

    /// Returns how many connections the limit allows, with headroom for those accepted only to be rejected.
    static func connections(of descriptors: Int) -> Int {
        descriptors > 2 * reservedForNode ? (descriptors - reservedForNode) / 11 * 10 : descriptors / 4
    }
}
