internal import DomainAccounts
internal import DomainCore
internal import DomainNotifications
internal import KVStore

/// Notifies an organization's managers that a request or an order needs them, unless the reason has gone by then.
///
/// Each job notifies one manager and schedules the next, which bounds its transaction.
struct ManagerAlert: Job {
    static let kind = JobKind(192, "dispatch-manager-alert")

    enum Reason: UInt64 {
        case booked = 1
        case unserved = 2
        case late = 3
        case overrun = 4
        case cashDisputed = 5
    }

    private let reason: Reason
    fileprivate let request: DispatchRequestID
    private let order: OrderID?
    private(set) var revision: UInt64
    /// The manager whom the previous job has notified.
    private var after: UserID?
    var subject: UInt64 { order?.rawValue ?? request.rawValue }
    var unknownFields = UnknownFields()

    init(_ reason: Reason, _ request: DispatchRequest) {
        (self.reason, self.request, order, revision) = (reason, request.id, nil, request.revision)
    }

    init(_ reason: Reason, _ order: Order) {
        (self.reason, request, self.order, revision) = (reason, order.request, order.id, order.revision)
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        reason = try reader.choice(1)
        request = try reader.id(2)
        order = try reader.id(ifPresent: 3)
        revision = try reader.number(4)
        after = try reader.id(ifPresent: 5)
    }

    func write(to writer: inout RecordWriter) {
        writer.choice(1, reason)
        writer.id(2, request)
        writer.id(3, order)
        writer.number(4, revision)
        writer.id(5, after)
    }

    static func handler(_ notifier: Notifier) -> JobHandler {
        JobHandler.commit(Self.self) { job, run in
            guard let request = try await run.snapshot.dispatchRequest(job.request)?.record else {
                throw RecordError("request \(job.request) is missing")
            }
            guard try await job.applies(to: request, run.snapshot) else { return { _ in } }
            let managers = try await run.snapshot.activeManagers(of: request.terms.organization)
                .filter { manager in job.after.map { manager > $0 } ?? true }
            guard let manager = managers.first else { return { _ in } }
            let notification = try await notifier.notify(job.message(to: manager, request), run)
            guard managers.count > 1 else { return notification }
            let next = job.continued(after: manager, revision: try await run.mint(1)[0])
            return { txn in
                try await notification(txn)
                try txn.schedule(next, at: Home(namedBy: job.request), due: run.now)
            }
        }
    }

    private func continued(after manager: UserID, revision: UInt64) -> Self {
        var next = self
        (next.after, next.revision) = (manager, revision)
        return next
    }

    private func applies(to request: DispatchRequest, _ snapshot: Snapshot) async throws -> Bool {
        guard let id = order, let order = try await snapshot.order(id)?.record else {
            if request.status == .cancelled { return false }
            return try await !snapshot.isBarred(request.terms, for: request.requester)
        }
        return switch reason {
        case .late: order.status == .accepted
        case .overrun: order.status == .started || order.status == .unpaid && order.endedAt == order.stopAt
        case .cashDisputed: order.billing.payment?.status == .disputed
        case .booked, .unserved: false
        }
    }

    private func message(to manager: UserID, _ request: DispatchRequest) -> Notifier.Message {
        Notifier.Message(
            user: manager,
            notice: ManagerNotices.notice(for: reason),
            subject: NoticeSubject(order == nil ? "dispatch-request" : "order", subject),
            facts: [
                NoticeArgument("service", .text(request.terms.serviceName)),
                NoticeArgument("time", .instant(request.details.startsAt ?? request.createdAt)),
            ],
            // Anybody can make requests, while an order takes one of the organization's own associates.
            cause: order == nil ? .account(request.requester) : .recipient
        )
    }
}

extension Transaction {
    /// Does nothing below the job's feature level.
    func alertManagers(_ alert: ManagerAlert, due: Instant) throws(TransactionError) {
        if level >= .managedOrders { try schedule(alert, at: Home(namedBy: alert.request), due: due) }
    }
}

extension Snapshot {
    /// Returns the managers and owners who have accepted their role and can exercise it, in the order of their ids.
    func activeManagers(of organization: OrganizationID) async throws -> [UserID] {
        try await staff(of: organization, atLeast: .manager).filter(\.isAccepted).map(\.user)
    }
}
