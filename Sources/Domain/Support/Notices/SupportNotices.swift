import DomainCore
import DomainNotifications

/// The notifications about cases.
///
/// A stored notification holds only the case's number. The subject and the message are added when an email is sent, so
/// that erasing a requester leaves none of their words in other users' inboxes.
enum SupportNotices {
    static let subjectType = "case"

    /// The `news` that acknowledges an email. Except for these three constants, `news` is the name of a
    /// ``SupportFact/News``.
    static let received = "received"
    /// The `news` that tells an agent that their reply waits among the held emails.
    static let held = "held"
    /// The `news` that tells an agent that their reply became a note.
    static let notSent = "notSent"

    static let all = [created, message, changed, overdue]

    /// - Parameters:
    ///   - mailNumber: A new id, for the `Message-ID`. The fact's sequence would reveal internal messages.
    ///   - takesReplies: Whether the cluster reads inbound email.
    ///   - objection: The reason for ``notSent``.
    static func facts(
        _ message: SupportMessageLocator?,
        news: String,
        number: UInt64,
        mailNumber: UInt64,
        takesReplies: Bool,
        objection: SupportAnswerObjection? = nil
    ) -> [NoticeArgument] {
        let texts: [(String, String?)] = [
            ("news", news), ("number", String(number)), ("mailNumber", String(mailNumber)),
            ("replies", takesReplies ? nil : "off"), ("objection", objection?.rawValue),
            ("messageKey", message.map { "\($0.position) \($0.id) \($0.isInternal)" }),
        ]
        return texts.compactMap { name, text in text.map { NoticeArgument(name, .text($0)) } }
    }

    // MARK: Templates

    static func notice(for news: SupportFact.News) -> Notice {
        switch news {
        case .created: created
        case .message, .note: message
        case .assigned, .edited, .waiting, .closed, .reopened, .merged, .undelivered, .handedOver: changed
        case .answerOverdue, .closeOverdue: overdue
        }
    }

    private static let created = template(
        150,
        "case-created",
        [
            "created": ["New support case", "Neuer Supportfall", "Nuevo caso de soporte", "Nouveau dossier"],
            received: [
                "We have received your message", "Ihre Nachricht ist da", "Hemos recibido su mensaje",
                "Nous avons reçu votre message",
            ],
        ]
    )
    .exempt(.recipient, .visitor)

    private static let message = template(
        151,
        "case-message",
        [
            "message": ["New message", "Neue Nachricht", "Nuevo mensaje", "Nouveau message"],
            "note": ["New internal note", "Neue interne Notiz", "Nueva nota interna", "Nouvelle note interne"],
        ]
    )
    .exempt(.recipient, .staff, .visitor)

    /// The sentences with which an email about a change can begin, in all languages.
    static var openings: [String] { [changeTitles, overdueTitles].flatMap { $0.values.joined() } }

    private static let changed = template(152, "case-changed", opening: "{news}.\n\n", changeTitles)
        .exempt(.recipient, .visitor)

    private static let changeTitles = [
        "assigned": [
            "The case was assigned to an agent", "Der Fall wurde zugewiesen", "Se ha asignado el caso a un agente",
            "Le dossier a été attribué à un agent",
        ],
        "edited": [
            "The case was changed", "Der Fall wurde geändert", "El caso ha cambiado", "Le dossier a changé",
        ],
        "waiting": [
            "The case is waiting for a reply", "Der Fall wartet auf eine Antwort", "El caso espera una respuesta",
            "Le dossier attend une réponse",
        ],
        "closed": [
            "The case was closed", "Der Fall wurde geschlossen", "Se ha cerrado el caso", "Le dossier a été clos",
        ],
        "reopened": [
            "The case was reopened", "Der Fall wurde wieder geöffnet", "Se ha reabierto el caso",
            "Le dossier a été rouvert",
        ],
        "undelivered": [
            "An answer was not delivered", "Eine Antwort wurde nicht zugestellt",
            "No se ha entregado una respuesta",
            "Une réponse n’a pas été remise",
        ],
        "handedOver": [
            "The case needs a new agent", "Der Fall muss neu zugewiesen werden", "El caso necesita un nuevo agente",
            "Le dossier doit être réattribué",
        ],
        held: [
            "Your reply was held", "Ihre Antwort wurde zurückgehalten", "Se ha retenido su respuesta",
            "Votre réponse a été retenue",
        ],
        notSent: [
            "Your reply was not sent", "Ihre Antwort wurde nicht gesendet", "No se ha enviado su respuesta",
            "Votre réponse n’a pas été envoyée",
        ],
        "merged": [
            "The case continues in another case", "Der Fall wird in einem anderen Fall fortgesetzt",
            "El caso continúa en otro caso", "Le dossier se poursuit dans un autre dossier",
        ],
    ]

    private static let overdue = template(153, "case-overdue", opening: "{news}.\n\n", overdueTitles)
        .exempt(.recipient, .visitor)

    private static let overdueTitles = [
        "answerOverdue": [
            "The first answer is overdue", "Die erste Antwort ist überfällig", "La primera respuesta está atrasada",
            "La première réponse est en retard",
        ],
        "closeOverdue": [
            "Closing the case is overdue", "Der Abschluss des Falls ist überfällig",
            "El cierre del caso está atrasado", "La clôture du dossier est en retard",
        ],
    ]

    /// - Parameters:
    ///   - opening: Begins an email that quotes no message.
    ///   - titles: For each value of the argument `news`, the title in English, German, Spanish and French.
    private static func template(
        _ number: UInt64,
        _ name: String,
        opening: String = "",
        _ titles: [String: [String]]
    ) -> Notice {
        let languages: [Language] = [.english, .german, .spanish, .french]
        let texts = [
            "Open the case for details.", "Einzelheiten finden Sie im Fall.", "Abra el caso para ver los detalles.",
            "Ouvrez le dossier pour les détails.",
        ]
        let words = texts.map { Notice.Translation("[#{number}] {news}", $0, mail: opening + "{details}\n\n{footer}") }
        return Notice(number, name, .cases, Dictionary(uniqueKeysWithValues: zip(languages, words)))
            .translating("news", titles.mapValues { Dictionary(uniqueKeysWithValues: zip(languages, $0)) })
    }
}
