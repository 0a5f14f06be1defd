import Domain
import GalaText
import KVStore
import Logging

extension Configuration {
    /// Validates every setting and reports all errors at once.
    init(_ settings: Settings) throws(InvalidConfiguration) {
        var check = SettingsValidator(settings)
        let nodeID = check.int(.nodeID)
        let nodeListen = check.address(.nodeListen)
        let httpListen = check.address(.httpListen)
        let certificate = check.certificate(.nodeCertificate, .nodeKey)
        let authority = check.text(.nodeAuthority)
        if (certificate == nil) != (authority == nil) {
            check.reject(.nodeAuthority, "must be set together with node.certificate and node.key")
        }
        var peers = check.peers(self: UInt64(nodeID))
        let ownAddress = peers.removeValue(forKey: UInt64(nodeID)) ?? nodeListen
        let addresses = [nodeListen].compactMap { $0 } + peers.sorted { $0.key < $1.key }.map(\.value)
        if certificate == nil, let remote = addresses.first(where: { !$0.isLoopback }) {
            let rule = """
                must be set, because \(remote) is not a loopback address. Create it with galactl cert create-node. If \
                all nodes are on this machine, use 127.0.0.1 in node.listen and cluster.peers instead
                """
            check.reject(.nodeCertificate, rule)
        }
        self.init(
            clusterID: check.clusterID(),
            peers: peers,
            nodeID: UInt64(nodeID),
            nodeListen: nodeListen ?? .nowhere,
            identity: certificate.flatMap { certificate in
                authority.map { Identity(certificate: certificate, authority: $0) }
            },
            httpListen: httpListen ?? .nowhere,
            httpCertificate: check.certificate(.httpCertificate, .httpKey),
            httpConnections: check.int(.httpConnections),
            userRequestsPerSecond: check.int(.httpUserRequestsPerSecond),
            signUpsPerMinute: check.int(.httpSignUpsPerMinute),
            trustedProxies: check.trustedProxies(),
            dataDirectory: check.required(.dataDirectory),
            partitions: check.int(.storePartitions),
            retentionSeconds: check.int(.storeRetentionSeconds),
            maxClockStepSeconds: check.int(.storeMaxClockStepSeconds),
            accountsFile: check.required(.securityAccounts),
            tokenKeysFile: check.required(.securityTokenKeys),
            tokenSeconds: check.int(.securityTokenSeconds),
            logLevel: check.level(),
            outgoing: check.outgoing(),
            gateway: check.gateway(),
            tickets: TicketSettings(
                holdSeconds: check.int(.ticketsHoldSeconds),
                paymentSeconds: check.int(.ticketsPaymentSeconds),
                offerSeconds: check.int(.ticketsOfferSeconds)
            ),
            policy: check.securityPolicy(),
            localValues: check.localValues(),
            ownAddress: ownAddress?.isWildcard == true ? nil : ownAddress,
            zone: check.zone(),
            isJoining: check.flag(.nodeJoin),
            deadSeconds: check.int(.placementDeadSeconds),
            placementBytesPerSecond: check.int(.placementBytesPerSecond),
            maxPartitions: check.int(.placementMaxPartitions),
            mergeSeconds: check.int(.placementMergeSeconds),
            splitBytes: check.int(.placementSplitBytes),
            splitRequestsPerSecond: check.int(.placementSplitRequestsPerSecond),
            hasSite: check.flag(.siteEnabled, or: true)
        )
        etcd = check.etcd(of: self)
        memoryBytes = check.memoryBytes()
        if !check.violations.isEmpty { throw InvalidConfiguration(check.violations) }
    }
}

/// Reads settings and collects validation errors.
struct SettingsValidator {
    let settings: Settings
    var violations: [Settings.Violation] = []

    init(_ settings: Settings) { self.settings = settings }

    mutating func reject(_ name: SettingName, _ rule: String) {
        let source = settings.value(name)?.source ?? .nowhere(name.rawValue)
        violations.append(Settings.Violation(source: source, rule: rule))
    }

    mutating func text(_ name: SettingName) -> String? {
        guard let value = settings.value(name)?.value else { return nil }
        guard case .text(let text) = value, !text.isEmpty else {
            reject(name, "must be a non-empty string")
            return nil
        }
        guard !text.utf8.contains(0) else {
            reject(name, "must not contain NUL")
            return nil
        }
        return text
    }

    mutating func required(_ name: SettingName) -> String {
        if settings.value(name) == nil { reject(name, "must be set") }
        return text(name) ?? ""
    }

