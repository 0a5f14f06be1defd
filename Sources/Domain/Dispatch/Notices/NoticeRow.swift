import DomainNotifications

/// A row of the ``NoticeTable``: one recipient's notice.
struct NoticeRow {
    enum Recipient {
        case requester
        case associate
        /// The manager who has confirmed a cash payment and owes its commission and tax in place of the associate, if
        /// there is one.
        case guarantor
        /// The managers and owners who have accepted their role, did not cause the event, and get no other row of it.
        case managers
    }

    enum Option {
        /// The recipient gets the notice even if they caused the event.
        case includesActor
        /// No email is sent: it would be outdated when read, and an unconfirmed address gets only a few emails a day.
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
