package import DomainCore

/// What one address gets of a notification's email.
package struct MailCopy: Sendable {
    /// The address that an organization's staff have entered in place of the user's own, or nil for the user's own. It
    /// is empty if staff have erased that address since.
    let correctedAddress: String?
    /// Nil if the address gets the whole email.
    let part: Part?

    /// The shares of a divided gift that have one address. The email must reveal nothing of the other shares.
    package struct Part: Sendable {
        let organizations: Set<OrganizationID>
        package let events: Set<EventID>
        /// Replaces the notification's template arguments.
        let facts: [NoticeArgument]

        package init(organizations: Set<OrganizationID>, events: Set<EventID>, facts: [NoticeArgument]) {
            self.organizations = organizations
            self.events = events
            self.facts = facts
        }

        /// The organization whose letterhead the email gets, or nil for the site's.
        var sender: OrganizationID? { organizations.count == 1 ? organizations.first : nil }
    }

    package init(to correctedAddress: String?, part: Part? = nil) {
        self.correctedAddress = correctedAddress
        self.part = part
    }
}
