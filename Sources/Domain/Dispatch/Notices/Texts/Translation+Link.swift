import DomainNotifications

extension Notice.Translation {
    /// A text whose mail ends with a link to the subject's page.
    static func linked(_ title: String, _ text: String) -> Self { Self(title, text, mail: text + "\n\n{link}") }
}
