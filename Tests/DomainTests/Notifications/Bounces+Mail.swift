import DomainNotifications
import MailParsing

extension Bounces {
    /// Processes a mail server's report, as the inbound route does.
    func take(_ mail: [UInt8]) async throws -> Bool {
        guard let report = DeliveryReport(mail) else { return false }
        return try await take(BounceReport(failure: report.failure, proof: report.proof))
    }
}
