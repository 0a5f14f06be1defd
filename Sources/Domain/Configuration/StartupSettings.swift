package import DomainCore

/// The settings that only a node's options and file can set.
package enum StartupSettings {
    /// Names that share a reason.
    package struct Group: Sendable {
        package let names: [String]
        package let reason: String
    }

    package static let groups = [
        Group(
            names: [
                "cluster.id", "cluster.peers", "node.id", "node.listen", "data.directory", "store.partitions",
                "store.retentionSeconds", "store.maxClockStepSeconds", "http.listen", "http.connections", "node.zone",
                "node.join", "memory",
                "placement.bytesPerSecond", "placement.deadSeconds", "placement.maxPartitions", "placement.splitBytes",
                "placement.splitRequestsPerSecond", "placement.mergeSeconds",
            ],
            reason: "A node needs it before it can read the cluster's configuration."
        ),
        Group(
            names: [
                "node.certificate", "node.key", "node.authority", "http.certificate", "http.key", "security.accounts",
                "security.tokenKeys", "mail.authority", "notifications.secrets", "inbound.secrets", "gateway.secrets",
                "dispatch.socialSecrets", "twilio.secrets",
            ],
            reason: "It names a file on each node."
        ),
        Group(
            names: [
                "site.url", "mail.url", "mail.tls", "mail.connections", "mail.from", "sms.url", "push.url",
                "gateway.url",
                "gateway.cardPage", "gateway.currencies", "gateway.methods", "twilio.url", "twilio.account",
                "twilio.from",
            ],
            reason: "It is an address, or describes the service at one. Secrets and users' data are sent there."
        ),
        Group(
            names: ["http.trustedProxies", "webhooks.privateAddresses", "outbound.proxy"],
            reason: "It depends on the network that each node is in, and protects that network."
        ),
        Group(
            names: ["etcd.listen", "etcd.namespace", "etcd.urls", "etcd.clientAuthority"],
            reason: "It decides where a node listens for etcd's clients, and whether they log in."
        ),
        Group(
            names: ["incidents.webhook", "incidents.graceSeconds"],
            reason: "A node needs it while the store has failed, and a stolen session must not silence incidents."
        ),
        Group(names: ["site.enabled"], reason: "It decides which routes and pages a node has."),
    ]

    /// Returns the error for an attempt to read or change such a setting at run time; nil for any other name.
    package static func refusal(for name: String) -> DomainError? {
        guard let group = groups.first(where: { $0.names.contains(name) }) else { return nil }
        return DomainError(
            .invalid,
            "not-dynamic",
            "\(name) cannot be changed at run time. \(group.reason) Set it in each node's options or file, and restart."
        )
    }
}
