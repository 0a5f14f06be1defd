import GalaCertificates
import Logging
import Synchronization

/// Logs why a client's handshake or certificate was refused. Clients reconnect without end, so a minute has each line
/// only once, and a limited number of lines.
final class RefusalLog: Sendable {
    private struct Period {
        let end = ContinuousClock.now + .seconds(60)
        var lines: Set<[String: String]> = []
    }

    private static let linesPerPeriod = 30

    private let logger: Logger
    private let period = Mutex(Period())

    init(_ logger: Logger) { self.logger = logger }

    func record(_ reason: String, client: String, certificate: ClientCertificate?) {
        var line = ["reason": reason, "client": client]
        line["subject"] = certificate.map { ClientCertificates.shortened($0.subject) }
        line["issuer"] = certificate.map { ClientCertificates.shortened($0.issuer) }
        let isNew = period.withLock { period in
            if period.end <= .now { period = Period() }
            return period.lines.count < Self.linesPerPeriod && period.lines.insert(line).inserted
        }
        if isNew { logger.warning("The etcd gateway refused a client.", metadata: line.mapValues { .string($0) }) }
    }
}
