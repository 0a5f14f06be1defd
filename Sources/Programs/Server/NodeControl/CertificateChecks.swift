import API
import Domain
import EtcdGateway
import FoundationEssentials
import GalaCertificates

/// Checks a node's certificate files, as they are now. Open connections outlive an expiry, so nothing else shows it.
struct CertificateChecks {
    private static let warningDays = CertificateAuthority.Lifetimes().renewalDays
    private static let day = 86_400.0
    private static let renewal =
        "run galactl cert renew where ca.key is, and then galactl cert install on this node"

    let configuration: Configuration
    let now: Date

    var all: [SetupCheck] {
        var checks: [SetupCheck] = []
        if let identity = configuration.identity {
            let chain = identity.certificate.chain
            checks.append(check("node-certificate", chain, CertificateValidity(chainFile: chain), Self.renewal))
            checks.append(authority(identity.authority, signing: chain))
        }
        if let chain = configuration.httpCertificate?.chain {
            let remedy = chain == configuration.identity?.certificate.chain ? Self.renewal : "replace it"
            checks.append(check("http-certificate", chain, CertificateValidity(chainFile: chain), remedy))
        }
        if let file = configuration.etcd?.clientAuthority {
            checks.append(check("client-authority", file, CertificateValidity(authorityFile: file)))
        }
        if let file = configuration.outgoing.mail?.authority {
            checks.append(check("mail-authority", file, CertificateValidity(authorityFile: file)))
        }
        // The node goes on with the files that it loaded last, so their expiry is unknown here.
        let unusable = configuration.certificateViolations.map {
            SetupCheck("certificate-files", .failed, "\($0.rule), so the node would not start again: replace the file")
        }
        return checks + unusable
    }

    private func authority(_ file: String, signing chain: String) -> SetupCheck {
        guard !TrustRoots(file: file).isAmbiguous else {
            return SetupCheck("node-authority", .failed, "\(MaintenanceError.ambiguous(file))")
        }
        guard let validity = CertificateValidity(authorityFile: file, signing: chain) else {
            return SetupCheck("node-authority", .failed, "\(MaintenanceError.foreign(chain, authority: file))")
        }
        return check("node-authority", file, validity, "replace it with galactl cert replace-ca")
    }

    private func check(
        _ name: String,
        _ file: String,
        _ validity: CertificateValidity?,
        _ remedy: String = "replace it"
    ) -> SetupCheck {
        guard let validity else { return SetupCheck(name, .failed, "\(file) has no readable certificate: replace it") }
        let end = Self.text(validity.end)
        if validity.end <= now {
            return SetupCheck(name, .failed, "\(file) expired at \(end), so new connections fail: \(remedy)")
        }
        if validity.start > now {
            let detail = "\(file) is not valid before \(Self.text(validity.start)): check this machine's clock"
            return SetupCheck(name, .failed, detail)
        }
        guard validity.end > now + Double(Self.warningDays) * Self.day else {
            return SetupCheck(name, .warning, "\(file) expires at \(end), within \(Self.warningDays) days: \(remedy)")
        }
        return SetupCheck(name, .ok, "\(file) is valid until \(end)")
    }

    private static func text(_ date: Date) -> String {
        Instant(milliseconds: UInt64(max(0, date.timeIntervalSince1970)) * 1_000).description
    }
}
