import DomainAccounts
import DomainCore
import DomainDonations
import DomainEvents
import DomainNotifications
import KVStore

/// Notifies the donor about a recurring gift. Receipts for its donations are sent separately.
struct RecurringGiftNotification: Job {
    static let kind = JobKind(52, "recurring-gift-news")

    enum Content: UInt64, Hashable {
        /// A payment failed and will be retried.
        case failed = 1
        /// Repeated payment failures have paused the recurring gift.
        case paused = 2
        /// An event no longer accepts donations.
        case eventClosed = 3
        /// A yearly donation is due in a week.
        case upcoming = 4
        /// The bank does not allow the card to be charged again.
        case cardUnusable = 5
        /// A dispute about one of its donations was lost.
        case disputed = 6
        /// An organization has ended its shares.
        case endedByOrganization = 7
        /// Changes since a backup may be lost, so the next donation is postponed.
        case dataLost = 8
    }

    let gift: RecurringGiftID
    let donor: UserID
    let content: Content
    /// The time mentioned in the notification.
    let time: Instant
    /// The recurring gift's revision when this job was scheduled.
    let giftRevision: UInt64
    /// Set for ``Content/endedByOrganization``.
    var organization: OrganizationID?
    var subject: UInt64 { gift.rawValue }
    var revision: UInt64 { giftRevision << 3 | content.rawValue % 8 }
    var unknownFields = UnknownFields()

    init(_ gift: RecurringGift, _ content: Content, _ time: Instant) {
        self.gift = gift.id
        donor = gift.gift.donor
        self.content = content
        self.time = time
        giftRevision = gift.revision
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        gift = try reader.id(1)
        donor = try reader.id(2)
        content = try reader.choice(3)
        time = try reader.instant(4)
        giftRevision = try reader.number(5)
        organization = try reader.id(ifPresent: 6)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, gift)
        writer.id(2, donor)
        writer.choice(3, content)
        writer.instant(4, time)
        writer.number(5, giftRevision)
        writer.id(6, organization)
    }

    private var notice: Notice {
        switch content {
        case .failed: Notices.recurringGiftFailed
        case .paused: Notices.recurringGiftPaused
        case .eventClosed: Notices.recurringGiftStopped
        case .upcoming: Notices.recurringGiftUpcoming
        case .cardUnusable: Notices.recurringGiftNeedsCard
        case .disputed: Notices.recurringGiftDisputed
        case .endedByOrganization: Notices.recurringGiftEnded
        case .dataLost: Notices.recurringGiftRestored
        }
    }

    static func handler(_ notifier: Notifier) -> JobHandler {
        JobHandler.commit(RecurringGiftNotification.self) { job, run in
            let key = RecurringGiftKeys.gift(job.gift, of: job.donor)
            guard let recurring = try await run.snapshot.record(RecurringGift.self, at: key)?.record else {
                throw RecordError("recurring gift \(job.gift) is missing")
            }
            let isDue = recurring.status == .active && recurring.revision == job.giftRevision
            if job.content == .upcoming, !isDue { return { _ in } }
            let gift = recurring.gift
            let events = try await run.snapshot.requiredEvents(gift.allocations.map(\.event))
            var names = zip(gift.allocations, events).map { allocation, event in
                NoticeArgument("causes", .share(of: event.details.name, Money(allocation.amount, gift.currency)))
            }
            if let id = job.organization {
                names = [NoticeArgument("sender", .text(try await run.snapshot.displayName(of: id) ?? ""))]
            }
            if job.content == .dataLost { names.append(NoticeArgument("next", .instant(recurring.nextTry))) }
            let message = Notifier.Message(
                user: job.donor,
                notice: job.notice,
                subject: NoticeSubject("recurring-gift", job.gift.rawValue),
                facts: [NoticeArgument("amount", .money(gift.total)), NoticeArgument("time", .instant(job.time))]
                    + names,
                cause: .recipient
            )
            return try await notifier.notify(message, run)
        }
    }
}

extension Notices {
    static let recurringGiftFailed = Notice(
        39,
        "recurring-gift-failed",
        .receipts,
        [
            .english: .init(
                "Your recurring gift of {amount} could not be paid",
                "The payment did not go through, and you were not charged. We will try again on "
                    + "{time}.\n\n{causes}"
            ),
            .german: .init(
                "Ihre regelmäßige Spende von {amount} konnte nicht bezahlt werden",
                "Die Zahlung ist fehlgeschlagen. Es wurde kein Geld abgebucht. Der nächste "
                    + "Versuch ist am {time}.\n\n{causes}"
            ),
            .spanish: .init(
                "No se ha podido pagar su donación periódica de {amount}",
                "No se ha podido realizar el pago. No se ha cobrado nada. Lo "
                    + "intentaremos de nuevo el {time}.\n\n{causes}"
            ),
            .french: .init(
                "Votre don régulier de {amount} n'a pas pu être payé",
                "Le paiement n'a pas abouti. Rien n'a été débité. Nous "
                    + "réessaierons le {time}.\n\n{causes}"
            ),
        ]
    )
    .exempt(.recipient)

