import Domain
import HTTPTypes
import TestAssertions
import Testing

@testable import API
@testable import APIPageFramework
@testable import APIRequestHandling
@testable import APITestSupport

/// Anybody can get a guest's token for any address, so opening a route or a page to guests must be deliberate.
@Suite struct GuestAccessTests {
    static let routes: [String: GuestAccess] = [
        "POST /v1/donations": .visit,
        "POST /v1/recurring-gifts": .visit,
        "POST /v1/reservations": .visit,
        "GET /v1/outcomes/{outcome}": .outcome,
        "GET /v1/donations/{donation}": .object(.donation),
        "GET /v1/donations/{donation}/receipt": .object(.donation),
        "GET /v1/transactions/{transaction}": .object(.transaction),
        "GET /v1/payments/{payment}": .object(.payment),
        "POST /v1/payments/{payment}/cancel": .object(.payment),
        "GET /v1/refunds/{refund}": .object(.refund),
        "GET /v1/recurring-gifts/{gift}": .object(.recurringGift),
        "DELETE /v1/recurring-gifts/{gift}": .object(.recurringGift),
        "PATCH /v1/recurring-gifts/{gift}": .object(.recurringGift),
        "POST /v1/recurring-gifts/{gift}/card": .object(.recurringGift),
        "POST /v1/recurring-gifts/{gift}/payment": .object(.recurringGift),
        "GET /v1/reservations/{reservation}": .object(.reservation),
        "DELETE /v1/reservations/{reservation}": .object(.reservation),
        "POST /v1/reservations/{reservation}/payment": .object(.reservation),
        "PUT /v1/reservations/{reservation}/attendees": .object(.reservation),
        "GET /v1/reservations/{reservation}/guests": .object(.reservation),
        "POST /v1/reservations/{reservation}/guests/changes": .object(.reservation),
        "POST /v1/reservations/{reservation}/guests/mails": .object(.reservation),
        "PUT /v1/reservations/{reservation}/gift": .object(.reservation),
        "DELETE /v1/reservations/{reservation}/gift": .object(.reservation),
        "POST /v1/reservations/{reservation}/refunds": .object(.reservation),
        "GET /v1/tickets/{ticket}": .object(.ticket),
        "GET /v1/tickets/{ticket}/qr": .object(.ticket),
        "GET /v1/tickets/{ticket}/paper": .object(.ticket),
        "PUT /v1/tickets/{ticket}/attendee": .object(.ticket),
        "POST /v1/tickets/{ticket}/transfer": .object(.ticket),
        "GET /v1/reservations/{reservation}/receipt": .object(.reservation),
        "GET /v1/reservations/{reservation}/invoice": .object(.reservation),
        "GET /v1/reservations/{reservation}/sale": .object(.reservation),
        "PUT /v1/reservations/{reservation}/billing": .object(.reservation),
        "GET /v1/promisers/{promiser}/commitments": .object(.promiser),
        "PUT /v1/promisers/{promiser}/commitments/consent": .object(.promiser),
        "POST /v1/promisers/{promiser}/commitments/payment": .object(.promiser),
        "GET /v1/reservations/{reservation}/commitments": .object(.reservation),
        "PUT /v1/reservations/{reservation}/commitments/consent": .object(.reservation),
        "POST /v1/reservations/{reservation}/commitments/payment": .object(.reservation),
        "GET /v1/users/me/donations": .address,
        "GET /v1/users/me/donations/statement": .address,
        "GET /v1/users/me/gift-aid-declarations": .address,
        "POST /v1/users/me/gift-aid-declarations/{declaration}/cancel": .address,
        "GET /v1/users/me/recurring-gifts": .address,
        "GET /v1/users/me/reservations": .address,
        "GET /v1/users/me/statements": .address,
        "GET /v1/users/me/statements/{organization}": .address,
        "GET /v1/users/me/tickets": .address,
        "GET /v1/guests/me/export": .address,
        "DELETE /v1/guests/me": .address,
    ]

    static let pages: [String: GuestAccess] = [
        "/causes/{event}/card": .visit,
        "/guest/data": .address,
        "/guest/data/export.json": .address,
        "/me/gift-aid": .address,
        "/me/gifts": .address,
        "/me/gifts/by/{attempt}": .visit,
        "/me/gifts/{donation}": .object(.donation),
        "/me/gifts/{donation}/receipt": .object(.donation),
        "/me/gifts/{donation}/receipt.pdf": .object(.donation),
        "/me/recurring": .filtered,
        "/me/recurring/{gift}": .object(.recurringGift),
        "/me/recurring/{gift}/card": .object(.recurringGift),
        "/me/recurring/{gift}/change": .object(.recurringGift),
        "/me/recurring/{gift}/end": .object(.recurringGift),
        "/me/statements": .address,
        "/me/statements/{organization}/statement.pdf": .address,
        "/me/tickets": .address,
        "/payments/{payment}/cancel": .object(.payment),
        "/reservations/{reservation}": .object(.reservation),
        "/reservations/{reservation}/receipt.pdf": .object(.reservation),
        "/reservations/{reservation}/invoice": .object(.reservation),
        "/reservations/{reservation}/invoice.pdf": .object(.reservation),
        "/reservations/{reservation}/card": .object(.reservation),
        "/promisers/{promiser}/commitments": .object(.promiser),
        "/reservations/{reservation}/commitments": .object(.reservation),
        "/reservations/{reservation}/confirm": .object(.reservation),
        "/reservations/{reservation}/guests": .object(.reservation),
        "/reservations/{reservation}/release": .object(.reservation),
        "/reservations/{reservation}/total": .object(.reservation),
        "/tickets/{ticket}": .object(.ticket),
        "/tickets/{ticket}/details": .object(.ticket),
        "/tickets/{ticket}/give-back": .object(.ticket),
        "/tickets/{ticket}/pass-on": .object(.ticket),
        "/tickets/{ticket}/ticket.pdf": .object(.ticket),
        "/waitlist/{entry}/leave": .filtered,
    ]

    @Test func onlyTheListedRoutesAdmitGuests() async throws {
        let open = try await TestServer().service.chapters.flatMap(\.operations).compactMap { operation in
            operation.guestAccess.map { ("\(operation.method.rawValue) \(operation.path)", $0) }
        }
        expectEqual(Dictionary(uniqueKeysWithValues: open), Self.routes)
    }

    @Test func onlyTheListedPagesAdmitGuests() async throws {
        let pages = try await Pages.routes(TestServer().service.pageServices)
        let open = pages.compactMap { page in page.guestAccess.map { (page.path, $0) } }
        expectEqual(Dictionary(uniqueKeysWithValues: open), Self.pages)
        expectEqual(
            pages.filter(\.admitsGuests).map(\.path).sorted(),
            ["/causes/{event}", "/events/{event}", "/events/{event}/waitlist"]
        )
    }
}
