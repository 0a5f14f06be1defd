import DomainNotifications

/// The templates of meetings. ``MeetingMessage`` has their arguments, and ``MeetingMail`` adds `{details}` and `{link}`.
extension Notices {
    static let meetingInvited = Notice(
        125,
        "meeting-invited",
        .meetings,
        [
            .english: words(
                "Invitation: {meeting}",
                "You are invited to {meeting} on {start}.",
                mail: "{details}\n\nAccept or decline here:\n{link}"
            ),
            .german: words(
                "Einladung: {meeting}",
                "Sie sind zu {meeting} am {start} eingeladen.",
                mail: "{details}\n\nHier können Sie zu- oder absagen:\n{link}"
            ),
            .spanish: words(
                "Invitación: {meeting}",
                "Tiene una invitación a {meeting} el {start}.",
                mail: "{details}\n\nAcepte o rechace aquí:\n{link}"
            ),
            .french: words(
                "Invitation : {meeting}",
                "Vous avez une invitation à {meeting} le {start}.",
                mail: "{details}\n\nAcceptez ou refusez ici :\n{link}"
            ),
        ]
    )

    /// `{day}` is the date of an occurrence in parentheses, or empty for the whole meeting.
    static let meetingChanged = Notice(
        126,
        "meeting-changed",
        .meetings,
        [
            .english: words(
                "Changed: {meeting}{day}",
                "{meeting}{day} has changed. {scope} {start}.",
                mail: "{details}\n\nCheck your answer here:\n{link}"
            ),
            .german: words(
                "Geändert: {meeting}{day}",
                "{meeting}{day} hat sich geändert. {scope} {start}.",
                mail: "{details}\n\nPrüfen Sie hier Ihre Antwort:\n{link}"
            ),
            .spanish: words(
                "Cambio: {meeting}{day}",
                "{meeting}{day} ha cambiado. {scope} {start}.",
                mail: "{details}\n\nRevise aquí su respuesta:\n{link}"
            ),
            .french: words(
                "Modification : {meeting}{day}",
                "{meeting}{day} a changé. {scope} {start}.",
                mail: "{details}\n\nVérifiez votre réponse ici :\n{link}"
            ),
        ]
    )
    .translating(
        "scope",
        [
            "meeting": [
                .english: "The next start is on",
                .german: "Der nächste Beginn ist am",
                .spanish: "El próximo inicio es el",
                .french: "Le prochain début est le",
            ],
            "occurrence": [
                .english: "This occurrence starts on",
                .german: "Dieser Termin beginnt am",
                .spanish: "Esta sesión empieza el",
                .french: "Cette séance commence le",
            ],
            "continued": [
                .english: "A separate invitation replaces the dates from",
                .german: "Eine eigene Einladung ersetzt die Termine ab dem",
                .spanish: "Otra invitación sustituye las sesiones a partir del",
                .french: "Une autre invitation remplace les séances à partir du",
            ],
            "over": [
                .english: "No further date is planned. The last start was on",
                .german: "Es ist kein weiterer Termin geplant. Der letzte Beginn war am",
                .spanish: "No hay más sesiones previstas. El último inicio fue el",
                .french: "Aucune autre séance n'est prévue. Le dernier début était le",
            ],
            "agenda": [
                .english: "The agenda was updated for",
                .german: "Neu ist die Tagesordnung für den",
                .spanish: "Se ha actualizado el orden del día del",
                .french: "L'ordre du jour a été mis à jour pour le",
            ],
            "minutes": [
                .english: "The minutes were updated for",
                .german: "Neu ist das Protokoll für den",
                .spanish: "Se ha actualizado el acta del",
                .french: "Le compte rendu a été mis à jour pour le",
            ],
            "files": [
                .english: "The files were updated for",
                .german: "Geändert wurden die Dateien für den",
                .spanish: "Se han actualizado los archivos del",
                .french: "Les fichiers ont été mis à jour pour le",
            ],
            "capacity": [
                .english: "The number of places was updated for",
                .german: "Neu ist die Zahl der Plätze für den",
                .spanish: "Se ha actualizado el número de plazas del",
                .french: "Le nombre de places a été mis à jour pour le",
            ],
            "details": [
                .english: "Details were updated for",
                .german: "Es gibt neue Angaben für den",
                .spanish: "Se han actualizado los detalles del",
                .french: "Des détails ont été mis à jour pour le",
            ],
            "answer": [
                .english: "An organizer has entered your answer for",
                .german: "Ein Organisator hat Ihre Antwort eingetragen für den",
                .spanish: "La organización ha anotado su respuesta para el",
                .french: "Un organisateur a saisi votre réponse pour le",
            ],
        ]
    )

