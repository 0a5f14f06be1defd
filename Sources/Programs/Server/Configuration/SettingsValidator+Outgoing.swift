import Domain
import FoundationEssentials
import GalaText
import Outbound

extension SettingsValidator {
    /// Validates the settings for mail, SMS, push and webhooks.
    mutating func outgoing() -> Configuration.Outgoing {
        let outgoing = Configuration.Outgoing(
            mail: mail(),
            sender: sender(),
            smsURL: provider(.smsURL),
            pushURL: provider(.pushURL),
            twilio: twilio(),
            siteURL: site(),
            secretsFile: text(.notificationsSecrets),
            inboundSecretsFile: text(.inboundSecrets),
            socialSecretsFile: text(.dispatchSocialSecrets),
            firstRetrySeconds: int(.notificationsFirstRetrySeconds),
            allowsPrivateAddresses: choice(.webhooksPrivateAddresses, ["refuse", "allow"]) == "allow",
            mailConnections: int(.mailConnections),
            proxy: outboundProxy(),
            incidentWebhook: provider(.incidentsWebhook),
            incidentGraceSeconds: int(.incidentsGraceSeconds)
        )
        if settings.value(.notificationsSecrets) == nil {
            let user = [SettingName.mailURL, .smsURL, .pushURL].first { settings.value($0) != nil }
            if let user { reject(.notificationsSecrets, "must be set together with \(user.rawValue)") }
        }
        return outgoing
    }

    private mutating func outboundProxy() -> OutboundProxy? {
        guard let url = text(.outboundProxy) else { return nil }
        let proxy = OutboundProxy(url)
        if proxy == nil { reject(.outboundProxy, "must be http://HOST:PORT, without credentials") }
        return proxy
    }

    /// Returns the setting if it is one of `choices`. Defaults to the first.
    private mutating func choice(_ name: SettingName, _ choices: [String]) -> String? {
        guard settings.value(name) != nil else { return choices.first }
        guard case .text(let text) = settings.value(name)?.value, choices.contains(text) else {
            reject(name, "must be " + choices.joined(separator: " or "))
            return nil
        }
        return text
    }

    private mutating func mail() -> Configuration.Outgoing.Mail? {
        let tls = choice(.mailTLS, ["required", "none"])
        let authority = text(.mailAuthority)
        guard let url = text(.mailURL) else { return nil }
        let scheme = ["smtp://", "smtps://"].first { url.lowercased().hasPrefix($0) }
        var rest = url.dropFirst(scheme?.count ?? 0)
        if rest.last == "/" { rest.removeLast() }
        guard let scheme, let address = HostAndPort(String(rest)),
            !address.host.contains(where: { "@?#".contains($0) })
        else {
            reject(.mailURL, "must be smtp://HOST:PORT or smtps://HOST:PORT; put credentials in notifications.secrets")
            return nil
        }
        var security = scheme == "smtps://" ? MailServer.Security.tls : .startTLS
        if tls == "none" {
            if security == .tls { reject(.mailTLS, "must be required if mail.url is smtps://") }
            if !address.isLoopback {
                reject(.mailTLS, "must be required unless mail.url names a loopback address")
            }
            security = .plainToLoopback
        }
        return Configuration.Outgoing.Mail(address: address, security: security, authority: authority)
    }

    /// Parses `Gala <gala@example.org>` or a bare address.
    private mutating func sender() -> NotificationSettings.Sender {
        let defaultSender = NotificationSettings().sender
        guard let text = text(.mailFrom) else { return defaultSender }
        var name = ""
        var address = text[...]
        if text.last == ">", let opening = text.lastIndex(of: "<") {
            name = Self.trimmed(text[..<opening])
            address = text[text.index(after: opening)...].dropLast()
            if name.count > 1, name.first == "\"", name.last == "\"" { name = String(name.dropFirst().dropLast()) }
        }
        let isPlain = text.unicodeScalars.allSatisfy { $0.value >= 32 && $0.value != 127 }
        guard isPlain, text.utf8.count <= 500, MailServer.isAddress(String(address)) else {
            reject(.mailFrom, "must be an address, or a name and an address: Gala <gala@example.org>")
            return defaultSender
        }
        return NotificationSettings.Sender(name: name, address: String(address))
    }

    private static func trimmed(_ text: Substring) -> String {
        var text = text
        while text.first == " " { text.removeFirst() }
        while text.last == " " { text.removeLast() }
        return String(text)
    }

    private mutating func site() -> String {
        guard var url = text(.siteURL) else { return NotificationSettings().siteURL }
        while url.last == "/" { url.removeLast() }
        guard let parts = Self.parseHTTPURL(url), parts.query == nil, !url.contains("?") else {
            reject(.siteURL, "must be http://HOST or https://HOST, with an optional port and path")
            return ""
        }
        return url
    }

    mutating func provider(_ name: SettingName) -> String? {
        guard let url = text(name) else { return nil }
        guard Self.isProviderURL(url) else {
            reject(name, "must be https://HOST/PATH, or http: to a loopback address")
            return nil
        }
        return url
    }

    /// Whether secrets may be sent to a URL.
    static func isProviderURL(_ url: String) -> Bool {
        guard let parts = parseHTTPURL(url) else { return false }
        return parts.scheme?.lowercased() == "https" || NetworkAddress(host: parts.host ?? "")?.isLoopback == true
    }

    /// Parses an HTTP(S) URL without user or fragment; nil for anything else.
    private static func parseHTTPURL(_ url: String) -> URLComponents? {
        guard url.utf8.count <= 2_000, let parts = URLComponents(string: url, encodingInvalidCharacters: false),
            ["http", "https"].contains(parts.scheme?.lowercased()), parts.host?.isEmpty == false, parts.user == nil,
            parts.fragment == nil, (1...65_535).contains(parts.port ?? 1)
        else { return nil }
        return parts
    }
}
