package import DomainAccounts
package import DomainCore
package import DomainNotifications
import KVStore

/// Issues the passes of people without an account: for a typed address, and for the links that emails carry.
///
/// Typing an address proves nothing. Such a pass therefore opens only what it creates, and neither its issuance nor any
/// limit depends on what else the address has done, unless an admin has blocked its guest user.
package struct GuestVisits: Sendable {
    package let services: Services
    @Boxed var settings: NotificationSettings
    let secrets: any SecretMaker
    @Boxed var bounces: Bounces

    var tokens: MailTokens { MailTokens(settings, secrets: secrets) }

    /// Whether links can be mailed.
    package var hasMail: Bool { settings.hasMail }

    /// What a visitor types.
    package struct Details: Sendable {
        let name: String
        let email: String
        let language: Language

        package init(name: String, email: String, language: Language = .english) {
            self.name = name
            self.email = email
            self.language = language
        }

        @inline(never) fileprivate func validate() throws(DomainError) {
            var errors = ValidationErrorCollector()
            errors.check("/name", name, characters: 1...200)
            if let rule = Profile.violatedRule(ofNewAddress: email) { errors.add("/email", "no-address", rule) }
            try errors.finish()
        }
    }

    /// Returns the pass of a visit, and creates the address's guest user if there is none.
    ///
    /// - Parameters:
    ///   - nonce: An unguessable value that makes repeated submissions one visit, or nil for a new visit.
    ///   - held: The passes that the caller already has. A visit of theirs with the same address continues.
    /// - Throws: `invalid`, `user-blocked`, or a store error.
    package func begin(_ details: Details, nonce: [UInt8]? = nil, held: [GuestPass] = []) async throws -> GuestPass {
        try details.validate()
        let (user, now) = try await enter(details)
        let own = held.filter { $0.user == user && now < $0.expiresAt }
        let derived = nonce.map { secrets.digest($0, key: Array("visit of \(user)".utf8)) } ?? secrets.random(8)
        let mark = GuestMark(
            visit: own.first { $0.scope == .visit }?.mark.visit ?? derived.prefix(8).reduce(0) { $0 << 8 | UInt64($1) },
            name: details.name,
            language: details.language.rawValue,
            isConfirmed: own.contains { $0.scope == .address }
        )
        return GuestPass(user, .visit, mark, from: now)
    }

    private func enter(_ details: Details) async throws -> (UserID, Instant) {
        for attempt in 1...3 {
            do {
                return try await services.database.transact { txn in
                    let (user, isNew) = try await txn.guestUser(for: details.email, secrets)
                    txn.expect([DomainKey.user(user), NotificationKeys.preferences(of: user)])
                    try await txn.requireNotBlocked(user)
                    // The request reads the user next. A known address must not take a round trip longer than a new
                    // one.
                    _ = try await txn.userExists(user)
                    let now = try await txn.now()
                    // Always overwritten: a document in an earlier visitor's language would reveal that visitor.
                    try await txn.setLanguage(details.language, of: user)
                    if isNew { try UnusedGuestCheck(user).schedule(after: now, in: txn) }
                    return (user, now)
                }.value
            } catch TransactionError.unknown where attempt < 3 {}
        }
        throw TransactionError.unknown
    }

    // MARK: Links to one object

    static let linkPurpose = "guest-link"

    /// Returns the pass for the token of a link to one object, and the object to show. It changes nothing. The link
    /// does not expire, and each use yields a new pass for a day.
    ///
    /// - Returns: Nil if the token is not such a link, its object is no longer the guest user's, that user is blocked
    ///   or erased, or the address that got the link is no longer theirs.
    package func openLink(_ token: String) async throws -> (pass: GuestPass, shown: GuestObject)? {
        guard let numbers = tokens.verify(Self.linkPurpose, token), numbers.count == 3,
            let kind = GuestObject.Kind(rawValue: numbers[1])
        else { return nil }
        let user = UserID(numbers[0])
        let snapshot = try await services.database.snapshot()
        guard let origin = try await snapshot.origin(of: GuestObject(kind, numbers[2]), guest: user) else { return nil }
        let mark = GuestMark(visit: origin.root.id, isConfirmed: true)
        let pass = GuestPass(user, .object(origin.root), mark, from: snapshot.timestamp.instant)
        guard try await snapshot.isValid(pass), try await snapshot.opens(pass, origin.shown) else { return nil }
        return (pass, origin.shown)
    }
}

extension MailContext {
    /// Whether the email goes to an account that has claimed its guest user.
    func isToClaimedGuest() async throws -> Bool {
        guard let user else { return false }
        return try await snapshot.user(user)?.claimedBy != nil
    }

    /// Returns the URL that opens the email's subject. Whether the object is theirs is checked when the link is opened.
    ///
    /// - Returns: Nil unless the recipient is a guest user and the subject is a kind of `GuestObject`. Also nil if staff
    ///   have redirected the email.
    func guestLink() async throws -> String? {
        guard let user, user.isGuest, !isRedirected, let object = GuestObject(subject) else { return nil }
        if try await isToClaimedGuest() {
            // The account signs in as usual, because a token would bypass its password and its second factor.
            let shown = try await snapshot.origin(of: object, guest: user)?.shown
            return shown.map { settings.siteURL + $0.path(toPage: text("page")) }
        }
        // An email can lead to a page below its subject's.
        let page = text("page").map { "&page=\($0)" } ?? ""
        return tokens.sign(GuestVisits.linkPurpose, [user.rawValue, object.kind.rawValue, object.id])
            .map { "\(settings.siteURL)/guest/open?token=\($0)\(page)" }
    }
}

extension GuestObject {
    /// Returns the path of the object's page or, for the `page` of a link, that of a page below it.
    package func path(toPage page: String?) -> String {
        pagePath + (kind == .reservation && page == "commitments" ? "/commitments" : "")
    }
}