    static let meetingCancelled = Notice(
        127,
        "meeting-cancelled",
        .meetings,
        [
            .english: words(
                "Cancelled: {meeting}{day}",
                "{meeting}, {start}: {scope}",
                mail: "{details}"
            ),
            .german: words(
                "Abgesagt: {meeting}{day}",
                "{meeting}, {start}: {scope}",
                mail: "{details}"
            ),
            .spanish: words(
                "Cancelación: {meeting}{day}",
                "{meeting}, {start}: {scope}",
                mail: "{details}"
            ),
            .french: words(
                "Annulation : {meeting}{day}",
                "{meeting}, {start} : {scope}",
                mail: "{details}"
            ),
        ]
    )
    .translating(
        "scope",
        [
            "meeting": [
                .english: "the meeting is cancelled.",
                .german: "Das Treffen ist abgesagt.",
                .spanish: "la reunión se ha cancelado.",
                .french: "la réunion est annulée.",
            ],
            "occurrence": [
                .english: "this occurrence is cancelled. The rest of the series is not affected.",
                .german: "Dieser Termin ist abgesagt. Die übrigen Termine sind nicht betroffen.",
                .spanish: "esta sesión se ha cancelado. Las demás no cambian.",
                .french: "cette séance est annulée. Les autres ne changent pas.",
            ],
            "following": [
                .english: "this date and the following ones are cancelled.",
                .german: "Dieser und die folgenden Termine sind abgesagt.",
                .spanish: "esta sesión y las siguientes se han cancelado.",
                .french: "cette séance et les suivantes sont annulées.",
            ],
            "attendee": [
                .english: "your invitation was withdrawn.",
                .german: "Ihre Einladung wurde zurückgezogen.",
                .spanish: "se ha retirado su invitación.",
                .french: "votre invitation a été retirée.",
            ],
        ]
    )

    static let meetingReminder = Notice(
        128,
        "meeting-reminder",
        .meetings,
        [
            .english: words(
                "Reminder: {meeting}",
                "{meeting} starts on {start}.",
                mail: "{details}\n\nCheck your answer here:\n{link}"
            ),
            .german: words(
                "Erinnerung: {meeting}",
                "{meeting} beginnt am {start}.",
                mail: "{details}\n\nPrüfen Sie hier Ihre Antwort:\n{link}"
            ),
            .spanish: words(
                "Recordatorio: {meeting}",
                "{meeting} empieza el {start}.",
                mail: "{details}\n\nRevise aquí su respuesta:\n{link}"
            ),
            .french: words(
                "Rappel : {meeting}",
                "{meeting} commence le {start}.",
                mail: "{details}\n\nVérifiez votre réponse ici :\n{link}"
            ),
        ]
    )

    static let meetingAnswered = Notice(
        129,
        "meeting-answered",
        .meetings,
        [
            .english: words(
                "{attendee} {answer}: {meeting}{day}",
                "{attendee} has answered the invitation to {meeting}{day}, and {answer}.",
                mail: "See all answers here:\n{link}"
            ),
            .german: words(
                "{attendee} {answer}: {meeting}{day}",
                "{attendee} hat auf die Einladung zu {meeting}{day} geantwortet und {answer}.",
                mail: "Alle Antworten finden Sie hier:\n{link}"
            ),
            .spanish: words(
                "{attendee} {answer}: {meeting}{day}",
                "{attendee} ha respondido a la invitación a {meeting}{day} y {answer}.",
                mail: "Vea aquí todas las respuestas:\n{link}"
            ),
            .french: words(
                "{attendee} {answer} : {meeting}{day}",
                "{attendee} a répondu à l'invitation à {meeting}{day} et {answer}.",
                mail: "Toutes les réponses sont ici :\n{link}"
            ),
        ]
    )
    .exempt(.recipient)
    .translating(
        "answer",
        [
            "accepted": [
                .english: "has accepted",
                .german: "hat zugesagt",
                .spanish: "ha aceptado",
                .french: "a accepté",
            ],
            "rejected": [
                .english: "has declined",
                .german: "hat abgesagt",
                .spanish: "ha rechazado",
                .french: "a refusé",
            ],
            "maybe": [
                .english: "may attend",
                .german: "kommt vielleicht",
                .spanish: "quizá asista",
                .french: "viendra peut-être",
            ],
        ]
    )

