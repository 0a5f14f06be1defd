import Domain
import FoundationEssentials
import GalaText
import Outbound

extension Configuration {
    /// Settings for outbound mail, SMS, push messages and webhooks.
    struct Outgoing: Equatable {
        /// The mail server. Its credentials are in ``NotificationSecrets``.
        struct Mail: Equatable {
            let address: HostAndPort
            let security: MailServer.Security
            /// A PEM file of trusted CAs; nil for the system's trust store.
            let authority: String?
        }

        /// Nil if mail is disabled.
        var mail: Mail?
        var sender: NotificationSettings.Sender
        var smsURL: String?
        var pushURL: String?
        /// Takes the place of ``smsURL``.
        var twilio: Twilio?
        /// The base URL of links in messages, without a trailing slash.
        var siteURL: String
        /// The ``NotificationSecrets`` file. Required if mail, SMS or push is enabled.
        var secretsFile: String?
        /// The ``InboundSecrets`` file; nil if inbound mail is disabled.
        var inboundSecretsFile: String?
        /// The ``SocialSecrets`` file; nil if no posts from social networks are accepted.
        var socialSecretsFile: String?
        /// The delay before the first retry of a failed delivery.
        var firstRetrySeconds: Int
        /// Whether user-supplied URLs may resolve to private addresses.
        var allowsPrivateAddresses: Bool
        var mailConnections = 4
        var proxy: OutboundProxy?
        var incidentWebhook: String?
        /// How long a check must fail before it is an incident.
        var incidentGraceSeconds = 300
    }
}

extension Configuration.Outgoing {
    func options(_ secrets: NotificationSecrets) -> OutboundOptions {
        var server = mail.map { mail in
            MailServer(
                host: mail.address.host,
                port: mail.address.port,
                security: mail.security,
                authority: mail.authority,
                login: secrets.mail
            )
        }
        let senderDomain = sender.address.split(separator: "@").last.map { String($0) }
        server?.clientNames = [URLComponents(string: siteURL)?.host, senderDomain].compactMap { $0 }
        server?.oauth = secrets.mailOAuth
        var options = OutboundOptions(mail: server, allowsPrivateAddresses: allowsPrivateAddresses)
        options.twilio = secrets.twilio
        options.mailsAtOnce = mailConnections
        options.proxy = proxy
        return options
    }

    func settings(_ secrets: NotificationSecrets) -> NotificationSettings {
        func provider(_ url: String?, _ key: [UInt8]?) -> NotificationSettings.Provider? {
            guard let url, let key else { return nil }
            return NotificationSettings.Provider(url: url, key: key)
        }
        var settings = NotificationSettings(
            siteURL: siteURL,
            sender: sender,
            hasMail: mail != nil,
            sms: provider(smsURL, secrets.sms),
            push: provider(pushURL, secrets.push),
            linkKeys: secrets.linkKeys,
            firstRetrySeconds: firstRetrySeconds,
            allowsPrivateAddresses: allowsPrivateAddresses
        )
        settings.usesTwilio = secrets.twilio != nil
        settings.mailConnections = mailConnections
        return settings
    }

    /// Reads the secrets and checks the CA file before startup, appending any validation errors.
    func readSecrets(_ violations: inout [Settings.Violation]) -> NotificationSecrets {
        if let authority = mail?.authority {
            let text = try? String(contentsOf: URL(filePath: authority), encoding: .utf8)
            if text?.contains("-----BEGIN CERTIFICATE-----") != true {
                let rule = text == nil ? "cannot be read" : "has no certificate in PEM form"
                violations.append(
                    .init(source: .file(SettingName.mailAuthority.rawValue), rule: "\(authority) \(rule)")
                )
            }
        }
        let inbound = readInboundSecrets(&violations)
        let social = SocialSecrets.keys(in: socialSecretsFile, &violations)
        let account = twilio?.readSecrets(&violations)
        guard let secretsFile else { return NotificationSecrets(inbound: inbound, social: social, twilio: account) }
        func reject(_ rule: String) {
            let source = Settings.Source.file(SettingName.notificationsSecrets.rawValue)
            violations.append(.init(source: source, rule: "\(secretsFile) \(rule)"))
        }
        var secrets: NotificationSecrets
        do throws(SecretFile.Unusable) { secrets = try NotificationSecrets(path: secretsFile) } catch {
            reject(error.rule)
            return NotificationSecrets()
        }
        secrets.inbound = inbound
        secrets.social = social
        secrets.twilio = account
        if smsURL != nil, secrets.sms == nil { reject("must have \"sms\", the signing key for sms.url") }
        if pushURL != nil, secrets.push == nil { reject("must have \"push\", the signing key for push.url") }
        return secrets
    }

    private func readInboundSecrets(_ violations: inout [Settings.Violation]) -> [String] {
        guard let inboundSecretsFile else { return [] }
        do throws(SecretFile.Unusable) { return try InboundSecrets(path: inboundSecretsFile).secrets } catch {
            let source = Settings.Source.file(SettingName.inboundSecrets.rawValue)
            violations.append(.init(source: source, rule: "\(inboundSecretsFile) \(error.rule)"))
            return []
        }
    }
}
