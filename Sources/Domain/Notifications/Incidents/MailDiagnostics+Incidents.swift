import DomainAccounts
package import DomainCore
import KVStore

/// The email queue is in the store, so an incident that keeps the store from writing is mailed without it.
extension MailDiagnostics {
    /// Returns the admins' email addresses, or none on a node without a mail server.
    package func adminAddresses() async throws -> [String] {
        guard settings.hasMail else { return [] }
        let snapshot = try await services.database.snapshot()
        var addresses: [String] = []
        for id in try await IncidentRaised.admins(in: snapshot) {
            if let user = try await snapshot.user(id) { addresses.append(user.profile.email) }
        }
        return addresses
    }

    /// Makes one attempt, and neither reads nor writes the store.
    ///
    /// - Parameter id: A random number, because minting an id may need a commit.
    package func send(_ incident: Incident, to address: String, id: UInt64) async -> CallResult {
        var mail = Mail(
            id: DeliveryID(id),
            from: settings.sender,
            to: address,
            date: incident.since,
            subject: "Action needed: \(incident.title)",
            text: "\(incident.detail)\n\nWhat to do: \(incident.remedy)\n\n\(settings.siteURL)"
        )
        mail.describe(Notices.incident, about: NoticeSubject("incident", id), repeatedAttempt: nil)
        return await outside.send(
            OutgoingMail(sender: settings.sender.address, recipient: address, message: mail.message)
        )
    }
}
