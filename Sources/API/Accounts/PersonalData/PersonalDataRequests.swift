import APIRequestHandling
package import APISiteServices
import DomainPersonalData
package import Hummingbird
import KVStore
import NIOCore

/// Exports and erases a user's data, for both the routes and the pages.
package struct PersonalDataRequests: Sendable {
    let data: PersonalData
    private let users: UserAccounts
    private let sessions: Sessions
    /// An export reads all of a user's records and searches the list of events, so each caller gets few.
    private let exports = RateLimiter(.init(name: "export", quota: 10, windowSeconds: 60))

    package init?(_ services: APIServices) {
        guard let platform = services.platform, let users = services.users else { return nil }
        data = platform.registry[PersonalData.self]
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

    private func finish(_ user: UserID, _ revocation: Revocation?) async -> Bool {
        if let revocation { users.revocations.note(revocation) }
        // The erasure is committed, so no error may be reported as a failure.
        return (try? await data.continueErasure(of: user)) ?? false
    }
}

extension JSON {
    fileprivate init(_ value: ExportValue) {
        switch value {
        case .null: self = .null
        case .flag(let flag): self = .bool(flag)
        case .integer(let number): self = .int(Int(number))
        case .number(let text): self = .number(text)
        case .text(let text): self = .string(text)
        case .list(let values): self = .array(values.map(JSON.init))
        case .object(let members): self = .object(members.map { ($0.name, JSON($0.value)) })
        }
    }
}
