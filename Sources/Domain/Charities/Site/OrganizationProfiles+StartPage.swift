package import DomainAccounts
package import DomainCore
package import DomainEvents
import KVStore

/// Changes to an organization's ``StartPage``. Each change requires an owner or an admin, and is idempotent. Pictures
/// must have been encoded by the platform itself, because they are served as they are.
extension OrganizationProfiles {
    /// Replaces all three values, so nil removes one.
    ///
    /// - Parameter cause: The cause that the Give button leads to. Nil means the oldest open, listed cause.
    /// - Throws: `invalid`, `not-found`, `forbidden`, or a store error.
    package func setStartPage(
        headline: String?,
        text: String?,
        cause: EventID?,
        of id: OrganizationID,
        _ actor: Actor
    ) async throws {
        var errors = ValidationErrorCollector()
        if let headline { errors.check("/headline", headline, characters: 1...StartPage.headlineLimit) }
        if let text { errors.check("/text", text, characters: 1...StartPage.textLimit) }
        if let cause, try await services.database.snapshot().event(cause)?.organizationID != id {
            errors.add("/cause", "unknown-event", "must be a cause of the organization")
        }
        try errors.finish()
        try await changeStartPage(of: id, actor) {
            $0.headline = headline
            $0.text = text
            $0.cause = cause
        }
    }

    /// Replaces or removes the picture.
    package func setStartPicture(_ new: NewEventPicture?, of id: OrganizationID, _ actor: Actor) async throws {
        var named = StartPage()
        named.picture = new?.picture
        var files: [String: [UInt8]] = [:]
        if let name = named.pictureFile(.large) { files[name] = new?.large }
        if let name = named.pictureFile(.small) { files[name] = new?.small }
        try await changeStartPage(of: id, actor, adding: files) { $0.picture = new?.picture }
    }

    /// Adds a sponsor, or replaces the logo of the one with this name.
    ///
    /// - Parameter digest: A digest of `png`.
    package func addSponsor(
        _ name: String,
        png: [UInt8],
        digest: UInt64,
        to id: OrganizationID,
        _ actor: Actor
    ) async throws {
        var errors = ValidationErrorCollector()
        errors.check("/sponsor", name, characters: 1...100)
        try errors.finish()
        let sponsor = StartPage.Sponsor(name: name, logo: String(digest, radix: 16) + ".png")
        try await changeStartPage(of: id, actor, adding: [sponsor.logo: png]) { page in
            if let index = page.sponsors.firstIndex(where: { $0.name == name }) {
                page.sponsors[index] = sponsor
            } else if page.sponsors.count < StartPage.sponsorLimit {
                page.sponsors.append(sponsor)
            } else {
                let rule = "must not be more than \(StartPage.sponsorLimit): remove another sponsor first"
                throw DomainError.invalid("/sponsor", "too-many", rule)
            }
        }
    }

    package func removeSponsor(_ name: String, from id: OrganizationID, _ actor: Actor) async throws {
        try await changeStartPage(of: id, actor) { $0.sponsors.removeAll { $0.name == name } }
    }

    /// Returns a public picture or logo, or throws `not-found`. The caller must check that the organization is visible.
    package func startPageFile(_ name: String, of id: OrganizationID) async throws -> [UInt8] {
        guard name.utf8.count <= 32,
            let file = try await services.database.snapshot().record(
                StartPageFile.self,
                at: StartPageFile.key(name, of: id)
            )
        else { throw DomainError.notFound }
        return file.record.bytes
    }

    /// Stores the page with exactly the files that it names.
    private func changeStartPage(
        of id: OrganizationID,
        _ actor: Actor,
        adding files: [String: [UInt8]] = [:],
        _ change: @escaping @Sendable (inout StartPage) throws -> Void
    ) async throws {
        _ = try await services.database.transact { txn in
            try await services.requireOwner(of: id, actor, txn)
            let old = try await txn.startPage(of: id)
            var page = old
            try change(&page)
            guard page != old else { return }
            for name in old.files.subtracting(page.files).sorted() {
                txn.delete(StartPageFile.key(name, of: id))
                try await txn.releaseStorage(at: StartPageFile.key(name, of: id))
            }
            for name in page.files.subtracting(old.files).sorted() {
                guard let bytes = files[name] else { preconditionFailure("a new file must come with its content") }
                try await quotas.charge(bytes.count, at: StartPageFile.key(name, of: id), to: actor.user, in: txn)
                txn.put(StartPageFile(bytes), at: StartPageFile.key(name, of: id))
            }
            txn.put(page, at: StartPage.key(id))
            try await services.recordActivity(.startPageChanged, by: actor.user, for: id, in: txn)
        }
    }
}

extension ActivityAction {
    fileprivate static let startPageChanged = ActivityAction("start-page-changed", "changed the home page")
}
