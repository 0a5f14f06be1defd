import APIGiving
import APIRequestHandling
package import APISiteServices
import HTTPTypes

/// Gifts that are added to a purchase of tickets.
struct AddedGiftRoutes: SimpleRouteGroup {
    static let title = "Gifts with tickets"
    static let about = """
        A buyer can add a donation to the event while their places are held. Once the places are paid, it is made as a \
        separate payment from the same wallet or card, and the reservation's `giftDonationId` names it. If it cannot be \
        made, the buyer is notified and keeps the tickets. With `samePayment`, one payment is for both, as on the pages: \
        both are made or neither, and fees and chargebacks are divided between them.
        """
    static let problems: [ProblemKind] = []

    let platform: Platform
    private var gifts: AddedGifts { platform.addedGifts }

    var routes: [Route] {
        let path = "/v1/reservations/{reservation}/gift"
        let problems = [ProblemKind.alreadyPaid, ProblemKind.paymentInProgress, ReservationRoutes.holdExpired]
        return [
            Route(
                .put(path),
                "Adds a gift to held places, or changes its amount. For the holder.",
                for: .users(foreign: 404),
                guests: .object(.reservation),
                body: Self.gift,
                reply: .nothing,
                problems: problems + [.eventClosed]
            ) { call in
                try await gifts.set(
                    call.body.amount,
                    inSamePayment: call.body.inSamePayment,
                    taxDetails: call.body.taxDetails,
                    for: call.id("reservation"),
                    by: call.user()
                )
            },
            Route(
                .delete(path),
                "Removes the gift from held places. For the holder.",
                for: .users(foreign: 404),
                guests: .object(.reservation),
                reply: .nothing,
                problems: problems
            ) { call in
                try await gifts.set(nil, inSamePayment: false, for: call.id("reservation"), by: call.user())
            },
        ]
    }

    private struct Request: Sendable {
        let amount: Int64
        let inSamePayment: Bool
        let taxDetails: TaxDetails?
    }

    @Sendable private static func gift(_ body: inout Body) -> Request {
        Request(
            amount: body.required("amount", .amount, "The gift, in the event's currency."),
            inSamePayment: body.optional("samePayment", .flag, "Whether it is charged together with the places.")
                ?? false,
            taxDetails: TaxDetails.read(ofPayment: &body, "The donor's name and home address, for a tax receipt.")
        )
    }
}

extension Platform {
    package var addedGifts: AddedGifts { registry[AddedGifts.self] }
}
