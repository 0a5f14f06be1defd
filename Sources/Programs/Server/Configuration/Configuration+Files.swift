import EtcdGateway
import GalaCertificates
import GalaNode

extension Configuration {
    /// Validation errors of the certificate files, attributed to their settings. Checked before startup.
    var certificateViolations: [Settings.Violation] {
        var violations: [Settings.Violation] = []
        if let identity {
            violations += Self.violations(identity.certificate, (.nodeCertificate, .nodeKey), identity.authority)
        }
        if let httpCertificate { violations += Self.violations(httpCertificate, (.httpCertificate, .httpKey), nil) }
        if let file = etcd?.clientAuthority,
            let defect = ClientAuthority.defect(ofFile: file, nodeAuthority: identity?.authority)
        {
            violations.append(Settings.Violation(source: .file(SettingName.etcdClientAuthority.rawValue), rule: defect))
        }
        return violations
    }

    private static func violations(
        _ files: Certificate,
        _ names: (certificate: SettingName, key: SettingName),
        _ authority: String?
    ) -> [Settings.Violation] {
        CertificateFileCheck.faults(certificate: files.chain, key: files.key, authority: authority).map { problem in
            let name =
                switch problem.file {
                case .certificate: names.certificate
                case .key: names.key
                case .authority: SettingName.nodeAuthority
                }
            return Settings.Violation(source: .file(name.rawValue), rule: problem.rule)
        }
    }
}
