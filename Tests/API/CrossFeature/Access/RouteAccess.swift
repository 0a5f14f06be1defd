@testable import API
@testable import APITestSupport

/// The access rule of every route. ``RouteAccessTests`` fails for a route without one.
enum RouteAccess: Sendable {
    /// Ignores any token.
    case everybody
    /// Needs no token, but rejects an invalid one.
    case optionalToken
    /// Needs a token. A request for another user's resource gets the status `foreign`.
    case users(foreign: Int)
    case admins

    /// The route addresses only the caller's own data.
    static let ownData = users(foreign: 200)

    /// The rows of one capability.
    struct Part {
        var table: [String: RouteAccess]
        /// See ``RouteAccess/bodies``.
        var bodies: [String: String] = [:]
        /// Reads of a user's entity that only staff may make.
        var hiddenFromOwners: Set<String> = []
        /// Reads that write to the activity log.
        var loggedReads: Set<String> = []
        /// Creates the user's entities, and adds their ids by the path segment that precedes the id.
        var create: @Sendable (TestUser, TestServer.Client, inout [String: String]) async throws -> Void = { _, _, _ in
        }
    }

    static let parts: [Part] = [
        .publishing,
        .backup, .namespaces,
        .ticketGuests,
        .donors,
        .guests,
        .giving,
        .charities,
        .books,
        .consent,
        .apiKeys,
        .configuration, .attachments, .meetings, .support, .analytics, .queries, .reports, .positions, .matching,
        .orders, .billing, .webPush, .receipts, .giftAid, .dinners,
    ]
    static let table = parts.reduce(commonTable) { $0.merging($1.table) { $1 } }
    /// Bodies for routes that would reject `{}` before they check ownership.
    static let bodies = parts.reduce(commonBodies) { $0.merging($1.bodies) { $1 } }

