import BackupFormat
import Crypto
import FoundationEssentials
import GalaText

/// The digests of the secrets that a lost disk may hold.
///
/// Gala cannot replace a secret that a provider has issued. So `setup --replace-secrets` records all present secrets,
/// and `doctor` warns for as long as one of them is in use. The record reaches the other nodes with the set-up's state.
struct ExposedSecrets: Codable {
    private struct Secret {
        /// The setting or file, as the operator is shown it.
        let name: String
        let value: String
    }

    /// The members of the files with secrets that a provider does not change together with the secret.
    private static let publicMembers: Set = ["username", "tokenURL", "clientID", "scope"]

    private let digests: [String]

    /// Records all secrets that this machine has now, and those of an earlier run, which another machine may still use.
    init(allOf installation: Installation) throws {
        let earlier = try installation.state().exposedSecrets?.digests ?? []
        let present = try Self.secrets(of: installation).map { Self.digest($0.value) }
        digests = Set(earlier + present).sorted()
    }

    func contains(_ secret: String) -> Bool { digests.contains(Self.digest(secret)) }

    /// Returns the names of the exposed secrets that this machine still uses, sorted.
    func namesInUse(_ installation: Installation) throws -> [String] {
        try Set(Self.secrets(of: installation).filter { contains($0.value) }.map(\.name)).sorted()
    }

    private static func digest(_ secret: String) -> String {
        SHA256.hash(data: Data(secret.filter { !$0.isWhitespace }.utf8)).hexadecimal
    }

    private static func secrets(of installation: Installation) throws -> [Secret] {
        let shared = try SettingsTemplate(of: installation)
        var found: [Secret] = []
        for (setting, file) in shared.namedFiles where setting.member.lowercased().hasSuffix("secrets") {
            for (member, value) in file.decoded(SettingsFile.Value.self)?.members ?? [:] {
                found += texts(in: value).map { Secret(name: "\(member) in \(setting)", value: $0) }
            }
        }
        for services in try BackupServices.all(installation) {
            if let value = services.settings[BackupServices.secretVariable] {
                found.append(Secret(name: "the S3 access key in \(services.file)", value: value))
            }
            if let file = services.keyFile, let value = try installation.text(file) {
                found.append(Secret(name: "the backup key in \(file)", value: value))
            }
        }
        // The lost node's private key is valid for as long as its authority is trusted.
        if let file = shared.source["node", "authority"]?.argument, let text = try installation.text(file) {
            for certificate in text.matches(of: #/-----BEGIN CERTIFICATE-----[^-]+/#) {
                found.append(Secret(name: "the certificate authority in \(file)", value: String(certificate.output)))
            }
        }
        return found
    }

    private static func texts(in value: SettingsFile.Value) -> [String] {
        switch value {
        case .text(let text): [text]
        case .list(let items): items.flatMap(texts)
        case .object(let members): members.filter { !publicMembers.contains($0.key) }.values.flatMap(texts)
        case .number, .flag: []
        }
    }
}
