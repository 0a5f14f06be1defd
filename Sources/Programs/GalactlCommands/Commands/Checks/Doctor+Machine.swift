/// The checks of the package's files on this machine, which no node can see.
extension Doctor {
    /// - Parameter canCheckKeys: Checking an API key needs the store, and would only wait during an outage.
    func machineFindings(canCheckKeys: Bool) async -> [Finding] {
        guard connection.endpoint == nil, let credentials = Credentials.find(),
            credentials.path == Installation.credentialsFile
        else { return [] }
        let installation = Installation()
        var findings: [Finding] = []
        for key in ServiceKey.all {
            if credentials.password != nil, let text = key.advice(for: installation) {
                findings.append(Self.warning("service-keys: " + text))
            } else if canCheckKeys, let text = await key.refusal(for: installation) {
                findings.append(Self.warning("service-keys: " + text))
            }
        }
        do {
            return try findings + Self.secretFindings(of: installation)
        } catch {
            return findings + [Self.warning("secrets: /etc/gala cannot be checked: \(error)")]
        }
    }

    /// Returns the warnings about the backups' key, and about the secrets of a lost disk.
    static func secretFindings(of installation: Installation) throws -> [Finding] {
        let state = try installation.state()
        let running = try BackupServices.all(installation).filter(\.isEnabled)
        var findings: [Finding] = []
        for services in running where services.keyFile == nil {
            let text = BackupKey.missingKeyWarning(for: services.destination ?? BackupStep.localDestination)
            findings.append(warning("backup-encryption: " + text))
        }
        if state.isBackupKeyCopied == false, let key = running.compactMap(\.keyFile).first {
            findings.append(warning("backup-key: " + BackupKey.missingCopyWarning(for: key)))
        }
        for name in try state.exposedSecrets?.namesInUse(installation) ?? [] {
            findings.append(warning("exposed-secrets: a lost disk may hold \(name): replace it"))
        }
        return findings
    }

    private static func warning(_ text: String) -> Finding {
        Finding(subject: "this machine", isGood: true, text: text, isWarning: true)
    }
}