    static let recurringGiftPaused = Notice(
        41,
        "recurring-gift-paused",
        .receipts,
        [
            .english: .init(
                "Your recurring gift of {amount} is paused",
                "The payment has failed several times in a row. You will not be charged again until you resume "
                    + "it.\n\n{causes}"
            ),
            .german: .init(
                "Ihre regelmäßige Spende von {amount} ruht",
                "Sie konnte mehrmals nacheinander nicht bezahlt werden. Es wird nichts mehr abgebucht, bis Sie sie "
                    + "fortsetzen.\n\n{causes}"
            ),
            .spanish: .init(
                "Su donación periódica de {amount} está en pausa",
                "No se ha podido pagar varias veces seguidas. No se cobrará nada más hasta que la reanude.\n\n{causes}"
            ),
            .french: .init(
                "Votre don régulier de {amount} est suspendu",
                "Il n'a pas pu être payé plusieurs fois de suite. Plus rien ne sera débité tant que vous ne le reprenez "
                    + "pas.\n\n{causes}"
            ),
        ]
    )
    .exempt(.recipient)

    static let recurringGiftStopped = Notice(
        43,
        "recurring-gift-stopped",
        .receipts,
        [
            .english: .init(
                "Your recurring gift of {amount} has stopped",
                "A cause that it supports no longer accepts gifts. You will not be charged again.\n\n{causes}"
            ),
            .german: .init(
                "Ihre regelmäßige Spende von {amount} ist beendet",
                "Eine Veranstaltung, für die sie bestimmt ist, nimmt keine Spenden mehr an. Es wird nichts mehr "
                    + "abgebucht.\n\n{causes}"
            ),
            .spanish: .init(
                "Su donación periódica de {amount} ha terminado",
                "Un evento al que está destinada ya no acepta donaciones. No se cobrará nada más.\n\n{causes}"
            ),
            .french: .init(
                "Votre don régulier de {amount} s'est arrêté",
                "Un événement auquel il est destiné n'accepte plus de dons. Plus rien ne sera débité.\n\n{causes}"
            ),
        ]
    )
    .exempt(.recipient)

    static let recurringGiftRestored = Notice(
        28,
        "recurring-gift-restored",
        .receipts,
        [
            .english: .init(
                "Please check your recurring gift of {amount}",
                "After a failure, we had to restore our records as they were on {time}. If you changed, paused or ended "
                    + "your gift after that, please do so again before {next}. Otherwise it continues on that "
                    + "date.\n\n{causes}"
            ),
            .german: .init(
                "Bitte prüfen Sie Ihre regelmäßige Spende von {amount}",
                "Nach einem Ausfall mussten wir unsere Daten auf den Stand vom {time} zurücksetzen. Falls Sie Ihre Spende "
                    + "danach geändert, unterbrochen oder beendet haben, wiederholen Sie das bitte vor dem {next}. Sonst "
                    + "wird sie dann fortgesetzt.\n\n{causes}"
            ),
            .spanish: .init(
                "Revise su donación periódica de {amount}",
                "Tras una avería, hemos tenido que restaurar nuestros datos tal como estaban el {time}. Si después cambió, "
                    + "pausó o terminó su donación, vuelva a hacerlo antes del {next}. De lo contrario, continuará en esa "
                    + "fecha.\n\n{causes}"
            ),
            .french: .init(
                "Veuillez vérifier votre don régulier de {amount}",
                "Après une panne, nous avons dû rétablir nos données dans leur état du {time}. Si vous avez ensuite "
                    + "modifié, suspendu ou arrêté votre don, veuillez le refaire avant le {next}. Sinon, il se poursuivra "
                    + "à cette date.\n\n{causes}"
            ),
        ]
    )
    .exempt(.recipient)

    static let recurringGiftUpcoming = Notice(
        45,
        "recurring-gift-upcoming",
        .receipts,
        [
            .english: .init(
                "Your yearly gift of {amount} is due on {time}",
                "You do not need to do anything. If you prefer not to give this time, pause or end the gift "
                    + "before then.\n\n{causes}"
            ),
            .german: .init(
                "Ihre jährliche Spende von {amount} ist am {time} fällig",
                "Sie müssen nichts tun. Wenn Sie diesmal nicht spenden möchten, unterbrechen oder beenden Sie die Spende "
                    + "vorher.\n\n{causes}"
            ),
            .spanish: .init(
                "Su donación anual de {amount} se hará el {time}",
                "No tiene que hacer nada. Si esta vez no quiere donar, ponga la donación en pausa o termínela antes.\n\n{causes}"
            ),
            .french: .init(
                "Votre don annuel de {amount} aura lieu le {time}",
                "Vous n'avez rien à faire. Si vous ne voulez pas donner cette fois, suspendez ou arrêtez le don "
                    + "avant.\n\n{causes}"
            ),
        ]
    )
    .exempt(.recipient).bulk()
}
