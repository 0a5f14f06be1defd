/// The party on whose behalf the ``ReadPool`` reads.
enum ReadTenant: Hashable {
    /// All keys outside namespaces, and the meta partition.
    case site
    case namespace(UInt64)
    /// Snapshots, checksums and other work for which no client waits.
    case maintenance

    /// The owner of a user key.
    init(key: some Collection<UInt8>) {
        guard key.first == KeySpace.namespaces else {
            self = .site
            return
        }
        self = .namespace(key.prefix(Timeline.namespaceBytes).dropFirst().reduce(0) { $0 << 8 | UInt64($1) })
    }
}

/// One queue of the ``ReadPool``.
struct ReadLane: Hashable {
    enum Kind {
        /// Mostly waits for the disk.
        case short
        /// A short read for which a partition's log waits, so it must not queue behind the tenant's requests.
        case prefetch
        /// Keeps a processor busy. A tenant's next one begins afterwards, and so can use the gaps that it has found.
        case long
    }

    let tenant: ReadTenant
    let kind: Kind

    init(_ tenant: ReadTenant, _ kind: Kind) {
        self.tenant = tenant
        self.kind = kind
    }

    /// The number of waiting jobs at which requests are refused. A long read holds its first part in memory.
    var maxWaiting: Int { kind == .long ? 256 : 8_192 }
}
