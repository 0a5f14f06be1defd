/// A provider whose SMTP server sends from a mailbox, and so keeps copies and has a person's limits.
enum MailboxProvider {
    case microsoft
    case google

    /// One node's share of a mailbox's limits.
    struct Limits: Equatable {
        let perMinute: Int
        let connections: Int
    }

    /// The providers' relays, such as smtp-relay.gmail.com, use no mailbox.
    init?(host: String) {
        switch host.split(separator: ".").joined(separator: ".") {
        case "smtp.office365.com", "smtp-legacy.office365.com", "outlook.office365.com", "smtp.office365.us",
            "smtp-mail.outlook.com", "smtp.outlook.com":
            self = .microsoft
        case "smtp.gmail.com", "smtp.googlemail.com": self = .google
        default: return nil
        }
    }

    var name: String { self == .microsoft ? "Microsoft 365" : "Google" }

    var privacyWarning: String {
        """
        \(name) keeps a copy of all mail in the mailbox that sends it. Anybody who can open that mailbox
        can use every sign-in and reset link, and sees who gave anonymously. Use a mailbox that nobody reads:
        not your own, and not a shared one such as info@. Have its sent mail deleted, or use a relay instead.
        """
    }

    /// Returns nil if the provider states only a daily limit.
    func limits(nodes: Int) -> Limits? {
        self == .microsoft ? Limits(perMinute: max(1, 30 / nodes), connections: max(1, 3 / nodes)) : nil
    }

    /// What the operator must know once the server works.
    func notes(nodes: Int, usesRefreshToken: Bool) -> String {
        guard let limits = limits(nodes: nodes) else {
            let expiry = """

                If the OAuth app is External and in "Testing", Google ends its token after seven days, and mail stops.
                Make the app Internal or publish it, and then get a new token.
                """
            return """
                Google takes 2,000 mails a day from a Workspace mailbox, and 500 from a personal or trial one. Further
                mail waits, including sign-in links, and is given up after three days.
                """ + (usesRefreshToken ? expiry : "")
        }
        return """
            Microsoft 365 takes 30 mails a minute over three connections, and 10,000 a day. So 1,000 receipts take
            over half an hour. Each node's share is now set: mail.perMinute \(limits.perMinute), \
            mail.connections \(limits.connections).
            Repeat the set-up when nodes join or leave.
            """
    }
}
