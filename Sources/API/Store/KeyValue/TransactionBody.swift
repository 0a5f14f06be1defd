import APIRequestHandling
import APISharedServices
import Hummingbird
import KVService
import KVStore
import NIOCore

/// The body of a transaction. A `range` is any of `"prefix"`, `"start"` and `"end"`, and each key can be sent in base64
/// under its name followed by `Base64`.
///
///     {"id"?: "…", "reads"?: ["k" | {"keyBase64"}], "ranges"?: [{range, "limit"?}],
///      "checks"?: [{"key", "exists"} | {"key", "version"} | {range, "empty": true} | {range, "unchangedSince"}
///                  | {"lock", "token"}],
///      "writes"?: [{"key", "value": base64, "insert"?, "lease"?, "ttlSeconds"?} | {"key" or range, "delete": true}],
///      "adds"?:   [{"key", "delta", "floor"?, "ceiling"?}],
///      "deadlineMs"?: 5000}
struct TransactionBody {
    /// The id that the client sent, if any. Without one, a transaction that writes gets a generated id in `request`, so
    /// that its outcome can be looked up.
    let id: String?
    private(set) var request = TransactionRequest()
    private let hasLeases: Bool
    private let maxValueBytes: Int
    private var operations = 0
    private var changed: Set<[UInt8]> = []

    private static let idBytes = 1...64
    /// The maximum number of client operations. One is reserved for the ID's record.
    private static let maxOperations = TransactionLimits.operations - 1
    private static let milliseconds: ClosedRange<Int64> = 1...60_000
    /// For a body without an ID. Only a body with one is compared with a record, so its real digest could never match.
    private static let unmatchedDigest = [UInt8](repeating: 0, count: 32)

    /// - Parameter hasLeases: Whether the members for leases, locks and TTLs are known.
    init(_ http: Request, _ body: ByteBuffer, hasLeases: Bool, maxValueBytes: Int) throws(Problem) {
        try BodyMembers.checkMediaType(http)
        let parsed = try JSONParser.parse(body)
        var members = try BodyMembers(parsed, at: [])
        id = try Self.id(&members)
        self.hasLeases = hasLeases
        self.maxValueBytes = maxValueBytes
        try readKeys(&members)
        try read("ranges", &members) { body, element throws(Problem) in
            let limit = try element.integer("limit", in: 1...Int64(ServiceLimits.rangeKeys)) ?? 100
            body.request.rangeReads.append((try element.selection(), Int(limit)))
        }
        try read("checks", &members) { body, element throws(Problem) in try body.readCheck(&element) }
        try read("writes", &members) { body, element throws(Problem) in try body.readWrite(&element) }
        try read("adds", &members) { body, element throws(Problem) in
            let key = try body.changedKey(&element)
            body.request.writes.append(.init(key: key, .add(try Self.addition(&element))))
        }
        request.timeout = .milliseconds(try members.integer("deadlineMs", in: Self.milliseconds) ?? 5_000)
        try members.end()
        guard operations > 0 else { throw .invalid(pointer: "", "must contain reads, checks, writes or adds") }
        if id != nil || request.hasWrites {
            request.identity = .init(
                id: id ?? RequestIdentity.minted(),
                digest: id == nil ? Self.unmatchedDigest : BodyDigest.of(parsed),
                mayBeRetried: id != nil
            )
        }
    }

    // MARK: Lists

