import FoundationEssentials
import GalaClient
import NIOHTTP1

/// The API key of some of the package's services. Without its file, they use the operator's account.
struct ServiceKey {
    static let fileName = "api-key"
    static let all = [Self(name: "backup", scope: "backup", units: ["gala-backup-follow", "gala-backup.timer"])]
    /// Set-ups before level 9 created this key for a timer. It stays valid until it is revoked.
    private static let retired = Self(name: "verify", scope: "cluster", units: [])

    let name: String
    let scope: String
    let units: [String]

    /// The node's user gets the secrets in `/etc/gala`, but not those in a folder.
    private var folder: String { "/etc/gala/" + name }
    private var file: String { "\(folder)/\(Self.fileName)" }
    /// The machine's name follows.
    private var titlePrefix: String { "gala-\(name) on " }

    /// Creates each key that is missing, has been revoked, or is newer than a restored backup.
    static func provideAll(_ installation: Installation, say: (String) -> Void) async throws {
        for key in all where try await !key.isAccepted(installation) {
            let id = try await key.create(installation)
            say("ok The \(key.name) service has the API key \(id), in \(key.file).")
        }
        guard let secret = try installation.text(retired.file)?.trimmed else { return }
        let keys: [APIKeyRow] = try await installation.withCluster { try await $0.list("/v1/api-keys") }
        for key in keys where key.matches(secret) { try await revoke(key, installation, say: say) }
        try installation.run("rm", "-f", installation.root + retired.file)
    }

    /// Revokes the services' keys of all machines, and creates new ones for this machine.
    static func replaceAll(_ installation: Installation, say: (String) -> Void) async throws {
        let keys: [APIKeyRow] = try await installation.withCluster { try await $0.list("/v1/api-keys") }
        for service in all + [retired] {
            let secret = try installation.text(service.file)?.trimmed ?? ""
            for key in try service.others(among: keys, installation) + keys.filter({ $0.matches(secret) }) {
                try await revoke(key, installation, say: say)
            }
        }
        try await provideAll(installation, say: say)
    }

    /// Names the services' keys of other machines, such as a lost one. Revoking one unasked could stop a backup.
    static func offerToRevokeOthers(_ dialogue: Dialogue, _ installation: Installation) async throws {
        let keys: [APIKeyRow] = try await installation.withCluster { try await $0.list("/v1/api-keys") }
        for key in try (all + [retired]).flatMap({ try $0.others(among: keys, installation) }) {
            dialogue.say(
                "!! The API key \(key.id), \"\(ByteString(key.name).shown)\", is not this machine's, and still works. "
                    + "Last used: \(key.lastUsedAt ?? "never")."
            )
            guard try dialogue.confirm("Is its machine lost or retired, so that the key can be revoked?") else {
                dialogue.say("Unless another machine needs it, run: sudo galactl api-key revoke \(key.id)")
                continue
            }
            try await revoke(key, installation, say: dialogue.say)
        }
    }

    private static func revoke(_ key: APIKeyRow, _ installation: Installation, say: (String) -> Void) async throws {
        _ = try await installation.withCluster { try await $0.request(.DELETE, "/v1/api-keys/\(key.id)") }
        say("ok The API key \(key.id) is revoked.")
    }

    /// Returns the keys that a set-up has made for this service, except the one that this machine uses.
    func others(among keys: [APIKeyRow], _ installation: Installation) throws -> [APIKeyRow] {
        let secret = try installation.text(file)?.trimmed ?? ""
        return keys.filter { $0.name.hasPrefix(titlePrefix) && $0.scopes == [scope] && !$0.matches(secret) }
    }

    /// Returns nil unless a service runs with the operator's account.
    func advice(for installation: Installation) -> String? {
        guard !installation.exists(file), let unit = enabledUnit(installation) else { return nil }
        return "\(unit) has no API key in \(file): run galactl setup"
    }

    /// Returns nil unless the cluster refuses a service's key.
    func refusal(for installation: Installation) async -> String? {
        guard installation.exists(file), let unit = enabledUnit(installation),
            (try? await isAccepted(installation)) == false
        else { return nil }
        return "\(unit) cannot work, because the cluster refuses the API key in \(file): run galactl setup"
    }

    /// A continuous backup whose key is refused keeps restarting, so it may not be active.
    private func enabledUnit(_ installation: Installation) -> String? {
        units.first(where: installation.isEnabled)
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
        let title = titlePrefix + ProcessInfo.processInfo.hostName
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

extension APIKeyRow {
    fileprivate func matches(_ secret: String) -> Bool { secret.hasPrefix("gala_\(id)_") }
}
