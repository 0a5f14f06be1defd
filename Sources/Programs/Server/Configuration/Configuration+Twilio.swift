import Domain
import FoundationEssentials
import Outbound

extension Configuration.Outgoing {
    /// Settings for text messages through Twilio.
    struct Twilio: Equatable {
        /// The base URL, without a trailing slash.
        let url: String
        let account: String
        let sender: String
        /// The file with `{"authToken": "…"}`, or with `{"apiKey": "SK…", "apiSecret": "…"}`.
        let secretsFile: String
    }
}

extension Configuration.Outgoing.Twilio {
    /// Reads the secrets before startup, appending any validation errors.
    func readSecrets(_ violations: inout [Settings.Violation]) -> TwilioAccount? {
        do throws(SecretFile.Unusable) { return try account(secrets: SecretFile.read(secretsFile)) } catch {
            let source = Settings.Source.file(SettingName.twilioSecrets.rawValue)
            violations.append(.init(source: source, rule: "\(secretsFile) \(error.rule)"))
            return nil
        }
    }

    func account(secrets text: Data) throws(SecretFile.Unusable) -> TwilioAccount {
        let members = (try? JSONDecoder().decode([String: String].self, from: text)) ?? [:]
        let key = members["apiKey"]
        guard members.count == (key == nil ? 1 : 2), key.map({ TwilioAccount.isSID($0, prefix: "SK") }) != false,
            let password = members[key == nil ? "authToken" : "apiSecret"], !password.isEmpty,
            password.utf8.allSatisfy({ (0x21...0x7E).contains($0) })
        else { throw .init(rule: #"must be {"apiKey": "SK…", "apiSecret": "…"} or {"authToken": "…"}"#) }
        return TwilioAccount(url: url, sid: account, sender: sender, username: key ?? account, password: password)
    }
}

extension SettingsValidator {
    /// Validates the Twilio settings; nil if there are none.
    mutating func twilio() -> Configuration.Outgoing.Twilio? {
        let required = [SettingName.twilioAccount, .twilioFrom, .twilioSecrets]
        guard let given = (required + [.twilioURL]).first(where: { settings.value($0) != nil }) else { return nil }
        for name in required where settings.value(name) == nil {
            reject(name, "must be set together with \(given.rawValue)")
        }
        var url = provider(.twilioURL) ?? "https://api.twilio.com"
        while url.last == "/" { url.removeLast() }
        let account = text(.twilioAccount)
        if let account, !TwilioAccount.isSID(account, prefix: "AC") {
            reject(.twilioAccount, "must be an account SID: AC and 32 hexadecimal digits")
        }
        let sender = twilioSender()
        let secrets = text(.twilioSecrets)
        guard let account, let sender, let secrets else { return nil }
        return Configuration.Outgoing.Twilio(url: url, account: account, sender: sender, secretsFile: secrets)
    }

    private mutating func twilioSender() -> String? {
        guard let text = text(.twilioFrom) else { return nil }
        if let number = PreferencesChange.phoneNumber(text) { return number }
        let isShortCode = text.count <= 6 && text.allSatisfy(\.isNumber)
        let isName =
            text.count <= 11 && text.contains(where: \.isLetter)
            && text.allSatisfy { $0.isLetter || $0.isNumber || " +-_&".contains($0) }
        if text.allSatisfy(\.isASCII), isShortCode || isName || TwilioAccount.isSID(text, prefix: "MG") { return text }
        reject(
            .twilioFrom,
            "must be a phone number such as +15005550006, a messaging service SID (MG…), a short code, or a sender ID "
                + "of at most 11 letters and digits"
        )
        return nil
    }
}
