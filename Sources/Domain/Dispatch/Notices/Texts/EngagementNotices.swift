import DomainCore
import DomainNotifications

/// The notifications about engagements and shifts. They quote no name, because anybody can engage anybody.
enum EngagementNotices {
    static let all = [engaged, removed, left, offline]

    static let engaged = Notice(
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

    static let removed = Notice(
        214,
        "associate-removed",
        .orders,
        [
            .english: .linked(
                "An organization has removed you as a helper",
                "It sends you no more offers. You keep your earnings. Your shift page lists the organizations "
                    + "that remain."
            ),
            .german: .linked(
                "Eine Organisation hat Sie als Hilfe ausgetragen",
                "Sie erhalten von ihr keine Angebote mehr. Ihr Verdienst bleibt Ihnen. Ihre Schichtseite zeigt "
                    + "die übrigen Organisationen."
            ),
            .spanish: .linked(
                "Una organización le ha dado de baja como ayudante",
                "Ya no le enviará ofertas. Conserva sus ganancias. Su página de turno muestra las organizaciones"
                    + " restantes."
            ),
            .french: .linked(
                "Une organisation vous a retiré de ses intervenants",
                "Elle ne vous envoie plus d'offres. Vous conservez vos gains. Votre page de service indique les "
                    + "organisations restantes."
            ),
        ]
    )

    static let left = Notice(
        215,
        "dispatch-associate-left",
        .orders,
        [
            .english: .linked(
                "A helper has left your organization",
                "Check that enough helpers remain for your services."
            ),
            .german: .linked(
                "Eine Hilfe hat Ihre Organisation verlassen",
                "Prüfen Sie, ob für Ihre Dienste genug Hilfen bleiben."
            ),
            .spanish: .linked(
                "Un ayudante ha dejado su organización",
                "Compruebe que queden suficientes ayudantes para sus servicios."
            ),
            .french: .linked(
                "Un intervenant a quitté votre organisation",
                "Vérifiez qu'il reste assez d'intervenants pour vos services."
            ),
        ]
    )
    .exempt(.recipient)

    static let offline = Notice(
        216,
        "associate-offline",
        .orders,
        [
            .english: .linked(
                "You are now offline",
                "Three offers in a row expired without an answer. To get offers again, go online on your shift "
                    + "page."
            ),
            .german: .linked(
                "Sie sind jetzt offline",
                "Drei Angebote in Folge sind ohne Antwort verfallen. Gehen Sie auf Ihrer Schichtseite online, um"
                    + " wieder Angebote zu erhalten."
            ),
            .spanish: .linked(
                "Ya no está en línea",
                "Tres ofertas seguidas caducaron sin respuesta. Para recibir más, conéctese en su página de "
                    + "turno."
            ),
            .french: .linked(
                "Vous êtes maintenant hors ligne",
                "Trois offres de suite ont expiré sans réponse. Pour en recevoir d'autres, remettez-vous en "
                    + "ligne sur votre page de service."
            ),
        ]
    )
    .exempt(.recipient)
}
