internal import DomainCore
internal import DomainNotifications
internal import KVStore

/// Notifies an associate of an offer, or a requester of the state of their search.
struct MatchingNotification: Job {
    static let kind = JobKind(212, "matching-notification")

    enum Content: UInt64, Hashable {
        case offer = 1
        case searching = 2
        case unserved = 3
    }

    let content: Content
    let request: DispatchRequestID
    let revision: UInt64
    let user: UserID
    let offer: DispatchOfferID?
    var subject: UInt64 { request.rawValue }
    var unknownFields = UnknownFields()

    init(_ content: Content, _ request: DispatchRequest) {
        self.content = content
        self.request = request.id
        revision = request.revision
        user = request.openOffer?.associate ?? request.requester
        offer = request.openOffer?.id
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        content = try reader.choice(1)
        request = try reader.id(2)
        revision = try reader.number(3)
        user = try reader.id(4)
        offer = try reader.id(ifPresent: 5)
    }

    func write(to writer: inout RecordWriter) {
        writer.choice(1, content)
        writer.id(2, request)
        writer.number(3, revision)
        writer.id(4, user)
        writer.id(5, offer)
    }

    static func handler(_ notifier: Notifier) -> JobHandler {
        JobHandler.commit(Self.self) { job, run in
            guard let message = try await job.message(run.snapshot) else { return { _ in } }
            return try await notifier.notify(message, run)
        }
    }

    /// Returns nil for an offer that has ended.
    private func message(_ snapshot: Snapshot) async throws -> Notifier.Message? {
        guard let terms = try await snapshot.dispatchRequest(request)?.record.terms else {
            throw RecordError("request \(request) is missing")
        }
        if let offer {
            guard let found = try await snapshot.dispatchOffer(offer, to: user),
                found.status(at: snapshot.timestamp.instant) == .open,
                let cause = try await snapshot.engagement(of: user, in: terms.organization)?.mailCause(in: snapshot)
            else { return nil }
            let facts = [
                NoticeArgument("service", .text(found.serviceName)), NoticeArgument("zone", .text(found.zone)),
                NoticeArgument("meters", .text(String(found.distanceMeters))),
                NoticeArgument("earnings", .money(Money(found.estimate.earnings, found.estimate.currency))),
                NoticeArgument("expiresAt", .instant(found.expiresAt)),
            ]
            let about = NoticeSubject("offer", offer.rawValue)
            return Notifier.Message(
                user: user,
                notice: MatchingNotices.offer,
                subject: about,
                facts: facts,
                cause: cause
            )
        }
        return Notifier.Message(
            user: user,
            notice: content == .searching ? MatchingNotices.searching : MatchingNotices.unserved,
            subject: NoticeSubject("dispatch-request", request.rawValue),
            facts: [NoticeArgument("service", .text(terms.serviceName))],
            cause: .recipient
        )
    }
}

enum MatchingNotices {
    static let all = [offer, searching, unserved]

    static let offer = Notice(
        210,
        "order-offer",
        .orders,
        [
            .english: .init(
                "New offer: {service}, {meters} m away",
                "The work is in the zone {zone}, and you would earn about {earnings}. The offer expires within a minute."
            ),
            .german: .init(
                "Neues Angebot: {service}, {meters} m entfernt",
                "Der Einsatz liegt im Gebiet {zone}, und Sie würden etwa {earnings} verdienen. Das Angebot verfällt "
                    + "innerhalb einer Minute."
            ),
            .spanish: .init(
                "Nueva oferta: {service}, a {meters} m",
                "El trabajo es en la zona {zone} y ganaría unos {earnings}. La oferta caduca en un minuto como máximo."
            ),
            .french: .init(
                "Nouvelle offre : {service}, à {meters} m",
                "La mission se trouve dans la zone {zone} et vous gagneriez environ {earnings}. L'offre expire dans une "
                    + "minute au plus."
            ),
        ]
    )
    .exempt(.recipient).urgent(until: "expiresAt")

    static let searching = Notice(
        211,
        "order-searching",
        .orders,
        [
            .english: .init(
                "We are looking for another helper for {service}",
                "Your helper cannot come. You pay nothing for that, and you do not need to do anything."
            ),
            .german: .init(
                "Wir suchen eine andere Hilfe für {service}",
                "Ihre Hilfe kann nicht kommen. Dafür zahlen Sie nichts, und Sie müssen nichts tun."
            ),
            .spanish: .init(
                "Estamos buscando a otra persona para {service}",
                "La persona asignada no puede acudir. No pagará nada por ello y no tiene que hacer nada."
            ),
            .french: .init(
                "Nous cherchons une autre personne pour {service}",
                "La personne prévue ne peut pas venir. Cela ne vous coûte rien et vous n'avez rien à faire."
            ),
        ]
    )
    .exempt(.recipient)

    static let unserved = Notice(
        212,
        "order-unserved",
        .orders,
        [
            .english: .init(
                "We found no helper for {service}",
                "Nobody was available in time. You pay nothing. To try again, make a new request."
            ),
            .german: .init(
                "Wir haben keine Hilfe für {service} gefunden",
                "Niemand war rechtzeitig verfügbar. Sie zahlen nichts. Mit einer neuen Anfrage versuchen Sie es noch "
                    + "einmal."
            ),
            .spanish: .init(
                "No hemos encontrado a nadie para {service}",
                "No había nadie disponible a tiempo. No pagará nada. Para volver a intentarlo, haga una nueva solicitud."
            ),
            .french: .init(
                "Nous n'avons trouvé personne pour {service}",
                "Personne n'était disponible à temps. Vous ne payez rien. Pour réessayer, faites une nouvelle demande."
            ),
        ]
    )
    .exempt(.recipient)
}
