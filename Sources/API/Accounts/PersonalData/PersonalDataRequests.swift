import APIRequestHandling
package import APISiteServices
import DomainPersonalData
package import Hummingbird
import KVStore
import NIOCore

/// Exports and erases a user's data, for both the routes and the pages.
package struct PersonalDataRequests: Sendable {
    let data: PersonalData
    private let donors: DonorData
    private let users: UserAccounts
    private let sessions: Sessions
    /// An export reads all of a user's records and searches the list of events, so each caller gets few.
    private let exports = RateLimiter(.init(name: "export", quota: 10, windowSeconds: 60))

    package init?(_ services: APIServices) {
        guard let platform = services.platform, let users = services.users else { return nil }
        data = platform.registry[PersonalData.self]
        donors = platform.registry[DonorData.self]
        self.users = users
        sessions = services.sessions
    }

    // MARK: Export

    /// Returns a download that is read one page at a time. The caller must check that `reader` is the user or an admin.
    package func export(of user: UserID, for reader: UserID) async throws -> Response {
        let allowance = exports.take(reader.description)
        guard allowance.isGranted else { throw Problem.rateLimited(allowance) }
        let export = try await data.export(of: user, for: reader)
        return Response(
            status: .ok,
            headers: [
                .contentType: "application/json", .cacheControl: "no-store", .xContentTypeOptions: "nosniff",
                .contentDisposition: "attachment; filename=\"personal-data-\(user).json\"",
            ],
            body: ResponseBody { writer in try await Self.write(export, to: &writer) }
        )
    }

    /// Writes the export with one row on each line, so that people can read the file.
    @concurrent private static func write(
        _ export: PersonalData.Export,
        to writer: inout any ResponseBodyWriter
    ) async throws {
        var text = ByteBuffer(string: "{\n\"userId\": \"\(export.user)\",\n\"exportedAt\": \"\(export.at)\",\n")
        text.writeString("\"includesAnonymousDonations\": \(export.isForUser)")
        for section in export.sections {
            text.writeString(",\n\"\(section.name)\": " + (section.isList ? "[" : ""))
            var separator = section.isList ? "\n  " : ""
            var cursor: [UInt8]?
            repeat {
                let page = try await export.page(of: section, after: cursor)
                for row in page.rows {
                    text.writeString(separator)
                    JSON(row).write(into: &text)
                    separator = ",\n  "
                }
                if text.readableBytes >= chunkBytes {
                    try await writer.write(text)
                    text = ByteBuffer()
                }
                cursor = page.next
            } while cursor != nil
            if section.isList { text.writeStaticString("]") }
        }
        text.writeStaticString("\n}\n")
        try await writer.write(text)
        try await writer.finish(nil)
    }

    private static let chunkBytes = 32 << 10

    // MARK: Erasure

    /// Returns whom the erasure of a user would affect. The caller must check that `reader` is the user or an admin.
    func affected(byErasureOf user: UserID, for reader: UserID) async throws -> ErasureAffectsView {
        ErasureAffectsView(try await donors.previewErasure(of: user, for: reader))
    }

    /// Erases the caller.
    ///
    /// - Returns: Whether the first pass over the account's data has ended. The account is deleted either way, and jobs
    ///   erase the rest, including the data of its guest users.
    /// - Throws: `wrong-password`, and the errors of ``PersonalData/beginErasure(of:by:passwordHash:)``.
    package func erase(_ user: UserID, password: String, address: String) async throws -> Bool {
        let hash = try await sessions.verifyPassword(password, of: user, address: address).passwordHash
        return await finish(user, try await data.beginErasure(of: user, by: user, passwordHash: hash))
    }

    /// Erases a guest user. The caller must check that they have proved their address.
    package func erase(guest: UserID) async throws -> Bool {
        await finish(guest, try await data.beginErasure(of: guest, by: guest))
    }

    /// Erases any user. Requires an admin.
    package func erase(_ user: UserID, by actor: Actor) async throws -> Bool {
        try actor.require(.admin)
        return await finish(user, try await data.beginErasure(of: user, by: actor.user))
    }

    /// Returns a user's erasure, or nil if none was requested.
    package func erasure(of user: UserID) async throws -> Erasure? { try await data.erasure(of: user)?.record }

    /// Returns whether a user exists or was erased.
    package func isKnown(_ user: UserID) async throws -> Bool {
        let snapshot = try await users.accounts.services.database.snapshot()
        if try await snapshot.userExists(user) { return true }
        return try await snapshot.isErased(user)
    }

    /// Returns the account that has confirmed an email address, or else the address's guest user. A guest who has only
    /// given anonymously is not found, because that would connect the address with such a gift.
    func user(withAddress text: String) async throws -> UserID? {
        let snapshot = try await users.accounts.services.database.snapshot()
        let address = FoldedAddress(text)
        if let account = try await snapshot.userID(confirmed: address) { return account }
        guard let guest = try await snapshot.record(GuestEntry.self, at: GuestEntry.key(of: address))?.record.user
        else { return nil }
        for try await gift in snapshot.all(Donation.self, under: DonationKeys.history(of: guest)) {
            if !gift.record.isAnonymous { return guest }
        }
        return try await snapshot.reservations(heldBy: guest, PageRequest(limit: 1)).items.isEmpty ? nil : guest
    }

    private func finish(_ user: UserID, _ revocation: Revocation?) async -> Bool {
        if let revocation { users.revocations.note(revocation) }
        // The erasure is committed, so no error may be reported as a failure.
        return (try? await data.continueErasure(of: user)) ?? false
    }
}
