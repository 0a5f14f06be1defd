import DomainAccounts
import DomainCore
import KVStore

/// A notification stores a person's id, and their name is looked up when it is shown. An erasure thus need not find it.
extension Notice {
    package enum Person: Sendable {
        /// The user who did what the notification reports. Their name begins a sentence.
        case actor
        /// A member of the organization that the notification is about, who is named only once they have accepted.
        case member
    }

    /// Returns the template with an argument that holds a user's id, and is shown as their name.
    package func naming(_ argument: String, _ person: Person) -> Notice {
        var notice = self
        notice.people[argument] = person
        return notice
    }

    /// Returns the names that may be shown, by argument.
    func names(
        in facts: [NoticeArgument],
        about subject: NoticeSubject,
        _ snapshot: Snapshot
    ) async throws -> [String: String] {
        var names: [String: String] = [:]
        for fact in facts where people[fact.name] != nil {
            guard case .text(let text) = fact.value, let id = UserID(text) else { continue }
            var user = NamedUser.acting(id)
            // This includes an actor who has only declined their own invitation.
            let isMember = facts.contains { people[$0.name] == .member && $0.value == fact.value }
            if isMember, !facts.contains(.memberHasAccepted) {
                let members = try await snapshot.members(of: OrganizationID(subject.id))
                user = members.first { $0.user == id }?.namedUser ?? NamedUser(id, .invited)
            }
            names[fact.name] = try await snapshot.disclose(user).name
        }
        return names
    }
}

extension Notice.Person {
    /// Stands for a person who is erased, is an operator, or has not accepted.
    func placeholder(in language: Language) -> String {
        switch self {
        case .actor: language.choose(en: "Somebody", de: "Jemand", es: "Alguien", fr: "Quelqu'un")
        case .member:
            language.choose(
                en: "an invited person",
                de: "eine eingeladene Person",
                es: "una persona invitada",
                fr: "une personne invitée"
            )
        }
    }
}

extension NoticeArgument {
    /// Lets a ``Notice/Person/member`` be named after their membership has ended.
    static let memberHasAccepted = NoticeArgument("consent", .text(Consent.accepted.rawValue))
}
