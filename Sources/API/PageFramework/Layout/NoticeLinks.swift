import APIRequestHandling
package import APISiteServices

/// A capability whose notifications are about something that has a page.
package protocol NoticeLinkProvider: Capability {
    /// Returns the path of the page for a notification's recipient; nil if the subject is not this capability's.
    ///
    /// - Parameter kind: The name of the notification's template.
    static func link(to subject: NoticeSubject, kind: String) -> String?
}

/// The links from the inbox to the subjects of notifications.
package enum NoticeLinks {
    private static let providers = Assembly.parts(as: (any NoticeLinkProvider.Type).self)

    package static func link(to subject: NoticeSubject, kind: String) -> String? {
        providers.lazy.compactMap { $0.link(to: subject, kind: kind) }.first
    }
}
