import Domain
import KVStore

/// The offers by hand and their acceptances that clients have sent, whatever the outcome. An assignment leaves no record
/// once it has ended.
struct SentAssignments: Sendable {
    var offers: [DispatchRequestID: Set<UserID>] = [:]
    var acceptances: [DispatchRequestID: Set<UserID>] = [:]
}

extension DispatchAudit {
    func checkBoard(_ request: DispatchRequest) throws {
        let name = "request \(request.id)"
        if let assignment = request.assignment {
            try require([.scheduled, .searching].contains(request.status), "\(name) has ended, and is still assigned")
            try require(request.openOffer == nil, "\(name) is assigned, and has an automatic offer")
            try checkAssignment(of: request, to: assignment.associate, isAccepted: assignment.isAccepted)
        }
        for order in records.orders where order.request == request.id {
            if records.isByHand(order) { try checkAssignment(of: request, to: order.associate, isAccepted: true) }
            if request.details.isForCaller { try checkCaller(of: order) }
        }
        if let service = records.services.first(where: { $0.record.id == request.terms.service }) {
            try require(
                !service.record.details.isPaused || request.createdAt <= service.version.instant,
                "\(name) was made during a pause"
            )
        }
        try checkBooking(request)
    }

    private func checkAssignment(of request: DispatchRequest, to user: UserID, isAccepted: Bool) throws {
        let name = "request \(request.id)"
        try require(sent.offers[request.id]?.contains(user) == true, "nobody has offered \(name) to \(user)")
        try require(
            !isAccepted || sent.acceptances[request.id]?.contains(user) == true,
            "\(user) never accepted \(name)"
        )
        try require(user != request.requester, "\(name) is assigned to its requester")
        try checkQualification(of: user, for: request)
    }

    /// A timer runs by its node's estimate of the time, so this allows for a minute.
    private func checkBooking(_ request: DispatchRequest) throws {
        guard let start = request.details.startsAt else { return }
        for order in records.orders where order.request == request.id {
            try require(start <= order.acceptedAt.advanced(by: .seconds(31 * 60)), "order \(order.id) began too early")
        }
        guard request.status == .noAssociate else { return }
        try require(start <= records.now.advanced(by: .seconds(60)), "request \(request.id) gave up before its start")
    }

    private func checkCaller(of order: Order) throws {
        let name = "order \(order.id) is for a caller"
        try require(order.requester != order.details.enteredBy, "\(name), and bills the manager")
        let buyers = records.invoices.filter { $0.order == order.id }.map(\.buyerName)
        try require(buyers.allSatisfy { $0 == order.details.callerName }, "\(name), and is invoiced to \(buyers)")
    }
}
