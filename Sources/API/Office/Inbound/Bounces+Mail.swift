package import DomainNotifications
import MailParsing

extension Bounces {
    /// Processes the report in an inbound email. Returns whether it stops email to an address.
    package func take(mail: [UInt8]) async throws -> Bool {
        let report = try await MailParser.withShared { try await $0.findReport(in: mail) }
        guard let report else { return false }
        return try await take(BounceReport(failure: report.failure, proof: report.proof))
    }
}