    private static func id(_ members: inout BodyMembers) throws(Problem) -> String? {
        guard let id = try members.optionalString("id", bytes: idBytes) else { return nil }
        let isPlain = id.utf8.allSatisfy { byte in
            switch byte {
            case UInt8(ascii: "A")...UInt8(ascii: "Z"), UInt8(ascii: "a")...UInt8(ascii: "z"),
                UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "_"), UInt8(ascii: "-"):
                true
            default: false
            }
        }
        guard isPlain else { throw .invalid(pointer: members.pointer("id"), "must use only A–Z, a–z, 0–9, _ and -") }
        return id
    }

    /// Returns a list's elements, and enforces the limit of all lists together.
    private mutating func list(_ name: String, _ members: inout BodyMembers) throws(Problem) -> [JSONInput] {
        let values = try members.optionalArray(name) ?? []
        operations += values.count
        guard operations <= Self.maxOperations else {
            throw .invalid(pointer: members.pointer(name), "must be at most \(Self.maxOperations) operations in total")
        }
        return values
    }

    private mutating func readKeys(_ members: inout BodyMembers) throws(Problem) {
        let listPointer = members.pointer("reads")
        for (index, value) in try list("reads", &members).enumerated() {
            let pointer = listPointer + "/\(index)"
            switch value {
            case .string(let text): request.reads.append(try BodyMembers.checked(Array(text.utf8), pointer))
            case .object:
                var element = try members.element(value, of: "reads", at: index)
                request.reads.append(try element.key())
                try element.end()
            default: throw .invalid(pointer: pointer, "must be a string")
            }
        }
    }

    private mutating func read(
        _ name: String,
        _ members: inout BodyMembers,
        _ readElement: (inout TransactionBody, inout BodyMembers) throws(Problem) -> Void
    ) throws(Problem) {
        for (index, value) in try list(name, &members).enumerated() {
            var element = try members.element(value, of: name, at: index)
            try readElement(&self, &element)
            try element.end()
        }
    }

    // MARK: Elements

    private mutating func readCheck(_ element: inout BodyMembers) throws(Problem) {
        if hasLeases, let name = try element.optionalString("lock", bytes: ServiceLimits.lockNameBytes) {
            guard let token = try element.timestamp("token") else {
                throw .invalid(pointer: element.pointer("token"), "is required")
            }
            return request.lockChecks.append((Array(name.utf8), token))
        }
        if element.hasRange {
            let selection = try element.selection()
            let since = try element.timestamp("unchangedSince")
            guard try element.flag("empty") != (since != nil) else {
                throw .invalid(
                    pointer: element.pointer("empty"),
                    "must be true, unless unchangedSince is given instead"
                )
            }
            return request.rangeChecks.append((selection, since.map { .isUnchanged(since: $0) } ?? .isEmpty))
        }
        let key = try element.key()
        if let exists = try element.optionalFlag("exists") {
            try element.refuse(["version"], with: "exists")
            return request.checks.append(.init(key: key, exists ? .exists : .isAbsent))
        }
        guard let version = try element.timestamp("version") else {
            throw .invalid(pointer: element.pointer("version"), "must be a string unless exists is given")
        }
        request.checks.append(.init(key: key, .hasVersion(version)))
    }

    private mutating func readWrite(_ element: inout BodyMembers) throws(Problem) {
        let key = element.hasRange ? nil : try changedKey(&element)
        let isDeletion = try element.optionalFlag("delete")
        guard isDeletion != false else { throw .invalid(pointer: element.pointer("delete"), "must be true or absent") }
        if isDeletion == true { try element.refuse(["value", "insert"], with: "delete") }
        guard let key else {
            guard isDeletion == true else {
                throw .invalid(pointer: element.pointer("delete"), "must be true for a range")
            }
            return request.rangeDeletions.append(try element.selection())
        }
        if isDeletion == true { return request.writes.append(.init(key: key, .delete)) }
        guard let value = try element.base64("value") else {
            throw .invalid(pointer: element.pointer("value"), "must be a string in base64")
        }
        guard value.count <= maxValueBytes else {
            throw .invalid(pointer: element.pointer("value"), "must be at most \(maxValueBytes) bytes")
        }
        let kind: TransactionDraft.Change.Kind = try element.flag("insert") ? .insert(value) : .put(value)
        request.writes.append(.init(key: key, kind, lifetime: hasLeases ? try Self.lifetime(&element) : .permanent))
    }

    private static func lifetime(_ element: inout BodyMembers) throws(Problem) -> KeyLifetime {
        guard let lease = try element.timestamp("lease") else {
            return try element.integer("ttlSeconds", in: ServiceLimits.keySeconds).map { .seconds($0) } ?? .permanent
        }
        try element.refuse(["ttlSeconds"], with: "lease")
        return .lease(LeaseID(rawValue: lease.rawValue))
    }

    /// Reads a key to modify. Each key may be modified only once.
    private mutating func changedKey(_ element: inout BodyMembers) throws(Problem) -> [UInt8] {
        let key = try element.key()
        guard changed.insert(key).inserted else {
            throw .invalid(pointer: element.pointer("key"), "must not be modified more than once")
        }
        return key
    }

    private static func addition(_ element: inout BodyMembers) throws(Problem) -> TransactionDraft.Addition {
        guard let delta = try number("delta", &element) else {
            throw .invalid(pointer: element.pointer("delta"), "is required")
        }
        let floor = try number("floor", &element)
        let ceiling = try number("ceiling", &element)
        if let floor, let ceiling, floor > ceiling {
            throw .invalid(pointer: element.pointer("floor"), "must not be above ceiling")
        }
        return TransactionDraft.Addition(delta, floor: floor, ceiling: ceiling)
    }

    /// Reads an integer or a decimal string, because some clients cannot represent 64-bit numbers.
    private static func number(_ name: String, _ element: inout BodyMembers) throws(Problem) -> Int64? {
        switch element.optional(name) {
        case nil: return nil
        case .integer(let number)?: return number
        case .string(let text)?:
            if let number = Int64(text) { return number }
        default: break
        }
        throw .invalid(pointer: element.pointer(name), "must be a whole number of 64 bits, or its decimal text")
    }
}
