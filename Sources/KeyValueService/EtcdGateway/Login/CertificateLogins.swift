package import APISharedServices
package import FoundationEssentials
import GalaCertificates
import Synchronization

/// Tracks the certificates with which clients log in to this node, so that `galactl doctor` can warn of their expiry.
/// The node has no other copy of them.
///
/// A certificate is in use while it has a connection. Afterwards it counts for a day, or until a newer certificate of
/// its API key logs in.
package final class CertificateLogins: Sendable {
    private struct Usage {
        var connections = 0
        var address = ""
        var lastLogin = Date.distantPast
        var lastClose = Date.distantPast
    }

    private static let day = 86_400.0
    private static let warningDays = CertificateAuthority.Lifetimes().renewalDays
    private static let maxListed = 5

    /// By API key, and then by the certificate's expiry.
    private let usages = Mutex<[UInt64: [Date: Usage]]>([:])

    package init() {}

    func didLogIn(apiKey: UInt64, expiry: Date, from address: String, now: Date) {
        usages.withLock { usages in
            var usage = usages[apiKey]?[expiry] ?? Usage()
            usage.connections += 1
            usage.address = address
            usage.lastLogin = now
            usages[apiKey, default: [:]][expiry] = usage
        }
    }

    func didClose(apiKey: UInt64, expiry: Date, now: Date) {
        usages.withLock { usages in
            usages[apiKey]?[expiry]?.connections -= 1
            usages[apiKey]?[expiry]?.lastClose = now
        }
    }

    /// Forgets the certificates of an API key that is no longer valid.
    func forget(apiKey: UInt64) { usages.withLock { $0[apiKey] = nil } }

    /// Returns nil if no certificate is in use. An expired one is only a warning, because the node itself is sound.
    package func check(now: Date) -> SetupCheck? {
        let current = usages.withLock { usages in
            usages = usages.mapValues { Self.inUse($0, now: now) }.filter { !$0.value.isEmpty }
            return usages
        }
        var all: [(expiry: Date, apiKey: UInt64, address: String)] = []
        for (apiKey, certificates) in current { all += certificates.map { ($0.key, apiKey, $0.value.address) } }
        all.sort { $0 < $1 }
        guard let first = all.first else { return nil }
        let limit = now + Double(Self.warningDays) * Self.day
        let due = all.filter { $0.expiry <= limit }
        guard !due.isEmpty else {
            let detail = "the etcd clients' certificates are valid until at least \(first.expiry.formatted(.iso8601))"
            return SetupCheck("client-certificates", .ok, detail)
        }
        var findings = due.prefix(Self.maxListed).map { expiry, apiKey, address in
            let verb = expiry <= now ? "expired" : "expires"
            return "the certificate api-key-\(apiKey), used from \(address), \(verb) at \(expiry.formatted(.iso8601))"
        }
        if due.count > findings.count { findings.append("\(due.count - findings.count) more are due") }
        let remedy = "run galactl cert create-client ID, give the etcd client the new files, and restart it"
        return SetupCheck("client-certificates", .warning, "\(findings.joined(separator: "; ")): \(remedy)")
    }

    private static func inUse(_ certificates: [Date: Usage], now: Date) -> [Date: Usage] {
        certificates.filter { expiry, usage in
            if usage.connections > 0 { return true }
            guard now < usage.lastClose + day else { return false }
            return !certificates.contains { $0.key > expiry && $0.value.lastLogin >= usage.lastLogin }
        }
    }
}