    /// Reads an integer with its declared range and default. Returns a placeholder if the value is invalid.
    mutating func int(_ name: SettingName) -> Int {
        let (range, fallback) = name.integerRule
        let number: Int?
        switch settings.value(name)?.value {
        case nil:
            if fallback == nil { reject(name, "must be set") }
            return fallback ?? range.lowerBound
        case .number(let value): number = value
        case .text(let text): number = Int(text)
        case .list, .table, .other: number = nil
        }
        guard let number, range.contains(number) else {
            reject(name, "must be a whole number from \(range.lowerBound) to \(range.upperBound)")
            return range.lowerBound
        }
        return number
    }

    mutating func address(_ name: SettingName) -> HostAndPort? {
        let text = required(name)
        guard !text.isEmpty else { return nil }
        guard let address = HostAndPort(text) else {
            reject(name, "must be HOST:PORT, with a port from 1 to 65535 (put an IPv6 address in brackets)")
            return nil
        }
        return address
    }

    mutating func certificate(_ chain: SettingName, _ key: SettingName) -> Configuration.Certificate? {
        switch (text(chain), text(key)) {
        case (nil, nil): return nil
        case (let chain?, let key?): return Configuration.Certificate(chain: chain, key: key)
        case (nil, .some): reject(chain, "must be set together with \(key.rawValue)")
        case (.some, nil): reject(key, "must be set together with \(chain.rawValue)")
        }
        return nil
    }

    mutating func clusterID() -> String {
        let text = required(.clusterID)
        let isPlain = text.utf8.allSatisfy { byte in
            (97...122).contains(byte) || (48...57).contains(byte) || byte == UInt8(ascii: "-")
        }
        if !isPlain || text.utf8.count > 16 { reject(.clusterID, "must be at most 16 characters from a-z, 0-9 and -") }
        return text
    }

    mutating func zone() -> String? {
        guard let text = text(.nodeZone) else { return nil }
        if text.utf8.count > 63 { reject(.nodeZone, "must be at most 63 bytes") }
        return text
    }

    mutating func flag(_ name: SettingName, or fallback: Bool = false) -> Bool {
        switch settings.value(name)?.value {
        case nil: return fallback
        case .text("false"), .other(.boolean(false)): return false
        case .text("true"), .other(.boolean(true)): return true
        default:
            reject(name, "must be true or false")
            return false
        }
    }

    mutating func level() -> Logger.Level {
        guard let text = text(.logLevel) else { return .info }
        guard let level = Logger.Level(rawValue: text) else {
            reject(.logLevel, "must be one of " + Logger.Level.allCases.map(\.rawValue).joined(separator: ", "))
            return .info
        }
        return level
    }

    /// Parses the peers: an object in the file, `2=HOST:PORT,3=HOST:PORT` elsewhere. The list may include this node, so
    /// that all nodes can share it.
    mutating func peers(self node: UInt64) -> [UInt64: HostAndPort] {
        guard let peers = byNode(.clusterPeers, { HostAndPort($0) }) else {
            reject(
                .clusterPeers,
                "must map node IDs to HOST:PORT, with a port from 1 to 65535, as in 2=127.0.0.1:7102,3=127.0.0.1:7103"
            )
            return [:]
        }
        if peers.keys.count(where: { $0 != node }) >= Topology.maxNodes {
            reject(.clusterPeers, "must name at most \(Topology.maxNodes) nodes")
        }
        return peers
    }

    /// Parses an object with node IDs as its names, or `2=VALUE,3=VALUE`. Returns nil if it is invalid.
    func byNode<Value>(_ name: SettingName, _ parse: (String) -> Value?) -> [UInt64: Value]? {
        var entries: [(id: String, value: String)] = []
        switch settings.value(name)?.value {
        case nil: break
        case .table(let table): entries = table.map { ($0.key, $0.value) }
        case .text(let text):
            for entry in text.split(separator: ",", omittingEmptySubsequences: false) {
                let equals = entry.firstIndex(of: "=") ?? entry.endIndex
                entries.append((String(entry[..<equals]), String(entry[equals...].dropFirst())))
            }
        case .number, .list, .other: return nil
        }
        var values: [UInt64: Value] = [:]
        for entry in entries {
            guard let id = UInt64(entry.id), Configuration.nodeIDs.contains(Int(clamping: id)), values[id] == nil,
                let value = parse(entry.value)
            else { return nil }
            values[id] = value
        }
        return values
    }
}

extension Configuration {
    static var nodeIDs: ClosedRange<Int> { 1...Int(Int32.max) }
}

extension HostAndPort {
    /// A placeholder for an address that has already been reported as invalid.
    fileprivate static let nowhere = Self(host: "", port: 0)
}
