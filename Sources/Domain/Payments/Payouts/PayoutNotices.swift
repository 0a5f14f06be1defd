import DomainCore
import DomainEvents
import DomainNotifications
import KVStore

extension Payouts {
    /// Notifies the owners of the event's organization that a payout was requested or has ended, unless a user has
    /// cancelled it. Any manager can request a payout, so the first notification is the owners' chance to stop a payout
    /// to a wrong account.
    func notifyOwners(of payout: Payout, _ event: Event, in txn: Transaction) async throws {
        let notice: Notice
        switch payout.status {
        case .requested: notice = Notices.payoutRequested
        case .paid: notice = Notices.payoutPaid
        case .approved: return
        case .cancelled where !payout.isVoided: return
        case .rejected, .failed, .cancelled: notice = Notices.payoutStopped
        }
        // The whole account number is personal data, and would outlive an erasure in other users' inboxes.
        let account = String(payout.bankAccount.filter { !$0.isWhitespace }.suffix(4))
        try await txn.notifyOwners(
            of: event.organizationID,
            notice,
            about: NoticeSubject("payout", payout.id.rawValue),
            facts: [
                NoticeArgument("amount", .money(payout.money)), NoticeArgument("event", .text(event.details.name)),
                NoticeArgument("account", .text(account)), NoticeArgument("payout", .text(payout.id.description)),
            ],
            at: services.now
        )
    }
}

extension Notices {
    static let payoutRequested = Notice(
        71,
        "payout-requested",
        .receipts,
        [
            .english: .init(
                "A payout of {amount} was requested for {event}",
                "The money will go to the bank account ending in {account}. If you do not know this account, "
                    + "cancel the payout on the event's money page, or contact the site's administrators.\n\nPayout "
                    + "{payout}"
            ),
            .german: .init(
                "Für {event} wurde eine Auszahlung von {amount} beantragt",
                "Das Geld soll auf das Bankkonto mit der Endung {account} gehen. Wenn Sie dieses Konto nicht kennen, ziehen "
                    + "Sie die Auszahlung auf der Geldseite der Veranstaltung zurück, oder wenden Sie sich an die Betreiber "
                    + "dieser Website.\n\nAuszahlung {payout}"
            ),
            .spanish: .init(
                "Se ha solicitado un pago de {amount} de {event}",
                "El dinero irá a la cuenta bancaria terminada en {account}. Si no conoce esta cuenta, retire la solicitud "
                    + "en la página de dinero del evento o avise a quienes administran este sitio.\n\nPago {payout}"
            ),
            .french: .init(
                "Un versement de {amount} a été demandé pour {event}",
                "L'argent doit aller sur le compte bancaire se terminant par {account}. Si vous ne connaissez pas ce compte, "
                    + "retirez la demande sur la page des finances de l'événement, ou prévenez les responsables de ce site."
                    + "\n\nVersement {payout}"
            ),
        ]
    )
    .exempt(.recipient)

    static let payoutPaid = Notice(
        72,
        "payout-paid",
        .receipts,
        [
            .english: .init(
                "{amount} for {event} was paid out",
                "The money was sent to the bank account ending in {account}.\n\nPayout {payout}"
            ),
            .german: .init(
                "{amount} für {event} wurden ausgezahlt",
                "Das Geld wurde auf das Bankkonto mit der Endung {account} überwiesen.\n\nAuszahlung {payout}"
            ),
            .spanish: .init(
                "Se han pagado {amount} de {event}",
                "El dinero se ha enviado a la cuenta bancaria terminada en {account}.\n\nPago {payout}"
            ),
            .french: .init(
                "{amount} ont été versés pour {event}",
                "L'argent a été envoyé sur le compte bancaire se terminant par {account}.\n\nVersement {payout}"
            ),
        ]
    )
    .exempt(.recipient)

    static let payoutStopped = Notice(
        73,
        "payout-stopped",
        .receipts,
        [
            .english: .init(
                "The payout of {amount} for {event} was not made",
                "Nothing went to the bank account ending in {account}. The event's money page gives the reason.\n\n"
                    + "Payout {payout}"
            ),
            .german: .init(
                "Die Auszahlung von {amount} für {event} wurde nicht ausgeführt",
                "Auf das Bankkonto mit der Endung {account} ist nichts gegangen. Die Geldseite der Veranstaltung nennt den "
                    + "Grund.\n\nAuszahlung {payout}"
            ),
            .spanish: .init(
                "No se ha realizado el pago de {amount} de {event}",
                "No se ha enviado nada a la cuenta bancaria terminada en {account}. La página de dinero del evento indica "
                    + "el motivo.\n\nPago {payout}"
            ),
            .french: .init(
                "Le versement de {amount} pour {event} n'a pas été effectué",
                "Rien n'a été envoyé sur le compte bancaire se terminant par {account}. La page des finances de l'événement "
                    + "en donne la raison.\n\nVersement {payout}"
            ),
        ]
    )
    .exempt(.recipient)
}