    private static let commonTable: [String: RouteAccess] = [
        "GET /livez": .everybody, "GET /readyz": .everybody, "GET /metrics": .admins,
        "GET /.well-known/jwks.json": .everybody, "GET /openapi.json": .everybody, "GET /docs": .everybody,
        "POST /v1/users": .everybody, "POST /v1/sessions": .everybody, "POST /v1/sessions/refresh": .everybody,

        "GET /v1/events": .optionalToken, "GET /v1/events/:event": .optionalToken,
        "GET /v1/events/:event/totals": .optionalToken,

        "GET /v1/users/me": .ownData, "PATCH /v1/users/me": .ownData, "PUT /v1/users/me/password": .ownData,
        "DELETE /v1/sessions/current": .ownData, "GET /v1/users/me/donations": .ownData,
        "GET /v1/wallet": .ownData, "GET /v1/wallet/entries": .ownData, "POST /v1/wallet/top-ups": .ownData,
        "POST /v1/donations": .ownData, "POST /v1/events": .ownData,
        "GET /v1/organizations": .ownData, "POST /v1/organizations": .ownData,

        "GET /v1/wallet/top-ups/:topUp": .users(foreign: 404), "GET /v1/donations/:donation": .users(foreign: 404),
        "GET /v1/transactions/:transaction": .users(foreign: 404),
        "POST /v1/recurring-gifts": .ownData, "GET /v1/users/me/recurring-gifts": .ownData,
        "GET /v1/recurring-gifts/:gift": .users(foreign: 404), "PATCH /v1/recurring-gifts/:gift": .users(foreign: 404),
        "DELETE /v1/recurring-gifts/:gift": .users(foreign: 404),
        "POST /v1/recurring-gifts/:gift/card": .users(foreign: 404),
        "POST /v1/recurring-gifts/:gift/payment": .users(foreign: 404),
        "POST /v1/payments/:payment/cancel": .users(foreign: 404),
        "GET /v1/users/me/payments": .ownData, "GET /v1/payments/:payment": .users(foreign: 404),
        // Authenticated by a signature.
        "POST /v1/gateway/callbacks": .everybody,
        "POST /v1/donations/:donation/refunds": .users(foreign: 404),
        "POST /v1/transactions/:transaction/refunds": .users(foreign: 404),
        "GET /v1/refunds/:refund": .users(foreign: 404),
        "GET /v1/events/:event/refunds": .users(foreign: 403), "GET /v1/events/:event/balance": .users(foreign: 403),
        "GET /v1/events/:event/payouts": .users(foreign: 403), "POST /v1/events/:event/payouts": .users(foreign: 403),
        "GET /v1/payouts/:payout": .users(foreign: 404), "POST /v1/payouts/:payout/cancel": .users(foreign: 404),
        "GET /v1/payouts": .admins, "POST /v1/payouts/:payout/approve": .admins,
        "POST /v1/payouts/:payout/reject": .admins, "POST /v1/payouts/:payout/pay": .admins,
        "POST /v1/payouts/:payout/fail": .admins,
        "GET /v1/debts": .admins, "GET /v1/debts/settlements": .admins,
        "POST /v1/users/:id/debt/write-off": .admins, "POST /v1/users/:id/debt/repayment": .admins,
        "POST /v1/events/:event/debt/write-off": .admins, "POST /v1/events/:event/debt/repayment": .admins,
        "GET /v1/cluster/checks": .admins, "POST /v1/cluster/clock/confirm": .admins,
        "GET /v1/cluster/diagnostics": .admins, "GET /v1/cluster/comparison": .admins,
        "GET /v1/cluster/backfills": .admins,
        "POST /v1/cluster/comparison": .admins, "POST /v1/cluster/recovery": .admins,
        "GET /v1/ledger/reconciliation": .admins, "POST /v1/ledger/reconciliation": .admins,
        "POST /v1/ledger/reconciliation/assign": .admins, "POST /v1/ledger/reconciliation/refund": .admins,
        "POST /v1/ledger/reconciliation/accept": .admins, "GET /v1/ledger/mode": .admins,
        "GET /v1/ledger/built-in-top-ups": .admins, "POST /v1/ledger/test-money/accept": .admins,
        "POST /v1/ledger/test-money/write-off": .admins,
        "GET /v1/ledger/balances": .admins, "GET /v1/ledger/transfers": .admins,
        // Outcomes are scoped to the caller, so another user's request is reported as absent.
        "GET /v1/outcomes/:outcome": .users(foreign: 200),
        "PATCH /v1/events/:event": .users(foreign: 403), "POST /v1/events/:event/close": .users(foreign: 403),
        "POST /v1/events/:event/cancel": .users(foreign: 403),
        "GET /v1/events/:event/dependents": .users(foreign: 403),
        // Any user may see the donations, but not the donors.
        "GET /v1/events/:event/donations": .users(foreign: 200),
        // Any user may read an organization.
        "GET /v1/organizations/:id": .users(foreign: 200), "PATCH /v1/organizations/:id": .users(foreign: 403),
        "GET /v1/organizations/:id/members": .users(foreign: 403),
        "PUT /v1/organizations/:id/members/:user": .users(foreign: 403),
        "DELETE /v1/organizations/:id/members/:user": .users(foreign: 403),

        "GET /v1/events/:event/ticket-types": .optionalToken,
        "GET /v1/events/:event/ticket-types/:type": .optionalToken,
        "GET /v1/events/:event/availability": .optionalToken,
        "POST /v1/events/:event/ticket-types": .users(foreign: 403),
        "PATCH /v1/events/:event/ticket-types/:type": .users(foreign: 403),
        "POST /v1/reservations": .ownData, "GET /v1/users/me/reservations": .ownData,
        "GET /v1/reservations/:reservation": .users(foreign: 404),
        "DELETE /v1/reservations/:reservation": .users(foreign: 404),
        "POST /v1/reservations/:reservation/payment": .users(foreign: 404),
        "GET /v1/events/:event/reservations": .users(foreign: 404),
        "POST /v1/reservations/:reservation/refunds": .users(foreign: 404),
        "GET /v1/events/:event/promo-codes": .users(foreign: 404),
        "POST /v1/events/:event/promo-codes": .users(foreign: 404),
        "POST /v1/events/:event/promo-codes/replace": .users(foreign: 404),
        "POST /v1/events/:event/promo-codes/end": .users(foreign: 404),
        // Any user may join, but this event still has places.
        "GET /v1/events/:event/waitlist": .users(foreign: 404), "POST /v1/events/:event/waitlist": .users(foreign: 422),
        "GET /v1/users/me/waitlist": .ownData, "DELETE /v1/waitlist/:entry": .users(foreign: 404),
        "GET /v1/users/me/tickets": .ownData, "GET /v1/tickets/:ticket": .users(foreign: 404),
        "GET /v1/users/me/donations/statement": .ownData,
        "GET /v1/tickets/:ticket/paper": .users(foreign: 404),
        "GET /v1/donations/:donation/receipt": .users(foreign: 404),
        "GET /v1/transactions/:transaction/receipt": .users(foreign: 404),
        "GET /v1/users/me/export": .ownData, "DELETE /v1/users/me": .ownData,
        "GET /v1/users/:id/export": .admins, "DELETE /v1/users/:id": .admins, "GET /v1/users/:id/erasure": .admins,
        "GET /v1/tickets/:ticket/qr": .users(foreign: 404), "POST /v1/tickets/:ticket/transfer": .users(foreign: 404),
        // The scan result depends on the ticket's ownership.
        "POST /v1/check-ins": .ownData, "GET /v1/events/:event/door": .users(foreign: 404),
        "GET /v1/events/:event/check-ins": .users(foreign: 404),

        "GET /v1/notifications": .ownData, "PUT /v1/notifications/read": .ownData,
        "GET /v1/notifications/feed": .ownData, "GET /v1/events/:event/feed": .users(foreign: 200),
        "GET /v1/users/me/notification-settings": .ownData, "PATCH /v1/users/me/notification-settings": .ownData,
        // Another user's device is not in the caller's list, so deleting it is a no-op.
        "POST /v1/users/me/devices": .ownData, "DELETE /v1/users/me/devices/:device": .users(foreign: 204),
        "POST /v1/password-resets": .everybody, "POST /v1/password-resets/complete": .everybody,
        "GET /password-reset": .everybody, "GET /v1/unsubscribe/:token": .everybody,
        "POST /v1/unsubscribe/:token": .everybody, "POST /v1/unsubscribe/:token/undo": .everybody,
        // Authenticated by a signature.
        "POST /v1/inbound": .everybody,
        "GET /v1/organizations/:id/webhooks": .users(foreign: 403),
        "POST /v1/organizations/:id/webhooks": .users(foreign: 403),
        "GET /v1/webhooks/:webhook": .users(foreign: 404), "PATCH /v1/webhooks/:webhook": .users(foreign: 404),
        "DELETE /v1/webhooks/:webhook": .users(foreign: 404), "POST /v1/webhooks/:webhook/secret": .users(foreign: 404),
        "POST /v1/webhooks/:webhook/test": .users(foreign: 404),
        "GET /v1/webhooks/:webhook/deliveries": .users(foreign: 404),
        "POST /v1/webhooks/:webhook/deliveries/:delivery/redeliver": .users(foreign: 404),
        "GET /v1/deliveries": .admins, "POST /v1/deliveries/:delivery/redeliver": .admins,
        "GET /v1/users/me/quotas": .ownData,
        "DELETE /v1/users/me/bounce": .ownData, "DELETE /v1/users/:id/bounce": .admins, "POST /v1/mail/test": .admins,
        "POST /v1/mail/clear-bounce": .admins,
        "GET /v1/events/:event/listing": .users(foreign: 403), "GET /v1/moderation/events": .admins,
        "POST /v1/events/:event/hide": .admins, "POST /v1/events/:event/show": .admins,
        "GET /v1/moderation/approved-organizers": .admins, "GET /v1/moderation/blocked-users": .admins,
        "POST /v1/organizations/:id/approve": .admins, "POST /v1/organizations/:id/unapprove": .admins,
        "POST /v1/organizations/:id/hide": .admins, "POST /v1/organizations/:id/show": .admins,
        "GET /v1/moderation/hidden-organizations": .admins,
        "POST /v1/users/:id/block": .admins, "POST /v1/users/:id/unblock": .admins,
        "GET /v1/config": .admins, "GET /v1/config/:name": .admins, "PUT /v1/config/:name": .admins,
        "GET /v1/jobs": .admins, "DELETE /v1/jobs/:job": .admins, "POST /v1/jobs/:job/replay": .admins,

        "GET /v1/users": .admins, "GET /v1/users/:id": .admins, "PUT /v1/users/:id/roles": .admins,
        "DELETE /v1/users/:id/sessions": .admins,
        "GET /v1/security-log": .admins,
        "GET /v1/users/:id/second-factor": .admins, "DELETE /v1/users/:id/second-factor": .admins,
        "GET /v1/users/me/second-factor": .ownData, "POST /v1/users/me/second-factor": .ownData,
        "POST /v1/users/me/second-factor/activate": .ownData, "POST /v1/users/me/second-factor/remove": .ownData,
        "POST /v1/users/me/second-factor/recovery-codes": .ownData,
        "GET /v1/users/me/private-profile": .ownData, "PUT /v1/users/me/private-profile": .ownData,
        "POST /v1/users/me/email/confirmation": .ownData, "POST /v1/users/me/email/confirm": .ownData,
        "POST /v1/users/me/phone/confirmation": .ownData, "POST /v1/users/me/phone/confirm": .ownData,
        "POST /v1/email-confirmations": .everybody, "POST /v1/email-changes/undo": .everybody,
        "GET /v1/kv": .admins, "PUT /v1/kv": .admins, "DELETE /v1/kv": .admins,
        "GET /v1/kv/**": .admins, "PUT /v1/kv/**": .admins, "DELETE /v1/kv/**": .admins,
        // The key `transactions`, and the transaction routes.
        "GET /v1/kv/transactions": .admins, "PUT /v1/kv/transactions": .admins,
        "DELETE /v1/kv/transactions": .admins, "POST /v1/kv/transactions": .admins,
        "GET /v1/kv-transactions/:id": .admins, "POST /v1/verify": .admins,
        "GET /v1/cluster": .admins, "POST /v1/cluster/partitions/:id/transfer-leadership": .admins,
        "POST /v1/cluster/nodes/:id/drain": .admins, "POST /v1/cluster/nodes/:id/undrain": .admins,
        "POST /v1/cluster/upgrade/finalize": .admins, "POST /v1/cluster/nodes": .admins,
        "POST /v1/cluster/nodes/:id/replace": .admins, "POST /v1/cluster/nodes/:id/decommission": .admins,
        "POST /v1/cluster/nodes/:id/recommission": .admins, "POST /v1/cluster/partitions/:id/move": .admins,
        "POST /v1/cluster/partitions/:id/split": .admins, "POST /v1/cluster/partitions/:id/merge": .admins,
        "POST /v1/cluster/partitions/:id/abandon": .admins,
    ]

