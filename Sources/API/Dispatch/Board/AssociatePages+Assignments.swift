import APIPageFramework
import APIRequestHandling
import APISiteServices
import DomainDispatch
import DomainPositions

/// The assignments on an associate's page, for the partial `associate-assignment`.
extension AssociatePages {
    struct AssignmentCard: Sendable {
        let id: String
        let name: String
        let isAccepted: Bool
        let earnings: String
        let facts: FactList

        init(_ assignment: AssignmentView, from organization: String?, now: Instant) {
            var facts = FactList()
            if assignment.startsAt == nil { facts.add("Starts", "Now") }
            facts.add("Starts", at: assignment.startsAt, now: now)
            facts.add("Estimated duration", assignment.minutes.map(DispatchText.duration(minutes:)))
            facts.add("Zone", assignment.terms.zone)
            facts.add("Address", assignment.address)
            facts.add("Location", assignment.place?.description)
            facts.add("From", organization)
            facts.add("Answer by", at: assignment.answerBy, now: now)
            id = "\(assignment.request)"
            name = assignment.terms.serviceName
            isAccepted = assignment.isAccepted
            earnings = MoneyText.exact(Money(assignment.estimate.earnings, assignment.estimate.currency))
            self.facts = facts
        }
    }

    func answerAssignment(_ call: PageCall) async throws -> PageReply {
        let user = try call.user()
        let assignments = platform.assignments
        let id = try call.read { $0.required("request", "Request", IdentifierRule<DispatchRequestID>()) }
        var order: OrderID?
        do {
            if call.form.text("step") == "confirm" {
                try await call.repeating { order = try await assignments.accept(id, by: user).order }
            } else {
                try await call.repeating { try await assignments.decline(id, by: user) }
            }
        } catch let error as DomainError where error == .notFound {
            throw call.form.rejecting("This offer is no longer open: it expired, or was taken back")
        } catch let error as DomainError where error.matches(.illegalTransition) {
            throw call.form.rejecting(
                "This booking is now your order. If you cannot come, open the order and cancel it"
            )
        }
        return .redirect(order?.page ?? Self.path)
    }
}
