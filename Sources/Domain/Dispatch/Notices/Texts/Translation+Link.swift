import DomainNotifications

extension Notice.Translation {
    /// Returns a translation whose email ends with a link to the subject's page.
    static func linked(_ title: String, _ text: String) -> Self { Self(title, text, mail: text + "\n\n{link}") }
}
