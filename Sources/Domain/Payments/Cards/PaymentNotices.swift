import DomainCore
package import DomainNotifications
import KVStore

/// Notifies the payer that a payment was declined after it had been reported as processing. The job is not scheduled
/// for a payment on the gateway's page, or for an off-session payment.
struct PaymentDeclined: Job {
    static let kind = JobKind(26, "payment-declined")
    let payment: PaymentID
    let payer: UserID
    var subject: UInt64 { payment.rawValue }
    var unknownFields = UnknownFields()

    init(_ payment: Payment) {
        self.payment = payment.id
        payer = payment.payer
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        payment = try reader.id(1)
        payer = try reader.id(2)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, payment)
        writer.id(2, payer)
    }

    static func handler(_ notifier: Notifier) -> JobHandler {
        JobHandler.commit(PaymentDeclined.self) { job, run in
            let key = PaymentKeys.payment(job.payment, of: job.payer)
            guard let payment = try await run.snapshot.record(Payment.self, at: key)?.record else {
                throw RecordError("payment \(job.payment) is missing")
            }
            let message = Notifier.Message(
                user: payment.payer,
                notice: Notices.paymentDeclined,
                subject: NoticeSubject("payment", payment.id.rawValue),
                facts: [
                    NoticeArgument("amount", .money(payment.money)),
                    NoticeArgument("payment", .text(payment.id.description)),
                    NoticeArgument("time", .instant(payment.begun)),
                ] + (payment.cause?.isAboutCard == false ? [.variant("incomplete")] : []),
                cause: .visitor
            )
            return try await notifier.notify(message, run)
        }
    }
}

/// Notifies the payer of a refund. The text names the refund's destination at the time when the job runs. A refund of
/// sold tickets has its own notification instead, and a ``RefundResend`` has none.
struct RefundBegun: Job {
    static let kind = JobKind(27, "refund-begun")
    let refund: RefundID
    let payer: UserID
    var subject: UInt64 { refund.rawValue }
    var unknownFields = UnknownFields()

    init(_ refund: Refund) {
        self.refund = refund.id
        payer = refund.payer
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        refund = try reader.id(1)
        payer = try reader.id(2)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, refund)
        writer.id(2, payer)
    }

    static func handler(_ notifier: Notifier) -> JobHandler {
        JobHandler.commit(RefundBegun.self) { job, run in
            let key = RefundKeys.refund(job.refund, of: job.payer)
            guard let refund = try await run.snapshot.record(Refund.self, at: key)?.record else {
                throw RecordError("refund \(job.refund) is missing")
            }
            let message = Notifier.Message(
                user: refund.payer,
                notice: Notices.refund,
                subject: NoticeSubject("refund", refund.id.rawValue),
                facts: [
                    NoticeArgument("amount", .money(refund.money)),
                    NoticeArgument("refund", .text(refund.id.description)),
                    NoticeArgument("time", .instant(refund.begun)),
                ] + (refund.target == .card ? [] : [.variant(refund.target == .cash ? "cash" : "wallet")]),
                cause: .payment(of: refund.money.amount, byCard: refund.payment != nil)
            )
            return try await notifier.notify(message, run)
        }
    }
}

extension Notices {
    static let paymentDeclined = Notice(
        17,
        "payment-declined",
        .receipts,
        [
            .english: .init(
                "Your payment of {amount} was declined",
                "You were not charged. You can try again with another card."
            ),
            .german: .init(
                "Ihre Zahlung von {amount} wurde abgelehnt",
                "Ihre Karte wurde nicht belastet. Sie können mit einer anderen Karte noch einmal zahlen."
            ),
            .spanish: .init(
                "Se ha rechazado su pago de {amount}",
                "No se ha cargado nada en la tarjeta. Puede pagar de nuevo con otra."
            ),
            .french: .init(
                "Votre paiement de {amount} a été refusé",
                "Votre carte n'a pas été débitée. Vous pouvez payer avec une autre carte."
            ),
        ]
    )
    .exempt(.visitor)
    .adding(
        variant: "incomplete",
        [
            .english: .init("Your payment of {amount} was not completed", "You were not charged. You can try again."),
            .german: .init(
                "Ihre Zahlung von {amount} wurde nicht abgeschlossen",
                "Es wurde nichts abgebucht. Sie können es noch einmal versuchen."
            ),
            .spanish: .init(
                "Su pago de {amount} no se ha completado",
                "No se ha cobrado nada. Puede intentarlo de nuevo."
            ),
            .french: .init("Votre paiement de {amount} n'a pas abouti", "Rien n'a été débité. Vous pouvez réessayer."),
        ]
    )

    package static let refund = Notice(
        18,
        "refund",
        .receipts,
        [
            .english: .init(
                "Your refund of {amount}",
                "The refund goes back to your original payment method. It can take a few days to arrive."
            ),
            .german: .init(
                "Sie bekommen {amount} zurück",
                "Der Betrag wird auf Ihr ursprüngliches Zahlungsmittel erstattet. Das kann einige Tage dauern."
            ),
            .spanish: .init(
                "Se le devuelven {amount}",
                "El importe se devuelve a su medio de pago original. Puede tardar unos días."
            ),
            .french: .init(
                "{amount} vous sont remboursés",
                "Le montant est remboursé sur votre moyen de paiement initial. Cela peut prendre quelques jours."
            ),
        ]
    )
    .exempt(.recipient, .cardPayment, .walletPayment)
    .adding(
        variant: "wallet",
        [
            .english: .init("Your refund of {amount}", "The money is in your wallet."),
            .german: .init(
                "Sie bekommen {amount} zurück",
                "Der Betrag wurde Ihrem Guthaben gutgeschrieben."
            ),
            .spanish: .init(
                "Se le devuelven {amount}",
                "El dinero está en su monedero."
            ),
            .french: .init(
                "{amount} vous sont remboursés",
                "L'argent est sur votre porte-monnaie."
            ),
        ]
    )
    .adding(
        variant: "cash",
        [
            .english: .init(
                "Your refund of {amount}",
                "You paid in cash, so the helper or manager who took it will hand it back. If they do not, "
                    + "contact the organization."
            ),
            .german: .init(
                "Sie bekommen {amount} zurück",
                "Sie haben bar bezahlt. Wer das Geld angenommen hat, gibt es Ihnen zurück. Andernfalls wenden "
                    + "Sie sich an die Organisation."
            ),
            .spanish: .init(
                "Se le devuelven {amount}",
                "Pagó en efectivo, así que se lo devolverá el ayudante o responsable que lo cobró. Si no, "
                    + "contacte con la organización."
            ),
            .french: .init(
                "{amount} vous sont remboursés",
                "Vous avez payé en espèces : la personne qui les a encaissées vous les rendra. À défaut, "
                    + "contactez l'organisation."
            ),
        ]
    )
}
