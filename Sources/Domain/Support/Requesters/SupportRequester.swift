import DomainAccounts
import DomainCore
import KVStore

/// The person, and possibly the organization, to whom a case belongs.
struct SupportRequester {
    let party: SupportParty
    var name: String?
    var organization: OrganizationID?
}

extension SupportRequester {
    init(of found: SupportCase) {
        self.init(party: found.requester, name: found.requesterName, organization: found.organization)
    }
}

/// A person as an agent names them.
package struct SupportContact: Sendable {
    /// A user name, an email address or a telephone number.
    private let text: String
    /// Ignored for a user.
    private let name: String?
    private let spelling: UsernameSpelling

    /// How `text` gives a username.
    package enum UsernameSpelling: Sendable {
        /// Without a prefix, as programs send it to the API.
        case plain
        /// With `@` in front, so that a caller's first name is not taken for a stranger's account.
        case marked
    }

    package init(_ text: String, name: String?, usernames spelling: UsernameSpelling = .plain) {
        self.text = text
        self.name = name
        self.spelling = spelling
    }

    func resolve(_ view: some RecordView) async throws -> SupportRequester {
        // A number comes first, because anybody can choose a caller's number as their user name.
        if text.count(where: \.isNumber) >= 5, text.allSatisfy({ "0123456789+-/(). ".contains($0) }) {
            return SupportRequester(party: .chat(text), name: name)
        }
        if Profile.violatedRule(ofNewAddress: text) == nil {
            return SupportRequester(party: .mail(FoldedAddress(text).text), name: name)
        }
        let username = spelling == .marked ? Username(marked: text) : Username(text)
        guard let username, let user = try await view.userID(named: username), try await !view.isErased(user) else {
            let account = spelling == .marked ? "an existing username with @ in front" : "an existing username"
            throw DomainError.invalid(
                "/requester",
                "unknown",
                "must be an email address, a telephone number or \(account)"
            )
        }
        return SupportRequester(party: .user(user))
    }
}

extension SupportCaseEditor {
    /// Gives the case, and those merged into it, to another requester. The caller checks the case's own
    /// ``SupportCase/canChangeRequester``, and records the event.
    mutating func pass(to requester: SupportRequester, in txn: Transaction) async throws {
        current.pass(to: requester)
        for id in current.sources {
            guard let old = try await txn.supportCase(id)?.record else { continue }
            guard old.canChangeRequester else {
                throw DomainError.requesterFixed("A user raised a case that was merged into this one.")
            }
            var source = old
            source.pass(to: requester)
            try await txn.save(source, replacing: old)
        }
        try txn.scheduleUnconditionally(SupportRequesterIndexing(current), at: Home(of: current.id), due: now)
    }
}

extension SupportCase {
    fileprivate mutating func pass(to new: SupportRequester) {
        // This may exceed the limit of correspondents, because erasure by address must find the former requester.
        if let former = requester.mailAddress { correspondents.append(former) }
        correspondents.removeAll { .mail($0) == new.party }
        requester = new.party
        requesterName = new.name
        organization = new.organization
        requesterRevision += 1
    }
}
