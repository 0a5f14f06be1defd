import API
import EtcdGateway
import FoundationEssentials
import GalaCertificates

extension NodeControl {
    /// Certificate expiry times by setting. Read on each call, because the files may be replaced at any time.
    var certificates: MetricFamily {
        let files: [(SettingName, String?)] = [
            (.nodeCertificate, configuration.identity?.certificate.chain),
            (.nodeAuthority, configuration.identity?.authority),
            (.httpCertificate, configuration.httpCertificate?.chain),
            (.etcdClientAuthority, configuration.etcd?.clientAuthority),
        ]
        let samples = files.compactMap { setting, file -> MetricFamily.Sample? in
            guard let file, let end = CertificateSummary.end(ofFile: file) else { return nil }
            return .init(labels: [.init("setting", setting.rawValue)], value: end.timeIntervalSince1970)
        }
        return MetricFamily(
            "gala_certificate_end_timestamp_seconds",
            .gauge,
            help: "Earliest expiry time of the certificates in a file.",
            samples: samples
        )
    }
}
