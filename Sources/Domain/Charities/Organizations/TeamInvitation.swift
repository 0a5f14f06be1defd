package import DomainAccounts
package import DomainCore
import DomainNotifications
import GalaText
import KVStore

package struct TeamInvitationID: Identifier {
    package let rawValue: UInt64

    package init(_ rawValue: UInt64) { self.rawValue = rawValue }
}

/// An offer to join an organization. It is deleted when it is accepted, is withdrawn or expires.
///
/// Any registered user can accept it with the token, because people often sign up with a different address from the one
/// that their colleagues know.
package struct TeamInvitation: Record, Hashable {
    package let id: TeamInvitationID
    package let organization: OrganizationID
    package let email: String
    package let role: OrganizationRole
    package let inviter: UserID
    package let expiresAt: Instant
    /// Whether the inviter acted as an admin. If so, the invitation is valid while the inviter is an admin or an owner,
    /// and otherwise only while the inviter is an owner.
    let isByAdmin: Bool
    /// 16 random bytes.
    private let secret: [UInt8]
    /// The end of the token in another owner's copy. It is not stored.
    private var holderSuffix: String?
    /// In a copy, whether a recovery of the inviter's account has ended the invitation. It is not stored.
    package private(set) var hasEnded = false
    package var unknownFields = UnknownFields()

    static let lifetime = Duration.days(14)

    init(
        _ id: TeamInvitationID,
        to organization: OrganizationID,
        email: String,
        role: OrganizationRole,
        by actor: Actor,
        secret: [UInt8],
        at now: Instant
    ) {
        self.id = id
        self.organization = organization
        self.email = email
        self.role = role
        inviter = actor.user
        isByAdmin = actor.isAdmin
        self.secret = secret
        expiresAt = now.advanced(by: Self.lifetime)
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        id = try reader.id(1)
        organization = try reader.id(2)
        email = try reader.text(3)
        role = try reader.choice(4)
        inviter = try reader.id(5)
        expiresAt = try reader.instant(6)
        isByAdmin = try reader.flag(7)
        secret = try reader.bytes(8)
    }

    package func write(to writer: inout RecordWriter) {
        writer.id(1, id)
        writer.id(2, organization)
        writer.text(3, email)
        writer.choice(4, role)
        writer.id(5, inviter)
        writer.instant(6, expiresAt)
        writer.flag(7, isByAdmin)
        writer.bytes(8, secret)
    }

    var createdAt: Instant { expiresAt.advanced(by: .zero - Self.lifetime) }

    /// `ORGANIZATION-INVITATION-SECRET`. The secret is hexadecimal, so that a link never ends in punctuation.
    package var token: String { "\(organization)-\(id)-" + (holderSuffix ?? secret.hexadecimal) }

    /// Returns the invitation as a user may see it. Only the inviter gets the token that was emailed. Any other user
    /// gets `ORGANIZATION-INVITATION-DIGEST-USER`, which also stops working when that user loses the right to invite.
    /// A recovery of that user's account changes the digest, because an intruder may have read it.
    func copy(for user: UserID, _ secrets: any SecretMaker, in view: some RecordView) async throws -> TeamInvitation {
        var copy = self
        copy.hasEnded = try await view.hasEnded(.teamInvitation, of: inviter, grantedAt: createdAt)
        guard user != inviter else { return copy }
        let recovery = try await view.recovery(ending: .teamInvitation, of: user, grantedAt: createdAt)
        let holder = user.description + (recovery.map { "-\($0.milliseconds)" } ?? "")
        let digest = secrets.digest(Array(holder.utf8), key: secret).prefix(secret.count)
        copy.holderSuffix = "\(digest.hexadecimal)-\(user)"
        return copy
    }

    /// Returns the user whose copy a token claims to be. It does not verify the token.
    func holder(ofToken token: String) -> UserID {
        token.split(separator: "-").dropFirst(3).first.flatMap { UserID(String($0)) } ?? inviter
    }

    /// The address of the page that accepts the invitation. The token is in the query, because paths are logged.
    package var path: String { "/invitation?code=\(token)" }

    func hasToken(_ text: String) -> Bool { token.utf8.equalsInConstantTime(text.utf8) }

    var key: DomainKey { Self.keys(of: organization).appending(id) }

    static func keys(of organization: OrganizationID) -> DomainKey {
        DomainKey(.teamInvitations, in: Bucket(of: organization)).appending(organization)
    }

    static func key(ofToken token: String) -> DomainKey? {
        let parts = token.split(separator: "-").map(String.init)
        guard (3...4).contains(parts.count), let organization = OrganizationID(parts[0]),
            let id = TeamInvitationID(parts[1])
        else {
            return nil
        }
        return keys(of: organization).appending(id)
    }
}

extension Snapshot {
    /// Returns whether an invitation's email may still be sent. An admin's role is checked only when the link is used,
    /// because jobs do not know the operator accounts.
    func mayMail(_ invitation: TeamInvitation) async throws -> Bool {
        if try await isHidden(invitation.organization) { return false }
        if try await hasEnded(.teamInvitation, of: invitation.inviter, grantedAt: invitation.createdAt) { return false }
        if invitation.isByAdmin { return try await !isBlocked(invitation.inviter) }
        return try await effectiveRole(of: invitation.inviter, in: invitation.organization, for: .standingGrant)
            == .owner
    }
}

/// Emails an invitation, or deletes it when it expires.
struct TeamInvitationJob: Job {
    static let kind = JobKind(138, "team-invitation")
    let organization: OrganizationID
    let invitation: TeamInvitationID
    let isExpiry: Bool
    var subject: UInt64 { invitation.rawValue }
    var unknownFields = UnknownFields()

    init(_ invitation: TeamInvitation, isExpiry: Bool) {
        organization = invitation.organization
        self.invitation = invitation.id
        self.isExpiry = isExpiry
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        organization = try reader.id(1)
        invitation = try reader.id(2)
        isExpiry = try reader.flag(3)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, organization)
        writer.id(2, invitation)
        writer.flag(3, isExpiry)
    }

    static func handler(_ notifier: Notifier) -> JobHandler {
        JobHandler.commit(TeamInvitationJob.self) { job, run in
            let key = TeamInvitation.keys(of: job.organization).appending(job.invitation)
            guard let invitation = try await run.snapshot.record(TeamInvitation.self, at: key)?.record else {
                return { _ in }
            }
            // An invitation never changes, so the snapshot has the stored record.
            if job.isExpiry { return { try await $0.remove(invitation) } }
            guard let identity = try await run.snapshot.identity(of: job.organization)
            else { return { _ in } }
            let mail = AddressMail(
                to: invitation.email,
                notice: Notices.teamInvitation,
                subject: NoticeSubject("invitation", invitation.id.rawValue),
                facts: [
                    NoticeArgument("organization", .text(identity.name)),
                    NoticeArgument("role", .text(invitation.role.name)), NoticeArgument(organization: identity.id),
                ],
                cause: .account(invitation.inviter, for: job.organization)
            )
            return try await notifier.notify([mail], run.group)
        }
    }
}
