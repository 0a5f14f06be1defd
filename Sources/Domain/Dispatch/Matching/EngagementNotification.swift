internal import DomainAccounts
internal import DomainCore
internal import DomainNotifications
internal import KVStore

/// Tells a user that an organization has engaged them. It quotes no name, because anybody can engage anybody.
struct EngagementNotification: Job {
    static let kind = JobKind(213, "engagement-notification")

    let user: UserID
    let organization: OrganizationID
    var subject: UInt64 { user.rawValue }
    /// The start timestamp of the engaging transaction.
    let revision: UInt64
    var unknownFields = UnknownFields()

    init(_ engagement: Engagement, revision: UInt64) {
        user = engagement.user
        organization = engagement.organization
        self.revision = revision
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        user = try reader.id(1)
        organization = try reader.id(2)
        revision = try reader.number(3)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, user)
        writer.id(2, organization)
        writer.number(3, revision)
    }

    static func handler(_ notifier: Notifier) -> JobHandler {
        JobHandler.commit(Self.self) { job, run in
            guard let engagement = try await run.snapshot.engagement(of: job.user, in: job.organization),
                try await !run.snapshot.isSuspended(job.organization)
            else { return { _ in } }
            let about = NoticeSubject("engagement", job.organization.rawValue)
            let cause = try await engagement.mailCause(in: run.snapshot)
            return try await notifier.notify(.init(user: job.user, notice: notice, subject: about, cause: cause), run)
        }
    }

    static let notice = Notice(
        213,
        "associate-engaged",
        .orders,
        [
            .english: .init(
                "An organization has added you as a helper",
                "While you are online, it can send you offers, and so tell whether you are near a place. "
                    + "It learns your name and where you are once you accept "
                    + "it or work for it. You can accept or leave it on your shift page."
            ),
            .german: .init(
                "Eine Organisation hat Sie als Hilfe eingetragen",
                "Solange Sie online sind, kann sie Ihnen Angebote senden und so erkennen, ob Sie in der Nähe sind. "
                    + "Namen und Standort erfährt sie, sobald Sie "
                    + "zusagen oder für sie arbeiten. Auf Ihrer Schichtseite können Sie zusagen oder sie verlassen."
            ),
            .spanish: .init(
                "Una organización le ha añadido como ayudante",
                "Mientras esté en línea, puede enviarle ofertas y saber así si está cerca de un lugar. "
                    + "Sabrá su nombre y dónde está cuando acepte o trabaje "
                    + "para ella. Puede aceptar o abandonarla en su página de turno."
            ),
            .french: .init(
                "Une organisation vous a ajouté à ses intervenants",
                "Tant que vous êtes en ligne, elle peut vous envoyer des offres et savoir ainsi si vous êtes à proximité. "
                    + "Elle connaîtra votre nom et votre "
                    + "position si vous acceptez ou travaillez pour elle. Répondez sur votre page de service."
            ),
        ]
    )
    .exempt(.recipient)
}
