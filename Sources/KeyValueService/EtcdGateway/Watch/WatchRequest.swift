import KVStore

struct WatchRequest {
    enum Filter: String, Enumeration {
        case noPuts = "NOPUT"
        case noDeletions = "NODELETE"
    }

    /// In responses that concern no single watch.
    static let noID: Int64 = -1

    let span: KeySpan
    /// The first revision to report; nil for the next one, and zero for a negative one.
    let start: Timestamp?
    let filters: Set<Filter>
    let returnsPrevious: Bool
    let reportsProgress: Bool
    /// Zero lets the server choose.
    var id: Int64
    /// Whether the events of one revision may be split.
    let allowsFragments: Bool

    init(_ message: inout Message) throws {
        let span = try KeySpan(&message)
        self.span = span.key.isEmpty ? KeySpan(key: [0], end: span.end) : span
        let start = try message.integer(3, "start_revision")
        self.start = start == 0 ? nil : Timestamp(UInt64(clamping: start))
        filters = try message.choices(5, "filters")
        returnsPrevious = try message.flag(6, "prev_kv")
        reportsProgress = try message.flag(4, "progress_notify")
        id = try message.integer(7, "watch_id")
        allowsFragments = try message.flag(8, "fragment")
    }
}

/// A request on a stream of watches.
enum WatchCommand {
    case create(WatchRequest)
    case cancel(id: Int64)
    case reportProgress

    /// Returns nil for an empty request, which etcd ignores.
    init?(_ message: inout Message) throws {
        try message.checkAtMostOne(of: "create_request, cancel_request, progress_request")
        let commands = [
            try message.message(1, "create_request") { WatchCommand.create(try WatchRequest(&$0)) },
            try message.message(2, "cancel_request") { WatchCommand.cancel(id: try $0.integer(1, "watch_id")) },
            try message.message(3, "progress_request") { _ in WatchCommand.reportProgress },
        ]
        guard let command = commands.compactMap({ $0 }).first else { return nil }
        self = command
    }
}
