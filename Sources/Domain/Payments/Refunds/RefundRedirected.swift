import DomainCore
import DomainNotifications
import KVStore

/// Notifies a payer and the admins that the payer's card could not take a refund, which is now owed by bank transfer.
struct RefundRedirected: Job {
    static let kind = JobKind(74, "refund-redirected")

    let refund: RefundID
    let payer: UserID
    let money: Money
    var subject: UInt64 { refund.rawValue }
    var unknownFields = UnknownFields()

    init(_ refund: Refund) {
        self.refund = refund.id
        payer = refund.payer
        money = refund.money
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        refund = try reader.id(1)
        payer = try reader.id(2)
        money = try reader.money(3)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, refund)
        writer.id(2, payer)
        writer.money(3, money)
    }

    static func handler(_ notifier: Notifier) -> JobHandler {
        JobHandler.commit(RefundRedirected.self) { job, run in
            let message = Notifier.Message(
                user: job.payer,
                notice: job.payer.isGuest ? Notices.refundOwed : Notices.refundRedirected,
                subject: NoticeSubject("refund", job.refund.rawValue),
                facts: [
                    NoticeArgument("amount", .money(job.money)),
                    NoticeArgument("refund", .text(job.refund.description)),
                ],
                cause: .cardPayment
            )
            let notify = try await notifier.notify(message, run)
            return { txn in
                try await notify(txn)
                let detail = "A payer's card could not take a refund of \(job.money.text(in: .english))."
                try await txn.raise(Incident(.refundOwed, subject: job.payer.description, detail, at: run.now))
            }
        }
    }
}

extension Transaction {
    /// Call this in the transaction that credits a payer's wallet with a refund that their card cannot take.
    func announceRedirection(of refund: Refund, at now: Instant) async throws(TransactionError) {
        try await listOwedRefunds(to: refund.payer, refund.money.currency)
        try schedule(RefundRedirected(refund), at: Home(of: refund.payer), due: now)
    }
}

extension Notices {
    /// The templates about redirected refunds and about payouts.
    static let ofBooks = [refundRedirected, payoutRequested, payoutPaid, payoutStopped]

    static let refundRedirected = Notice(
        70,
        "refund-to-wallet",
        .receipts,
        [
            .english: .init(
                "{amount} went to your wallet",
                "We could not refund {amount} to your original payment method, so we added it to your wallet. Unless you "
                    + "spend it, we will write to you to arrange a bank transfer."
            ),
            .german: .init(
                "{amount} wurden Ihrem Guthaben gutgeschrieben",
                "Ihr Zahlungsmittel konnte die Erstattung von {amount} nicht annehmen. Der Betrag wurde deshalb Ihrem "
                    + "Guthaben gutgeschrieben. Wenn Sie ihn nicht ausgeben, schreiben wir Ihnen, um eine Überweisung zu "
                    + "vereinbaren."
            ),
            .spanish: .init(
                "Se han abonado {amount} en su monedero",
                "Su medio de pago no pudo recibir la devolución de {amount}, así que se ha abonado en su monedero. "
                    + "Si no gasta ese importe, le escribiremos para acordar una transferencia."
            ),
            .french: .init(
                "{amount} ont été versés sur votre porte-monnaie",
                "Votre moyen de paiement n'a pas pu recevoir le remboursement de {amount}. Il a donc été versé sur "
                    + "votre porte-monnaie. Si vous ne le dépensez pas, nous vous écrirons pour convenir d'un virement."
            ),
        ]
    )
    .exempt(.cardPayment)
}
