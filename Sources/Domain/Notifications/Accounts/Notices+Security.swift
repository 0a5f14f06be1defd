import DomainAccounts

/// The announcements of sensitive actions. Admins get those about the site, and owners those about their organization.
extension Notices {
    static let siteSecurity = Notice(95, "site-security-change", .account, change("{change}", in: securityLog))
        .adding(variant: "user", change("{change} ({user})", in: securityLog))
        .translating("change", changes).exempt(.recipient).naming("actor", .actor).naming("user", .actor)

    static let organizationSecurity =
        Notice(96, "organization-security-change", .account, change("{change}", in: activityLog))
        .adding(variant: "named", change("{change} ({organization})", in: activityLog))
        .translating("change", changes).exempt(.recipient).naming("actor", .actor)

    private typealias Phrase = (en: String, de: String, es: String, fr: String)

    private static let securityLog: Phrase = (
        "the security log in the console", "das Sicherheitsprotokoll in der Konsole",
        "el registro de seguridad en la consola", "le journal de sécurité dans la console"
    )

    private static let activityLog: Phrase = (
        "the activity log", "das Protokoll", "el registro de actividad", "le journal d'activité"
    )

    private static func change(_ title: String, in log: Phrase) -> [Language: Notice.Translation] {
        [
            .english: .init(title, "{actor} made this change on {time}. If you did not expect it, check \(log.en)."),
            .german: .init(
                title,
                "{actor} hat das am {time} geändert. Wenn das nicht gewollt ist, prüfen Sie \(log.de)."
            ),
            .spanish: .init(title, "{actor} hizo este cambio el {time}. Si no es lo previsto, revise \(log.es)."),
            .french: .init(
                title,
                "{actor} a fait ce changement le {time}. Si ce n'est pas voulu, consultez \(log.fr)."
            ),
        ]
    }

    private static var changes: [String: [Language: String]] {
        SensitiveAction.Announcement.allCases.reduce(into: [:]) { all, announcement in
            let (en, de, es, fr) = title(of: announcement)
            all[announcement.rawValue] = [.english: en, .german: de, .spanish: es, .french: fr]
        }
    }

    private static func title(of announcement: SensitiveAction.Announcement) -> Phrase {
        switch announcement {
        case .adminAppointed:
            (
                "The site has a new admin", "Die Website hat einen neuen Administrator",
                "El sitio tiene un nuevo administrador", "Le site a un nouvel administrateur"
            )
        case .adminRemoved:
            (
                "An admin was removed", "Ein Administrator wurde entfernt",
                "Se ha retirado a un administrador", "Un administrateur a été retiré"
            )
        case .adminBlocked:
            (
                "An admin was blocked", "Ein Administrator wurde gesperrt",
                "Se ha bloqueado a un administrador", "Un administrateur a été bloqué"
            )
        case .adminUnblocked:
            (
                "An admin was unblocked", "Ein Administrator wurde entsperrt",
                "Se ha desbloqueado a un administrador", "Un administrateur a été débloqué"
            )
        case .agentAppointed:
            (
                "The support team has a new agent", "Das Support-Team hat ein neues Mitglied",
                "El equipo de soporte tiene un nuevo agente", "L'équipe d'assistance a un nouvel agent"
            )
        case .secondFactorReset:
            (
                "An account's second factor was removed", "Der zweite Faktor eines Kontos wurde entfernt",
                "Se ha quitado el segundo factor de una cuenta", "Le second facteur d'un compte a été retiré"
            )
        case .secondFactorWaived:
            (
                "A second factor is no longer required", "Ein zweiter Faktor ist nicht mehr vorgeschrieben",
                "Ya no se exige un segundo factor", "Le second facteur n'est plus exigé"
            )
        case .bankAccountRemoved:
            (
                "The saved bank account was removed", "Das gespeicherte Bankkonto wurde entfernt",
                "Se ha eliminado la cuenta bancaria guardada", "Le compte bancaire enregistré a été supprimé"
            )
        case .bankDetailsChanged:
            (
                "The bank details on invoices were changed", "Die Bankverbindung auf Rechnungen wurde geändert",
                "Se han cambiado los datos bancarios de las facturas",
                "Les coordonnées bancaires des factures ont été modifiées"
            )
        case .eventMoved:
            (
                "An event was moved to another organization",
                "Eine Veranstaltung wurde an eine andere Organisation übertragen",
                "Se ha trasladado un evento a otra organización",
                "Un événement a été transféré à une autre organisation"
            )
        case .apiKeyCreated:
            (
                "An API key was created", "Ein API-Schlüssel wurde erstellt",
                "Se ha creado una clave de API", "Une clé d'API a été créée"
            )
        }
    }
}
