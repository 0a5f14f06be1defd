import DomainCore
import KVStore

/// An ``AddressMail`` that was queued below feature level 9. It has no stored ``Delivery``, so the job holds all of it.
struct AddressMailJob<Lane: DeliveryLane>: Job {
    static var kind: JobKind { Lane.kind }
    /// Makes the `Message-ID`.
    let id: DeliveryID
    let createdAt: Instant
    let mail: AddressMail
    var subject: UInt64 { id.rawValue }
    var unknownFields = UnknownFields()

    init(id: DeliveryID, createdAt: Instant, _ mail: AddressMail) {
        self.id = id
        self.createdAt = createdAt
        self.mail = mail
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        id = try reader.id(1)
        createdAt = try reader.instant(2)
        mail = try reader.record(3)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, id)
        writer.instant(2, createdAt)
        writer.record(3, mail)
    }
}

/// Receipts and the like to addresses, queued below feature level 9.
enum AddressMailLane: DeliveryLane {
    static let kind = JobKind(125, "address-mail")
    static let maxConcurrency = 8
    static let mailPriority: MailPriority? = .transactional
}

/// Email to many addresses, queued below feature level 9.
enum BulkAddressMailLane: DeliveryLane {
    static let kind = JobKind(22, "bulk-address-mail")
    static let maxConcurrency = 16
    static let mailPriority: MailPriority? = .bulk
}

extension Transaction {
    func schedule(_ mail: AddressMail, _ id: DeliveryID, _ priority: MailPriority, due: Instant) throws {
        let home = Home(namedBy: id)
        if priority == .bulk {
            try schedule(AddressMailJob<BulkAddressMailLane>(id: id, createdAt: due, mail), at: home, due: due)
        } else {
            try schedule(AddressMailJob<AddressMailLane>(id: id, createdAt: due, mail), at: home, due: due)
        }
    }
}

extension DeliveryService {
    /// Sends the email of each job like that of a stored delivery.
    func addressHandler<Lane: DeliveryLane>(_ lane: Lane.Type) -> JobHandler {
        let destination = UInt64(Lane.kind.rawValue)
        let handler = JobHandler.call(
            AddressMailJob<Lane>.self,
            limit: maxConcurrency(of: lane),
            isPutOff: { _, now in await self.circuitBreaker.postpone(destination, now) },
            { job, run in
                let result = try await self.send(Delivery(job.id, of: job.mail, at: job.createdAt), run)
                await self.record(result, from: .mail, destination, run)
                return result
            },
            conclude: { job, result, run, txn in try await self.conclude(job, result, run, txn) }
        )
        return paced(handler, in: lane)
    }

    private func conclude(
        _ job: AddressMailJob<some DeliveryLane>,
        _ result: CallResult,
        _ run: JobRun,
        _ txn: Transaction
    ) async throws -> JobEnd {
        var end = JobEnd.over
        switch result {
        case .done, .refusedForGood: break
        case .refusedForNow, .unanswered:
            guard hasUsedUpRetries(run) else {
                return .again(after: delay(after: run.attempt, result, job.id, .email))
            }
            // There is no delivery record to mark as dead, so the job itself is kept for the operators.
            end = .dead
        }
        let tracking = job.mail.tracking
        try await templates.record(result.mailFate, reason: result.reason, of: job.id, tracking, at: services.now, txn)
        return end
    }
}
