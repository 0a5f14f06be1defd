import DomainNotifications

/// The fixed sentences in the emails about a case.
struct SupportPhrases {
    let language: Language

    var acknowledgement: String {
        language.choose(
            en: "We will answer as soon as we can.",
            de: "Wir antworten so bald wie möglich.",
            es: "Responderemos lo antes posible.",
            fr: "Nous répondrons dès que possible."
        )
    }

    var replyHint: String {
        language.choose(
            en: "To add something, reply to this email.",
            de: "Um etwas zu ergänzen, antworten Sie auf diese E-Mail.",
            es: "Para añadir algo, responda a este correo.",
            fr: "Pour ajouter quelque chose, répondez à cet e-mail."
        )
    }

    func formHint(_ number: UInt64) -> String {
        language.choose(
            en: "Replies to this email are not read.\nTo add something, quote case \(number) here:",
            de: "Antworten auf diese E-Mail werden nicht gelesen.\nNennen Sie für Ergänzungen hier Fall \(number):",
            es: "Las respuestas a este correo no se leen.\nPara añadir algo, indique aquí el caso \(number):",
            fr: "Les réponses à cet e-mail ne sont pas lues.\nPour un ajout, citez ici le dossier \(number) :"
        )
    }

    var caseLink: String {
        language.choose(en: "See the case:", de: "Fall ansehen:", es: "Ver el caso:", fr: "Voir le dossier :")
    }

    var tooLarge: String {
        language.choose(
            en: "too large for an email",
            de: "zu groß für eine E-Mail",
            es: "demasiado grande para un correo",
            fr: "trop volumineux pour un e-mail"
        )
    }

    var noteHint: String {
        language.choose(
            en: "A reply to this email becomes an internal note.",
            de: "Eine Antwort auf diese E-Mail wird zur internen Notiz.",
            es: "Una respuesta a este correo se convierte en una nota interna.",
            fr: "Une réponse à cet e-mail devient une note interne."
        )
    }

    var answerHint: String {
        language.choose(
            en: "A reply to this email is sent to the requester, unless you write “\(AgentReply.noteMark)” in it.",
            de: "Eine Antwort geht an die anfragende Person, außer sie enthält “\(AgentReply.noteMark)”.",
            es: "Una respuesta se envía al solicitante, salvo que contenga “\(AgentReply.noteMark)”.",
            fr: "Une réponse est envoyée au demandeur, sauf si elle contient “\(AgentReply.noteMark)”."
        )
    }

    var held: String {
        language.choose(
            en: "The requester has not received your reply.\nReview it:",
            de: "Die anfragende Person hat Ihre Antwort nicht erhalten.\nAntwort prüfen:",
            es: "El solicitante no ha recibido su respuesta.\nRevisarla:",
            fr: "Le demandeur n’a pas reçu votre réponse.\nLa vérifier :"
        )
    }

    var keptAsNote: String {
        language.choose(
            en: "Your reply is now an internal note. To send it, answer on the case’s page.",
            de: "Ihre Antwort ist jetzt eine interne Notiz. Um sie zu senden, antworten Sie auf der Seite des Falls.",
            es: "Su respuesta es ahora una nota interna. Para enviarla, responda en la página del caso.",
            fr: "Votre réponse est désormais une note interne. Pour l’envoyer, répondez sur la page du dossier."
        )
    }

    func reason(_ objection: SupportAnswerObjection) -> String {
        switch objection {
        case .otherRequester:
            language.choose(
                en: "The requester of this case was changed.",
                de: "Die anfragende Person dieses Falls wurde geändert.",
                es: "Se ha cambiado el solicitante de este caso.",
                fr: "Le demandeur de ce dossier a été changé."
            )
        case .otherAgent:
            language.choose(
                en: "Another agent has this case.",
                de: "Eine andere Person bearbeitet diesen Fall.",
                es: "Otro agente lleva este caso.",
                fr: "Un autre agent traite ce dossier."
            )
        case .otherAddressees:
            language.choose(
                en: "Your email had other recipients, or the reply address was not in “To”.",
                de: "Ihre E-Mail hatte weitere Empfänger, oder die Antwortadresse stand nicht unter „An“.",
                es: "Su correo tenía otros destinatarios, o la dirección de respuesta no estaba en «Para».",
                fr: "Votre e-mail avait d’autres destinataires, ou l’adresse de réponse n’était pas dans « À »."
            )
        case .tooLarge:
            language.choose(
                en: "Your email had too much text, too many files, or a file that is too large.",
                de: "Ihre E-Mail hatte zu viel Text, zu viele Dateien oder eine zu große Datei.",
                es: "Su correo tenía demasiado texto, demasiados archivos o un archivo demasiado grande.",
                fr: "Votre e-mail contenait trop de texte, trop de fichiers ou un fichier trop volumineux."
            )
        }
    }
}
