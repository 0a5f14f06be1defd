import APIPageFramework
import APIRequestHandling
import APISiteServices
import DomainSupport
import KVStore

/// The names of the people on a support page.
struct SupportNames: Sendable {
    private let users: [UserID: User]

    init(_ ids: [UserID?], _ snapshot: Snapshot) async throws {
        let found = try await snapshot.existingUsers(Set(ids.compactMap { $0 }).sorted())
        users = Dictionary(uniqueKeysWithValues: found.map { ($0.id, $0) })
    }

    subscript(id: UserID) -> User? { users[id] }

    /// Returns an agent's name, or "Support" for an operator account or an erased user, which have no profile.
    func agent(_ id: UserID?) -> String { id.flatMap { users[$0]?.profile.name } ?? tr("Support") }

    func requester(_ party: SupportParty, calledBy name: String?) -> String {
        if let id = party.user { return users[id]?.profile.name ?? tr("A former user") }
        return name.flatMap { $0.isEmpty ? nil : $0 } ?? party.address ?? ""
    }
}

/// A case in a list, or at the top of its page.
struct SupportCaseRow: Sendable {
    let id: String
    let href: String
    let number: String
    let subject: String
    let state: String
    let tone: String
    let requester: String?
    /// The assignee's name, or `you`.
    let handler: String?
    let due: String?
    /// Whether the deadline has passed, or is less than 30 minutes away.
    let isLate: Bool
    var isCurrent = false

    init(_ found: SupportCase, as role: SupportRole, viewer: UserID, _ names: SupportNames, now: Instant) {
        id = found.id.description
        href = found.id.page
        number = String(found.number)
        subject = found.subject
        (state, tone) = Self.state(of: found, as: role)
        let name = names.requester(found.requester, calledBy: found.requesterName)
        requester = found.requester == .user(viewer) ? nil : name
        handler = found.assignee.map { $0 == viewer ? "you" : names.agent($0) }
        let deadline = role == .agent ? found.nextDeadline : nil
        let verb = deadline == found.answerClock.due ? "Answer" : "Close"
        due = deadline.map { $0 > now ? "\(verb) within \(Self.span(from: now, to: $0))" : "\(verb) now: overdue" }
        isLate = deadline.map { $0 < now.advanced(by: .minutes(30)) } ?? false
    }

    private static func state(of found: SupportCase, as role: SupportRole) -> (String, String) {
        if found.mergedInto != nil { return (tr("Merged"), "") }
        return switch found.status {
        case .new: (tr("New"), "warn")
        case .open: (tr("Open"), "good")
        case .pending: (role == .agent ? "Pending" : tr("Waiting for you"), "wait")
        case .closed: (tr("Closed"), "")
        case .archived: (tr("Archived"), "")
        }
    }

    private static func span(from now: Instant, to end: Instant) -> String {
        let minutes = (end.milliseconds - now.milliseconds + 59_999) / 60_000
        return minutes < 120 ? "\(minutes) min" : minutes < 2_880 ? "\(minutes / 60) h" : "\(minutes / 1_440) days"
    }
}

extension JSONInput {
    /// The values of a form's fields, as the body from which its idempotency key is derived.
    static func supportFields(_ names: [String], of form: Form) -> JSONInput {
        .array(names.map { .string(form.text($0) ?? "") } + form.attachmentIDs.map { .string($0.description) })
    }
}

extension Form {
    /// Reads the fields of the partial `support-contact`. A username needs `@` in front.
    mutating func supportContact() -> SupportContact {
        SupportContact(
            required("requester", "Requester", SupportSchemas.contact),
            name: optional("name", "Name", SupportSchemas.personName),
            usernames: .marked
        )
    }

    /// Reads a message. Files without any text are accepted.
    mutating func supportText(_ label: String) -> String {
        if text("text") == nil, !attachmentIDs.isEmpty { return "(see the files)" }
        return required("text", label, SupportSchemas.text)
    }
}
