import DomainCore
import DomainNotifications
import KVStore

/// Notifies an associate that their payout was requested or has ended. The notification of the request lets them stop a
/// payout that somebody else has requested with their password.
struct AssociatePayoutChanged: Job {
    static let kind = JobKind(232, "associate-payout")

    let payout: PayoutID
    let associate: UserID
    let status: Payout.Status
    /// Whether the associate is notified. They are not notified of an approval, or of a cancellation by a user.
    private let isNotified: Bool
    var subject: UInt64 { payout.rawValue }
    var revision: UInt64 { status.rawValue }
    var unknownFields = UnknownFields()

    init(_ payout: Payout) {
        self.payout = payout.id
        associate = payout.requester
        status = payout.status
        isNotified = status != .approved && (status != .cancelled || payout.isVoided)
    }

    func schedule(at now: Instant, in txn: Transaction) throws(TransactionError) {
        if isNotified { try txn.schedule(self, at: Home(of: associate), due: now) }
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        payout = try reader.id(1)
        associate = try reader.id(2)
        status = try reader.choice(3)
        isNotified = true
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, payout)
        writer.id(2, associate)
        writer.choice(3, status)
    }

    static func handler(_ notifier: Notifier) -> JobHandler {
        JobHandler.commit(AssociatePayoutChanged.self) { job, run in
            let key = PayoutKeys.payouts(ofAssociate: job.associate).appendingNewestFirst(job.payout)
            guard let payout = try await run.snapshot.record(Payout.self, at: key)?.record else {
                throw RecordError("payout \(job.payout) is missing")
            }
            let notice =
                switch job.status {
                case .requested, .approved: Notices.earningsRequested
                case .paid: Notices.earningsPaid
                case .rejected, .cancelled, .failed: Notices.earningsStopped
                }
            let message = Notifier.Message(
                user: job.associate,
                notice: notice,
                subject: NoticeSubject("associate-payout", payout.id.rawValue),
                facts: [
                    NoticeArgument("amount", .money(payout.money)),
                    NoticeArgument("account", .text(String(payout.bankAccount.filter { !$0.isWhitespace }.suffix(4)))),
                    NoticeArgument("payout", .text(payout.id.description)),
                ],
                cause: .recipient
            )
            return try await notifier.notify(message, run)
        }
    }
}

extension Notices {
    static let ofEarnings = [earningsRequested, earningsPaid, earningsStopped, earningsDebtSettled]

    static let earningsRequested = Notice(
        232,
        "earnings-requested",
        .receipts,
        [
            .english: .init(
                "A payout of {amount} of your earnings was requested",
                "The money will go to the bank account ending in {account}. If you did not ask for this, cancel "
                    + "the payout and change your password.\n\nPayout {payout}"
            ),
            .german: .init(
                "Eine Auszahlung von {amount} Ihres Verdienstes wurde beantragt",
                "Das Geld soll auf das Bankkonto mit der Endung {account} gehen. Wenn Sie das nicht beantragt haben, "
                    + "ziehen Sie die Auszahlung zurück und ändern Sie Ihr Passwort.\n\nAuszahlung {payout}"
            ),
            .spanish: .init(
                "Se ha solicitado un pago de {amount} de sus ganancias",
                "El dinero irá a la cuenta bancaria terminada en {account}. Si no lo ha solicitado usted, cancele el "
                    + "pago y cambie su contraseña.\n\nPago {payout}"
            ),
            .french: .init(
                "Un versement de {amount} de vos gains a été demandé",
                "L'argent doit aller sur le compte bancaire se terminant par {account}. Si la demande ne vient pas de "
                    + "vous, annulez le versement et changez votre mot de passe.\n\nVersement {payout}"
            ),
        ]
    )
    .exempt(.recipient)

    static let earningsPaid = Notice(
        233,
        "earnings-paid",
        .receipts,
        [
            .english: .init(
                "{amount} of your earnings was paid out",
                "The money was sent to the bank account ending in {account}.\n\nPayout {payout}"
            ),
            .german: .init(
                "{amount} Ihres Verdienstes wurden ausgezahlt",
                "Das Geld wurde auf das Bankkonto mit der Endung {account} überwiesen.\n\nAuszahlung {payout}"
            ),
            .spanish: .init(
                "Se han pagado {amount} de sus ganancias",
                "El dinero se ha enviado a la cuenta bancaria terminada en {account}.\n\nPago {payout}"
            ),
            .french: .init(
                "{amount} de vos gains ont été versés",
                "L'argent a été envoyé sur le compte bancaire se terminant par {account}.\n\nVersement {payout}"
            ),
        ]
    )
    .exempt(.recipient)

    static let earningsStopped = Notice(
        234,
        "earnings-stopped",
        .receipts,
        [
            .english: .init(
                "The payout of {amount} of your earnings was not made",
                "Nothing went to the bank account ending in {account}. The amount is back in your balance.\n\n"
                    + "Payout {payout}"
            ),
            .german: .init(
                "Die Auszahlung von {amount} Ihres Verdienstes wurde nicht ausgeführt",
                "Auf das Bankkonto mit der Endung {account} ist nichts gegangen. Der Betrag zählt wieder zu Ihrem "
                    + "Saldo.\n\nAuszahlung {payout}"
            ),
            .spanish: .init(
                "No se ha realizado el pago de {amount} de sus ganancias",
                "No se ha enviado nada a la cuenta bancaria terminada en {account}. El importe ha vuelto a su saldo."
                    + "\n\nPago {payout}"
            ),
            .french: .init(
                "Le versement de {amount} de vos gains n'a pas été effectué",
                "Rien n'a été envoyé sur le compte bancaire se terminant par {account}. Le montant est revenu dans "
                    + "votre solde.\n\nVersement {payout}"
            ),
        ]
    )
    .exempt(.recipient)
}
