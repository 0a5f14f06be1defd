import DomainCore
import DomainEvents
package import DomainNotifications
import KVStore

extension Disputes {
    /// Reports a dispute's deadline to the admins, who can respond, and to the owners of each organization that
    /// received the money, who have the evidence. Each deadline is reported once. The incident is resolved when the
    /// bank no longer waits for evidence.
    ///
    /// The incident records that they were notified. It also covers the bank's inquiries, which move no money and have
    /// no ``Dispute``.
    func announce(_ found: GatewayDispute, of payment: Payment) async throws {
        try await services.commitPlan { snapshot in
            let now = snapshot.timestamp.instant
            let known = try await snapshot.incident(.dispute, subject: found.id)
            guard let deadline = found.respondBy, now < deadline else {
                guard known?.isOpen(at: now) == true else { return nil }
                return { try await $0.resolve(.dispute, subject: found.id) }
            }
            guard known?.deadline != deadline else { return nil }
            let amount = (found.money ?? payment.money).text(in: .english)
            let detail = "The payer's bank contests \(amount) in dispute \(found.id)."
            let recipients = try await recipients(of: payment, snapshot)
            let times = [
                NoticeArgument("time", .instant(payment.begun)), NoticeArgument("deadline", .instant(deadline)),
            ]
            return { txn in
                guard try await txn.incident(.dispute, subject: found.id)?.deadline != deadline else { return }
                try await txn.raise(Incident(.dispute, subject: found.id, detail, deadline: deadline, at: now))
                for (organization, shares) in recipients {
                    try await txn.notifyOwners(
                        of: organization,
                        Notices.paymentDisputed,
                        about: NoticeSubject("organization", organization.rawValue),
                        facts: times + shares,
                        at: now
                    )
                }
            }
        }
    }

    /// Returns each organization with its own shares of the payment. The payer may be anonymous, and is not named.
    private func recipients(
        of payment: Payment,
        _ snapshot: Snapshot
    ) async throws -> [(key: OrganizationID, value: [NoticeArgument])] {
        var shares: [OrganizationID: [NoticeArgument]] = [:]
        for credit in try await payments.purpose(of: payment).eventCredits(of: payment, in: snapshot) {
            guard let event = try await snapshot.event(credit.event) else { continue }
            let money = Money(credit.amount, payment.money.currency)
            shares[event.organizationID, default: []].append(.init("causes", .share(of: event.details.name, money)))
        }
        return shares.sorted { $0.key.rawValue < $1.key.rawValue }
    }
}

extension PaymentsCapability {
    package static func mailContent(for mail: MailContext) async throws -> MailContent? {
        var content = MailContent()
        // The deadline is shown in the organization's time zone.
        if mail.notice.rawValue == Notices.paymentDisputed.rawValue {
            content.organization = OrganizationID(mail.subject.id)
        }
        return content
    }
}

extension Notices {
    static let paymentDisputed = Notice(
        78,
        "payment-disputed",
        .receipts,
        [
            .english: .init(
                "A payment is disputed: respond by {deadline}",
                "A payer has disputed their payment of {time} with their bank.\n\n{causes}\n\nTo contest this, send your "
                    + "evidence, such as the receipt or your correspondence, to this site's admin well before the "
                    + "deadline. Without a response, the bank keeps the money."
            ),
            .german: .init(
                "Eine Zahlung wird angefochten: Frist {deadline}",
                "Die Zahlung vom {time} wurde bei der Bank angefochten.\n\n{causes}\n\nWenn Sie widersprechen möchten, "
                    + "senden Sie Ihre Nachweise, etwa den Beleg oder den Schriftwechsel, rechtzeitig an die Verwaltung "
                    + "dieser Website. Ohne Antwort behält die Bank das Geld."
            ),
            .spanish: .init(
                "Se ha impugnado un pago: responda antes del {deadline}",
                "El pago del {time} se ha impugnado ante el banco.\n\n{causes}\n\nPara oponerse, envíe con tiempo sus "
                    + "pruebas, como el recibo o la correspondencia, a quien administra este sitio. Sin respuesta, el "
                    + "banco se queda con el dinero."
            ),
            .french: .init(
                "Un paiement est contesté : répondez avant le {deadline}",
                "Le paiement du {time} a été contesté auprès de la banque.\n\n{causes}\n\nPour vous y opposer, envoyez à "
                    + "temps vos justificatifs, comme le reçu ou vos échanges, à l'administrateur de ce site. Sans "
                    + "réponse, la banque conserve l'argent."
            ),
        ]
    )
    .exempt(.recipient)
}
