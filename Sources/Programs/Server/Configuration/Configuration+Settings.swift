import Domain
import GalaText
import KVStore
import Logging

extension Configuration {
    /// Validates every setting and reports all errors at once.
    init(_ settings: Settings) throws(InvalidConfiguration) {
        var check = SettingsValidator(settings)
        let nodeID = check.int(.nodeID, in: Configuration.nodeIDs) ?? 1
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
            httpConnections: check.int(.httpConnections, in: 1...1_000_000, or: 10_000) ?? 0,
            userRequestsPerSecond: check.int(.httpUserRequestsPerSecond, in: 1...1_000_000, or: 200) ?? 0,
            signUpsPerMinute: check.int(.httpSignUpsPerMinute, in: 1...1_000_000, or: 600) ?? 0,
            trustedProxies: check.trustedProxies(),
            dataDirectory: check.required(.dataDirectory),
            partitions: check.int(.storePartitions, in: PartitionLayout.counts, or: PartitionLayout.usualCount) ?? 0,
            retentionSeconds: check.int(.storeRetentionSeconds, in: 30...604_800, or: 3_600) ?? 0,
            maxClockStepSeconds: check.int(.storeMaxClockStepSeconds, in: 60...31_536_000, or: 86_400) ?? 0,
            accountsFile: check.required(.securityAccounts),
            tokenKeysFile: check.required(.securityTokenKeys),
            tokenSeconds: check.int(.securityTokenSeconds, in: 60...86_400, or: 900) ?? 0,
            logLevel: check.level(),
            outgoing: check.outgoing(),
            gateway: check.gateway(),
            tickets: check.ticketSettings(),
            policy: check.securityPolicy(),
            localValues: check.localValues(),
            ownAddress: ownAddress?.isWildcard == true ? nil : ownAddress,
            zone: check.zone(),
            isJoining: check.flag(.nodeJoin),
            deadSeconds: check.int(.placementDeadSeconds, in: 5...86_400, or: 300) ?? 0,
            placementBytesPerSecond: check.int(.placementBytesPerSecond, in: (1 << 20)...(1 << 34), or: 32 << 20) ?? 0,
            maxPartitions: check.int(.placementMaxPartitions, in: 1...4_096, or: 1_024) ?? 0,
            mergeSeconds: check.int(.placementMergeSeconds, in: 0...2_592_000, or: 3_600) ?? 0,
            splitBytes: check.int(.placementSplitBytes, in: 0...(1 << 40), or: 256 << 20) ?? 0,
            splitRequestsPerSecond: check.int(.placementSplitRequestsPerSecond, in: 0...10_000_000, or: 2_000) ?? 0,
            hasSite: check.flag(.siteEnabled, or: true)
        )
        etcd = check.etcd(of: self)
        memoryBytes = check.memoryBytes()
        if !check.violations.isEmpty { throw InvalidConfiguration(check.violations) }
    }
}

extension SettingsValidator {
    /// The defaults are those of the run-time settings with the same names.
    fileprivate mutating func ticketSettings() -> TicketSettings {
        let hold = int(.ticketsHoldSeconds, in: 1...86_400, or: Setting.ticketHoldSeconds.defaultValue)
        let payment = int(.ticketsPaymentSeconds, in: 1...86_400, or: Setting.ticketPaymentSeconds.defaultValue)
        let offer = int(.ticketsOfferSeconds, in: 1...2_592_000, or: Setting.ticketOfferSeconds.defaultValue)
        return TicketSettings(holdSeconds: hold ?? 0, paymentSeconds: payment ?? 0, offerSeconds: offer ?? 0)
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

    mutating func int(_ name: SettingName, in range: ClosedRange<Int>, or fallback: Int? = nil) -> Int? {
        let number: Int?
        switch settings.value(name)?.value {
        case nil where fallback != nil: return fallback
        case nil:
            reject(name, "must be set")
            return nil
        case .number(let value): number = value
        case .text(let text): number = Int(text)
        case .list, .table, .other: number = nil
        }
        guard let number, range.contains(number) else {
            reject(name, "must be a whole number from \(range.lowerBound) to \(range.upperBound)")
            return nil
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
    fileprivate static var nodeIDs: ClosedRange<Int> { 1...Int(Int32.max) }
}

extension HostAndPort {
    /// A placeholder for an address that has already been reported as invalid.
    fileprivate static let nowhere = Self(host: "", port: 0)
}
