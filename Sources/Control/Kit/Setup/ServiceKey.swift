import FoundationEssentials
import GalaClient
import NIOHTTP1

/// The API key of some of the package's services. Without its file, they use the operator's account.
struct ServiceKey {
    /// The feature level of the cluster's API keys.
    static let level = 6
    static let all = [
        Self(name: "backup", scope: "backup", units: ["gala-backup-follow", "gala-backup.timer"]),
        Self(name: "verify", scope: "cluster", units: ["gala-verify.timer"]),
    ]

    let name: String
    let scope: String
    let units: [String]

    /// The node's user gets the secrets in `/etc/gala`, but not those in a folder.
    private var folder: String { "/etc/gala/" + name }
    private var file: String { folder + "/api-key" }

    /// Creates each key that is missing, has been revoked, or is newer than a restored backup.
    static func provideAll(_ installation: Installation, say: (String) -> Void) async throws {
        for key in all where try await !key.isAccepted(installation) {
            let id = try await key.create(installation)
            say("ok The \(key.name) service has the API key \(id), in \(key.file).")
        }
    }

    /// Returns nil unless a service runs with the operator's account.
    func advice(for installation: Installation) -> String? {
        guard !installation.exists(file), let unit = enabledUnit(installation) else { return nil }
        return "\(unit) has no API key in \(file): run galactl setup, once the upgrade is finalized"
    }

    /// Returns nil unless the cluster refuses a service's key. No node notices a verification that does not start.
    func refusal(for installation: Installation) async -> String? {
        guard installation.exists(file), let unit = enabledUnit(installation),
            (try? await isAccepted(installation)) == false
        else { return nil }
        return "\(unit) cannot work, because the cluster refuses the API key in \(file): run galactl setup"
    }

    /// A follower whose key is refused keeps restarting, so it may not be active.
    private func enabledUnit(_ installation: Installation) -> String? {
        units.first { installation.execute(["systemctl", "is-enabled", $0]).succeeded }
    }

    private func isAccepted(_ installation: Installation) async throws -> Bool {
        guard let secret = try installation.text(file)?.trimmed.nonEmpty else { return false }
        return try await installation.withCluster(options: ["--token=" + secret]) { cluster in
            for endpoint in cluster.endpoints {
                let status = try? await cluster.request(endpoint, .GET, "/v1/cluster").status
                if status == 200 || status == 401 || status == 403 { return status == 200 }
            }
            throw Failure.unreachable("no node can check the API key in \(file)")
        }
    }

    /// Returns the key's id.
    private func create(_ installation: Installation) async throws -> String {
        let title = "gala-\(name) on \(ProcessInfo.processInfo.hostName)"
        let body: JSONObject = ["name": title, "scopes": [scope]]
        let key = try await installation.withCluster {
            let headers = [("Content-Type", "application/json")]
            return try await $0.request(.POST, "/v1/api-keys", headers: headers, body: body.encoded())
                .decoded(APIKeyRow.self)
        }
        guard let secret = key.secret else { throw Failure.failed("the new API key \(key.id) has no secret") }
        try installation.createFolder(folder)
        try installation.write(secret + "\n", to: file)
        return key.id
    }
}
