extension Notices {
    static let pushEnabled = Notice(
        244,
        "push-enabled",
        .account,
        [
            .english: .init("Notifications are on", "You will get them in this browser until you sign out."),
            .german: .init(
                "Benachrichtigungen sind eingeschaltet",
                "Sie bekommen sie in diesem Browser, bis Sie sich abmelden."
            ),
            .spanish: .init(
                "Las notificaciones están activadas",
                "Las recibirá en este navegador hasta que cierre la sesión."
            ),
            .french: .init(
                "Les notifications sont activées",
                "Vous les recevrez dans ce navigateur jusqu'à votre déconnexion."
            ),
        ]
    )
    .exempt(.recipient)
}
