import APIPageFramework
import APIPositions
import APIRequestHandling
import APISiteServices
import DomainDispatch
import KVStore

/// Handles the forms of an order's page, and words their refusals.
extension OrderPages {
    /// All forms of an order's page post to it, and name what they do in `step`.
    @Sendable func send(_ call: PageCall) async throws -> PageReply {
        let order = try await find(call).order
        do {
            switch call.form.text("step") ?? "" {
            case "pay": return try await pay(order, call)
            case "cash-received", "cash-missing": return try await confirmCash(order, call)
            case "refund": return try await refund(order, call)
            case "rate": return try await rate(order, call)
            case "door-seen": return try await markDoorSeen(order, call)
            case "position":
                try PositionPages.reportTyped(call, to: platform.positions)
                return .redirect(order.id.page)
            case let name:
                guard let kind = OrderStep.Kind(rawValue: name) else {
                    throw FormRejection(form: call.form.withNotice(tr("Please choose an action")))
                }
                return try await take(kind, order, call)
            }
        } catch {
            throw Self.rejection(error, order, call.form) ?? error
        }
    }

    /// Returns the form with a refusal in the reader's terms, or nil if the error's own text will do.
    static func rejection(_ error: any Error, _ order: Order, _ form: Form) -> FormRejection? {
        if let error = error as? TooManyOrderCodes {
            let advice = tr("Too many wrong codes. Please try again in \(error.retryAfterSeconds) seconds.")
            return form.rejecting("code", tr("Code"), advice, status: 429)
        }
        guard let error = error as? DomainError else { return nil }
        let meters = OrderLimits.arrivalMeters
        let refundable = MoneyText.exact(Money(order.billing.refundable, order.bill.currency))
        return switch error.code {
        case "illegal-transition":
            form.rejecting(tr("The order has changed, so nothing was done. Its current status is below"))
        case "already-paid": form.rejecting(tr("The order is already settled, so nothing was paid twice"))
        case "payment-in-progress":
            form.rejecting(tr("Another payment for this order is in progress, so nothing was done"))
        case "insufficient-funds" where form.text("step") != "refund":
            form.rejecting(tr("Your wallet balance is too low"))
        case "already-rated": form.rejecting(tr("You have already rated this order"))
        case "too-early": form.rejecting(tr("Please wait a little longer before you report that nobody is there"))
        case "wrong-code":
            form.rejecting(
                "code",
                tr("Code"),
                tr("This code is incorrect. It has four digits, and is on the requester’s page.")
            )
        case "too-far":
            form.rejecting(
                "code",
                tr("Code"),
                tr(
                    "We do not see you within \(meters) m of the location. If you are there, enter the requester’s code."
                ),
                status: 409
            )
        case "refund-too-large":
            form.rejecting(
                "amount",
                "Amount",
                "At most \(refundable) can be refunded.",
                status: 409
            )
        default: nil
        }
    }

    private func take(_ kind: OrderStep.Kind, _ order: Order, _ call: PageCall) async throws -> PageReply {
        let actor = try call.actor()
        let step = try call.read { form -> OrderStep in
            switch kind {
            case .arrive: .arrive(code: form.optional("code", tr("Code"), OrderSchemas.code))
            case .start: .start(code: form.required("code", tr("Code"), OrderSchemas.code))
            case .stop: .stop
            case .cancel: .cancel
            case .noShow: .noShow
            case .waive: .waive(reason: form.required("reason", "Reason", OrderSchemas.reason))
            case .reassign: .reassign(to: nil)
            case .correct: .correct(Self.correction(of: order, in: &form))
            }
        }
        let waited = call.form.text(Form.waitedSeconds).flatMap { UInt32($0) } ?? 0
        let tappedAt = waited > 0 ? now.advanced(by: .zero - .seconds(waited)) : nil
        return try await call.submit(Endpoint.orderStep(kind).with(order.id)) { key in
            try await platform.orders.take(
                step,
                on: order.id,
                by: actor,
                tappedAt: tappedAt,
                once: key,
                answer: OrderSchemas.changed
            )
        } then: { _ in
            switch kind {
            case .cancel: AssociatePages.path
            case .reassign: order.request.deskPage(in: order.organization)
            default: order.id.page
            }
        }
    }

    private func rate(_ order: Order, _ call: PageCall) async throws -> PageReply {
        let actor = try call.actor()
        let (rating, comment) = try call.read { form in
            (
                Int(form.required("rating", tr("Rating"), OrderSchemas.rating)),
                form.optional("comment", tr("Comment"), PastedTextRule(OrderLimits.commentCharacters))
            )
        }
        return try await call.submit(Endpoint.orderFeedback.with(order.id)) { key in
            try await platform.orderFeedbacks.give(
                rating: rating,
                comment: comment,
                on: order.id,
                by: actor,
                once: key,
                answer: OrderSchemas.rated
            )
        } then: { _ in
            order.id.page + "#feedback"
        }
    }
}