    /// Sent when a calendar accepts a full meeting, because a calendar cannot show that its acceptance was refused.
    static let meetingFull = Notice(
        130,
        "meeting-full",
        .meetings,
        [
            .english: words(
                "No place left: {meeting}",
                "Your calendar has accepted {meeting} on {start}, but no place is left.",
                mail: "If a place becomes free, you can accept here:\n{link}"
            ),
            .german: words(
                "Kein Platz mehr: {meeting}",
                "Ihr Kalender hat für {meeting} am {start} zugesagt, aber es ist kein Platz mehr frei.",
                mail: "Wenn ein Platz frei wird, können Sie hier zusagen:\n{link}"
            ),
            .spanish: words(
                "No quedan plazas: {meeting}",
                "Su calendario ha aceptado {meeting} el {start}, pero no quedan plazas.",
                mail: "Si queda una plaza libre, puede aceptar aquí:\n{link}"
            ),
            .french: words(
                "Plus de place : {meeting}",
                "Votre agenda a accepté {meeting} le {start}, mais il ne reste plus de place.",
                mail: "Si une place se libère, vous pouvez accepter ici :\n{link}"
            ),
        ]
    )
    .exempt(.recipient)

    static let meetingFeedback = Notice(
        142,
        "meeting-feedback",
        .meetings,
        [
            .english: words(
                "How was {meeting}{day}?",
                "Please rate {meeting} of {start}. The organizers do not see your name.",
                mail: "Give your feedback here:\n{link}"
            ),
            .german: words(
                "Wie war {meeting}{day}?",
                "Bitte bewerten Sie {meeting} vom {start}. Die Organisatoren sehen Ihren Namen nicht.",
                mail: "Hier geht es zur Bewertung:\n{link}"
            ),
            .spanish: words(
                "¿Qué le pareció {meeting}{day}?",
                "Valore {meeting} del {start}. La organización no verá su nombre.",
                mail: "Dé aquí su opinión:\n{link}"
            ),
            .french: words(
                "Votre avis sur {meeting}{day}",
                "Merci d'évaluer {meeting} du {start}. Les organisateurs ne voient pas votre nom.",
                mail: "Donnez votre avis ici :\n{link}"
            ),
        ]
    )

    static let meetingMessage = Notice(
        143,
        "meeting-message",
        .meetings,
        [
            .english: words(
                "Message: {meeting}",
                "An attendee has written about {meeting}.",
                mail: "{details}\n\nSee all messages here:\n{link}"
            ),
            .german: words(
                "Nachricht: {meeting}",
                "Eine eingeladene Person hat zu {meeting} geschrieben.",
                mail: "{details}\n\nAlle Nachrichten finden Sie hier:\n{link}"
            ),
            .spanish: words(
                "Mensaje: {meeting}",
                "Una persona invitada ha escrito sobre {meeting}.",
                mail: "{details}\n\nVea aquí todos los mensajes:\n{link}"
            ),
            .french: words(
                "Message : {meeting}",
                "Une personne invitée a écrit au sujet de {meeting}.",
                mail: "{details}\n\nTous les messages sont ici :\n{link}"
            ),
        ]
    )
    .exempt(.recipient)

    /// - Parameter mail: What an email adds to the text.
    private static func words(_ title: String, _ text: String, mail: String) -> Notice.Translation {
        Notice.Translation(title, text, mail: text + "\n\n" + mail)
    }
}
