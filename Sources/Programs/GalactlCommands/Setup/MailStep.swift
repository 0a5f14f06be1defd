import ArgumentParser
import Crypto
import DomainCore
import DomainNotifications
import FoundationEssentials
import GalaText
import Outbound

/// Sends a test message with the node's own mail client, and saves the settings if the server accepts it.
struct MailStep: ParsableArguments {
    @Option(help: ArgumentHelp("Your address, for the test message and the first admin.", valueName: "address"))
    var email: String?
    @Option(help: ArgumentHelp("The mail server: HOST, HOST:PORT, smtp://… or smtps://….", valueName: "host"))
    var mailServer: String?
    @Option(help: ArgumentHelp("The sender of the site's mail. Default: --email.", valueName: "address"))
    var mailFrom: String?
    @Option(help: ArgumentHelp("The user name at the mail server, or none.", valueName: "name"))
    var mailUser: String?
    @Option(help: ArgumentHelp("That user's password.", valueName: "file"))
    var mailPasswordFile: String?
    @Option(help: ArgumentHelp("In place of a password, an OAuth client as a JSON object.", valueName: "file"))
    var mailOauthFile: String?
    @Option(help: ArgumentHelp("The CA of the mail server's certificate, if it is a private one.", valueName: "file"))
    var mailAuthority: String?

    static let secretsFile = "/etc/gala/notifications.json"
    static let authorityFile = "/etc/gala/mail-ca.pem"

    struct Server {
        let address: HostAndPort
        let startsWithTLS: Bool

        var url: String { (startsWithTLS ? "smtps://" : "smtp://") + address.description }

        init?(_ answer: String) {
            let pattern = #/(?:(smtps?)://)?([a-z0-9._-]+|\[[0-9a-f:]+\])(?::([0-9]+))?/?/#
            guard let match = answer.lowercased().wholeMatch(of: pattern),
                let address = HostAndPort("\(match.2):\(match.3 ?? (match.1 == "smtps" ? "465" : "587"))")
            else { return nil }
            self.address = address
            startsWithTLS = match.1.map { $0 == "smtps" } ?? (address.port == 465)
        }
    }

    func askEmail(_ dialogue: Dialogue, _ installation: Installation) throws -> String {
        try dialogue.ask(
            "Your email address",
            "--email",
            email,
            default: installation.state().email,
            rule: "an email address"
        ) { MailServer.isAddress($0) ? $0 : nil }
    }