    private static let commonBodies: [String: String] = [
        "POST /v1/recurring-gifts/:gift/card": #"{"source": {"type": "checkout", "returnUrl": "https://example.org"}}"#,
        "POST /v1/recurring-gifts/:gift/payment":
            #"{"source": {"type": "checkout", "returnUrl": "https://example.org"}}"#,
        "PATCH /v1/organizations/:id": #"{"name": "Mine now"}"#,
        "POST /v1/organizations/:id/webhooks": #"{"url": "https://example.org/mine-now"}"#,
        "PUT /v1/organizations/:id/members/:user": #"{"role": "owner"}"#,
        "POST /v1/events/:event/payouts": #"{"from": "gifts", "amount": 1, "bankAccount": "Mine now"}"#,
        "POST /v1/events/:event/close": "", "POST /v1/events/:event/cancel": "",
        "POST /v1/events/:event/ticket-types": #"{"name": "Mine now", "price": 0}"#,
        "POST /v1/events/:event/promo-codes": #"{"code": "MINE", "percentOff": 100}"#,
        "POST /v1/events/:event/promo-codes/replace": #"{"code": "MINE", "percentOff": 100}"#,
        "POST /v1/events/:event/promo-codes/end": #"{"code": "MINE"}"#,
        "POST /v1/events/:event/waitlist": #"{"ticketTypeId": "5", "quantity": 1}"#,
        "POST /v1/tickets/:ticket/transfer": #"{"username": "berta"}"#,
    ]
}
