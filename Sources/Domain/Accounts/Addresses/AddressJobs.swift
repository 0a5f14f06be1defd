package import DomainCore
import KVStore

/// A job about one occurrence in a user's account. It holds only ids.
package struct AccountJob<Kind: AccountJobKind>: Job {
    package static var kind: JobKind { Kind.kind }
    package let user: UserID
    /// Identifies the occurrence among the user's.
    package let revision: UInt64
    package var subject: UInt64 { user.rawValue }
    package var unknownFields = UnknownFields()

    package init(_ user: UserID, revision: UInt64) {
        self.user = user
        self.revision = revision
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        user = try reader.id(1)
        revision = try reader.number(2)
    }

    package func write(to writer: inout RecordWriter) {
        writer.id(1, user)
        writer.number(2, revision)
    }
}

package protocol AccountJobKind: Sendable {
    static var kind: JobKind { get }
}

/// Emails a confirmation link to the user's address.
package enum EmailConfirmationRequested: AccountJobKind {
    package static let kind = JobKind(90, "email-confirmation")
}

/// Emails an undo link to a former address. The revision is the id of the change.
package enum EmailWasChanged: AccountJobKind {
    package static let kind = JobKind(91, "email-changed")
}

/// Tells a user that another account has confirmed their address.
package enum AddressTaken: AccountJobKind {
    package static let kind = JobKind(102, "address-taken")
}

/// Deletes a former address. The revision is the id of the change.
package enum FormerAddressExpired: AccountJobKind {
    package static let kind = JobKind(92, "former-address-expired")

    package static func handler() -> JobHandler {
        JobHandler.commit(AccountJob<Self>.self) { job, _ in
            { txn in
                guard let user = try await txn.user(job.user) else { return }
                let former = try await FormerAddresses.read(of: job.user, txn)
                var rest = former
                rest.remove(job.revision)
                if rest != former { AddressIndex.update(from: (user, former), to: (user, rest), txn) }
            }
        }
    }
}

/// Handles a password reset request by address. The job looks the address up, so that the request does not reveal
/// whether an account has it.
package struct ResetByAddressRequested: Job {
    package static let kind = JobKind(93, "password-reset-by-address")
    package let address: FoldedAddress
    /// Also resets the user with this name, with one link even if the address is theirs too.
    package let username: Username?
    package let subject: UInt64
    /// Zero, except in a job that an earlier release has postponed.
    package private(set) var revision: UInt64 = 0
    package var unknownFields = UnknownFields()

    init(_ address: FoldedAddress, or username: Username?, id: UInt64) {
        self.username = username
        self.address = address
        subject = id
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        address = FoldedAddress(try reader.text(1))
        subject = try reader.number(2)
        revision = try reader.number(3)
        username = try reader.text(ifPresent: 4).flatMap { Username($0) }
    }

    package func write(to writer: inout RecordWriter) {
        writer.text(1, address.text)
        writer.number(2, subject)
        writer.number(3, revision)
        writer.text(4, username?.description)
    }
}