    /// Returns the operator's address.
    func run(site: String, _ dialogue: Dialogue, _ installation: Installation) async throws -> String {
        let settings = try installation.settings()
        var secrets: [String: SettingsFile.Value] =
            try installation.read(settings["notifications", "secrets"]?.argument ?? Self.secretsFile) ?? [:]
        let recipient = try askEmail(dialogue, installation)
        let savedURL = settings["mail", "url"]?.argument
        let server = try dialogue.ask(
            "Mail server",
            "--mail-server",
            mailServer,
            default: savedURL,
            rule: "HOST, HOST:PORT, smtp://HOST:PORT or smtps://HOST:PORT"
        ) { Server($0) }
        // A saved password never goes to another host.
        let savedHost = savedURL.flatMap { Server($0) }?.address.host
        let isSameHost = savedHost == server.address.host
        let provider = MailboxProvider(host: server.address.host)
        if let provider { dialogue.say(provider.privacyWarning) }
        let savedSender = settings["mail", "from"]?.argument
        let (from, sender) = try dialogue.ask(
            "Sender address",
            "--mail-from",
            mailFrom,
            default: Self.defaultSender(saved: savedSender, recipient, isMailbox: provider != nil, dialogue),
            rule: "an email address, or NAME <ADDRESS>"
        ) { text in Self.sender(text).map { (text, $0) } }
        let login = try askLogin(
            saved: isSameHost ? secrets["mail"]?.members.compactMapValues(\.argument) : nil,
            dialogue
        )
        if provider != nil { try Self.checkMailbox(login?["username"] ?? sender.address, isNot: recipient, dialogue) }
        let savedAuthority = isSameHost ? settings["mail", "authority"] : nil
        let newAuthority = try mailAuthority.map { try Dialogue.text(inFile: $0, "--mail-authority") }
        let client = try Self.client(server, login, authority: mailAuthority ?? savedAuthority?.argument)

        secrets["mail"] = login.map { .object($0.mapValues { .text($0) }) }
        if secrets["linkKeys"] == nil { secrets["linkKeys"] = Self.newLinkKeys() }
        func save() throws {
            try installation.write(json: secrets, to: Self.secretsFile)
            if let newAuthority { try installation.write(newAuthority, to: Self.authorityFile, mode: 0o644) }
            try installation.changeSettings {
                $0["mail", "url"] = .text(server.url)
                $0["mail", "from"] = .text(from)
                $0["mail", "tls"] = client.security == .plainToLoopback ? .text("none") : nil
                $0["mail", "authority"] = newAuthority == nil ? savedAuthority : .text(Self.authorityFile)
                $0["notifications", "secrets"] = .text(Self.secretsFile)
            }
        }
        let usesRefreshToken = login?["refreshToken"] != nil
        var outcome = "ok The mail server has accepted a test message to \(recipient). Check that it arrives."
        if !usesRefreshToken {
            try await Self.sendTest(from: sender, to: recipient, site: site, client, settings.outboundProxy)
            try save()
        } else if settings.hasSite {
            try await Self.testOnNode(to: recipient, installation, save: save)
        } else {
            // A node without the site has no route for the test.
            try save()
            outcome = "The refresh token is not tried yet. Afterwards, run: sudo galactl mail test \(recipient)"
        }
        try installation.changeState { $0.email = recipient }
        dialogue.say(outcome)
        let former = savedHost.flatMap { MailboxProvider(host: $0) }
        let nodes = try await Self.setLimits(of: provider, replacing: former, installation)
        if let provider { dialogue.say(provider.notes(nodes: nodes, usesRefreshToken: usesRefreshToken)) }
        return recipient
    }

    /// Returns the member `linkKeys` of the secrets, with one new key.
    static func newLinkKeys() -> SettingsFile.Value {
        .list([.text(SymmetricKey(size: .bits256).withUnsafeBytes { Data($0).base64EncodedString() })])
    }

    /// At a terminal, the operator's own address is not proposed for a mailbox. Scripts rely on that default.
    static func defaultSender(saved: String?, _ own: String, isMailbox: Bool, _ dialogue: Dialogue) -> String? {
        let address = saved ?? own
        return isMailbox && dialogue.hasTerminal && address == own ? nil : address
    }

    /// Warns if the mailbox that keeps the copies is the operator's, and asks for consent at a terminal.
    static func checkMailbox(_ mailbox: String, isNot own: String, _ dialogue: Dialogue) throws {
        guard mailbox.lowercased() == own.lowercased() else { return }
        dialogue.say("!! \(mailbox) is your own mailbox. It would hold every donor's sign-in links and receipts.")
        guard dialogue.hasTerminal, try !dialogue.confirm("Use it anyway?") else { return }
        throw Failure.usage("Create a mailbox for the site, and give its address and its login.")
    }

    /// Returns the member `mail` of the secrets.
    private func askLogin(saved: [String: String]?, _ dialogue: Dialogue) throws -> [String: String]? {
        if let mailOauthFile {
            let text = try Dialogue.text(inFile: mailOauthFile, "--mail-oauth-file")
            return (try? JSONDecoder().decode([String: String].self, from: Data(text.utf8))) ?? [:]
        }
        let user = try dialogue.ask(
            "User name at the mail server",
            "--mail-user",
            mailUser,
            default: saved?["username"] ?? "none"
        )
        if user == "none" { return nil }
        let known = saved?["username"] == user ? saved : nil
        if known?["tokenURL"] != nil, mailPasswordFile == nil { return known }
        let password = try dialogue.secret(
            "Password at the mail server",
            "--mail-password-file",
            file: mailPasswordFile,
            saved: known?["password"]
        )
        return ["username": user, "password": password]
    }

