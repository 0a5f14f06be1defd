import GalaText
package import Raft

/// Where a node is. Empty strings are unknown.
package struct NodeLocation: Hashable, Sendable {
    /// `HOST:PORT` for connections between nodes.
    package var address: String
    /// The `HOST:PORT` at which the HTTP server listens, which may mean something only on the node's own machine.
    package var http: String
    /// The failure domain, such as a data center.
    package var zone: String

    /// The maximum length of each field, in UTF-8 bytes.
    package static let fieldBytes = 300

    package init(address: String = "", http: String = "", zone: String = "") {
        self.address = address
        self.http = http
        self.zone = zone
    }

    /// Takes the fields that `other` knows.
    mutating func update(from other: NodeLocation) {
        if !other.address.isEmpty { address = other.address }
        if !other.http.isEmpty { http = other.http }
        if !other.zone.isEmpty { zone = other.zone }
    }

    /// Returns an address of this location that the other one uses too.
    func sharedAddress(with other: NodeLocation) -> String? {
        func host(_ address: String) -> String { HostAndPort(address, ports: 0...65_535)?.host ?? address }
        guard host(address) == host(other.address) else { return nil }
        return [address, http].first { !$0.isEmpty && ($0 == other.address || $0 == other.http) }
    }

    func encode(into bytes: inout [UInt8]) {
        for field in [address, http, zone] {
            // A longer field would make the record unreadable.
            bytes.appendString(field.utf8.count <= Self.fieldBytes ? Array(field.utf8)[...] : [])
        }
    }

    init(from reader: inout FieldReader) throws(FieldError) {
        address = String(decoding: try reader.string("address", upTo: Self.fieldBytes), as: UTF8.self)
        http = String(decoding: try reader.string("HTTP address", upTo: Self.fieldBytes), as: UTF8.self)
        zone = String(decoding: try reader.string("zone", upTo: Self.fieldBytes), as: UTF8.self)
    }
}

/// A node's record in the meta partition. It is never deleted, so a number is given only once.
///
///     "node/" │ number: 8 bytes, big-endian
///     version: 1 byte │ state │ founder: 0 or 1 │ 0, or 1 │ disk: 8 bytes │ ticket: 8 bytes │
///     address │ HTTP address │ zone │ later fields
package struct NodeRecord: Hashable, Sendable {
    ///     joining ──has its replicas───▶ up ──decommission──▶ leaving ──has no replica──▶ gone
    ///        ▲                                                   │                         ▲
    ///        └──────────────────── cancel ───────────────────────┘       replace, any state┘
    package enum State: UInt8, Sendable {
        case joining = 1
        case up = 2
        case leaving = 3
        case gone = 4
    }

    package let id: NodeID
    package internal(set) var state: State
    package internal(set) var location: NodeLocation
    /// The identity of the node's log; nil until the node has started.
    package internal(set) var disk: UInt64?
    /// Whether the node is in the initial configuration of every group.
    var isFounder = false
    /// Chosen by the operator who added the node, so that a repeated order finds it.
    var ticket: UInt64 = 0

    static let keyPrefix = Array("node/".utf8)
    private static let version: UInt8 = 1

    /// Whether the node is meant to hold replicas.
    package var isStaying: Bool { state == .joining || state == .up }

    var key: [UInt8] { withUnsafeBytes(of: id.rawValue.bigEndian) { Self.keyPrefix + $0 } }

    var encoded: [UInt8] {
        var bytes = [Self.version, state.rawValue, isFounder ? 1 : 0, disk == nil ? 0 : 1]
        if let disk { bytes.appendFixed(disk) }
        bytes.appendFixed(ticket)
        location.encode(into: &bytes)
        return bytes
    }
}

extension NodeRecord {
    init(_ id: NodeID, encoded bytes: ArraySlice<UInt8>) throws(FieldError) {
        guard id.generation == 0 else { throw FieldError("node", "must be at most \(UInt32.max)") }
        var reader = FieldReader(bytes)
        try reader.version("record version", upTo: Self.version)
        guard let state = State(rawValue: try reader.byte("state")) else {
            throw FieldError("state", "must be from 1 to 4")
        }
        self.id = id
        self.state = state
        isFounder = try reader.flag("founder")
        disk = try reader.flag("has disk") ? try reader.fixed("disk", as: UInt64.self) : nil
        ticket = try reader.fixed("ticket", as: UInt64.self)
        location = try NodeLocation(from: &reader)
        try reader.skipLaterFields()
    }
}
