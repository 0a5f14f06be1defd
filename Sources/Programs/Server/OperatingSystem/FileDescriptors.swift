import Glibc

/// The open file limit, which is the main bound on connections.
enum FileDescriptors {
    /// Descriptors reserved for store files and peer connections.
    private static let reservedForNode = 1_024
    /// The part of those for the log, peer connections and calls to other services.
    private static let reservedBesideTables = 256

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

    /// Returns how many tables the engine may keep open beside that many connections. It takes only half of the
    /// descriptors beyond the reserve, because a request may open an outgoing connection too.
    static func tables(of descriptors: Int, connections: Int) -> Int {
        let unused = descriptors - connections * 11 / 10
        return min(unused, reservedForNode) - reservedBesideTables + max(0, unused - reservedForNode) / 2
    }
}