    static func client(_ server: Server, _ login: [String: String]?, authority: String?) throws -> MailServer {
        var password: MailServer.Login?
        if login?.count == 2, let name = login?["username"], let secret = login?["password"] {
            password = MailServer.Login(username: name, password: secret)
        }
        // A relay on this machine seldom has a certificate for "localhost".
        let isLocalRelay = server.address.isLoopback && authority == nil
        var client = MailServer(
            host: server.address.host,
            port: server.address.port,
            security: server.startsWithTLS ? .tls : isLocalRelay ? .plainToLoopback : .startTLS,
            authority: authority,
            login: password
        )
        if password == nil { client.oauth = try login.map(oauth) }
        return client
    }

    private static func oauth(_ members: [String: String]) throws -> MailOAuth {
        guard let user = members["username"], let url = members["tokenURL"], url.mayReceiveSecrets,
            let id = members["clientID"], let secret = members["clientSecret"], !members.values.contains(""),
            Set(members.keys).subtracting(["scope", "refreshToken"]).count == 4
        else {
            throw Failure.usage(
                "--mail-oauth-file must hold a JSON object with username, an https tokenURL, clientID, clientSecret, "
                    + "and scope or refreshToken"
            )
        }
        return MailOAuth(
            username: user,
            tokenURL: url,
            clientID: id,
            clientSecret: secret,
            scope: members["scope"],
            refreshToken: members["refreshToken"]
        )
    }

    private static func sender(_ answer: String) -> NotificationSettings.Sender? {
        let match = answer.wholeMatch(of: #/"?(.*?)"? *<([^<]*)>/#)
        let address = match.map { String($0.2) } ?? answer
        guard answer.utf8.count <= 500, MailServer.isAddress(address) else { return nil }
        return NotificationSettings.Sender(name: String(match?.1 ?? ""), address: address)
    }

    private static func sendTest(
        from sender: NotificationSettings.Sender,
        to recipient: String,
        site: String,
        _ server: MailServer,
        _ proxy: OutboundProxy?
    ) async throws {
        var options = OutboundOptions(mail: server, allowsPrivateAddresses: false)
        options.mail?.clientNames = [URLComponents(string: site)?.host].compactMap(\.self)
        options.proxy = proxy
        let now = Instant(milliseconds: UInt64(Date().timeIntervalSince1970 * 1_000))
        let mail = MailDiagnostics.testMail(
            DeliveryID(now.milliseconds),
            from: sender,
            to: recipient,
            site: site,
            at: now
        )
        let transport = CurlTransport(options)
        let trace = await transport.sendTracing(mail)
        await transport.shutDown()
        guard let reason = trace.result.reason else { return }
        let advice = advice(for: server, after: trace.dialogue)
        throw refusal(by: "\(server.host):\(server.port)", reason, trace.dialogue, advice: advice)
    }

    static func refusal(by server: String, _ reason: String, _ dialogue: [String], advice: String?) -> Failure {
        let end = dialogue.suffix(6).map { "\n     " + $0 }.joined() + (advice.map { "\n" + $0 } ?? "")
        return .failed("\(server) has not accepted the test message: \(reason)\(end)")
    }

    /// Names the usual mistakes that the server's reply does not explain.
    static func advice(for server: MailServer, after dialogue: [String]) -> String? {
        guard dialogue.contains(where: { $0.hasPrefix("S: ") }) else {
            return "Check the host and the port: usually smtp://HOST:587 or smtps://HOST:465. Some hosting providers "
                + "block these ports."
        }
        let offersLogin = dialogue.contains { $0.starts(with: #/S: 250[ -]AUTH/#) }
        guard offersLogin, server.login == nil, server.oauth == nil else { return nil }
        return "The server probably needs a user name and a password."
    }
}

extension SettingsFile {
    var outboundProxy: OutboundProxy? { self["outbound", "proxy"]?.argument.flatMap { OutboundProxy($0) } }
}

extension String {
    /// Whether this is a URL that a node accepts for a provider.
    var mayReceiveSecrets: Bool {
        guard let url = URLComponents(string: self, encodingInvalidCharacters: false), let host = url.host,
            !host.isEmpty, url.user == nil, url.fragment == nil
        else { return false }
        return url.scheme == "https" || url.scheme == "http" && NetworkAddress(host: host)?.isLoopback == true
    }
}
