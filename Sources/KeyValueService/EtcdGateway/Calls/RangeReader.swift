import KVService
import KVStore

struct RangeResult {
    /// Keys that belong to the response, and were only measured.
    struct Unread {
        var selection: KeySelection
        var keys = 0
        /// In Protocol Buffers.
        var sizeBytes = 0
    }

    var records: [KeyRecord] = []
    var unread: Unread?
    /// Of all keys in the range, whatever the limit and the filters.
    var count = 0
    var hasMore = false

    func answer(after header: Answer, commit: Timestamp = .max) -> Answer {
        header.with(2, "kvs", records: records, commit: commit).with(3, "more", flag: hasMore)
            .with(4, "count", integer: count)
    }
}

extension RangeResult {
    init(ofOneKey record: KeyRecord?, _ request: RangeRequest, _ holding: Holding, ownRevision: Timestamp) throws {
        self.init()
        guard let record else { return }
        try holding.add([record])
        count = 1
        if !request.onlyCounts, request.admits(record, in: ownRevision) { records = [record] }
    }
}

/// Reads a range, alone or in a transaction. In the order of keys it reads only what it returns, and counts the rest.
struct RangeReader {
    /// Go's client takes up to 2 GiB.
    static let maxStreamedBytes = 2_000 << 20
    /// Beyond this, a response is streamed if it can be.
    private static let bufferedBytes = 2 << 20
    /// Up to this limit, a sorted range is scanned without values, and those of its result are read afterwards.
    private static let maxSeparateValues = 8

    let request: RangeRequest
    let source: RecordSource
    let holding: Holding
    /// Stands for the revision of a transaction's own writes.
    var ownRevision = Timestamp.max
    var counts: ListCounts.List?
    var mayStream = false

    func read() async throws -> RangeResult {
        if request.span.isOneKey {
            let record = try await source.get(request.span.key, request.content)
            return try RangeResult(ofOneKey: record, request, holding, ownRevision: ownRevision)
        }
        if request.onlyCounts { return RangeResult(count: try await source.count(request.span.selection)) }
        return request.isInKeyOrder && !request.hasFilters ? try await readInOrder() : try await readSorted()
    }

    private func readInOrder() async throws -> RangeResult {
        var result = RangeResult()
        var rest = KeySelection?.some(request.span.selection)
        var lastKey = [UInt8]()
        while let selection = rest, result.count < request.limit {
            if mayStream, result.unread == nil, holding.heldBytes >= Self.bufferedBytes {
                result.unread = RangeResult.Unread(selection: selection)
            }
            let content = result.unread == nil ? request.content : .metadata
            let page = try await source.page(selection, content, limit: request.limit - result.count)
            try add(page.records, to: &result)
            rest = page.rest
            lastKey = page.records.last?.key ?? lastKey
        }
        guard let rest else { return result }
        let left: Int
        if let total = try await counts?.count(from: request.span.key, in: source) {
            left = total - result.count
        } else {
            left = try await source.count(rest)
        }
        counts?.remember(left, from: lastKey + [0])
        result.count += left
        result.hasMore = left > 0
        return result
    }

    private func add(_ records: [KeyRecord], to result: inout RangeResult) throws {
        result.count += records.count
        guard var unread = result.unread else {
            try holding.add(records)
            result.records += records
            return
        }
        unread.keys += records.count
        for record in records {
            let length = record.encodedSize(valueBytes: request.omitsValues ? 0 : record.omittedBytes)
            unread.sizeBytes += Protobuf.size(ofField: 2, length: length)
        }
        guard unread.sizeBytes <= Self.maxStreamedBytes else {
            throw EtcdError.invalid("a response", "must be at most \(Self.maxStreamedBytes >> 20) MiB. Use a limit.")
        }
        result.unread = unread
    }

    private func readSorted() async throws -> RangeResult {
        var records = [KeyRecord]()
        var count = 0
        var matches = 0
        var heldBytes = 0
        func sortAndLimit() {
            if !request.isInKeyOrder { records.sort(by: request.precedes) }
            records.removeLast(max(0, records.count - request.limit))
        }
        let scansValues = request.target == .value || (!request.omitsValues && request.limit > Self.maxSeparateValues)
        try await source.scanShort(request.span.selection, scansValues ? .values : .metadata) { page in
            let admitted = page.filter { request.admits($0, in: ownRevision) }
            count += page.count
            matches += admitted.count
            records += admitted
            if records.count > request.limit { sortAndLimit() }
            let bytes = max(heldBytes, Holding.size(of: records))
            try holding.add(bytes: bytes - heldBytes)
            heldBytes = bytes
        }
        sortAndLimit()
        for index in records.indices {
            if request.omitsValues {
                records[index].value = []
            } else if records[index].omittedBytes > 0 {
                try holding.add(bytes: records[index].omittedBytes)
                records[index].value = try await source.get(records[index].key, .values)?.value ?? []
            }
        }
        return RangeResult(records: records, count: count, hasMore: matches > records.count)
    }
}
