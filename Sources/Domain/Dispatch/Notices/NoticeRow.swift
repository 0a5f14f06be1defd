import DomainNotifications

/// A row of the ``NoticeTable``: one recipient's notice.
struct NoticeRow {
    enum Recipient {
        case requester
        case associate
        /// The manager who has confirmed cash on their own account, if there is one.
        case guarantor
        /// Those who have accepted their role, and get no other row of the event.
        case managers
    }

    enum Option {
        /// The recipient gets it even if they caused the event.
        case includesActor
        /// It would be outdated before a mail is read, and an unconfirmed address gets few mails a day.
        case omitsMail
    }

    let recipient: Recipient
    let notice: Notice
    let variant: String?
    let options: [Option]
    let applies: Bool

    init(
        _ recipient: Recipient,
        _ notice: Notice,
        _ options: Option...,
        variant: String? = nil,
        if applies: Bool = true
    ) {
        self.recipient = recipient
        self.notice = notice
        self.variant = variant
        self.options = options
        self.applies = applies
    }
}
