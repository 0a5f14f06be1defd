extension RouteAccess.Part {
    static let ticketGuests = Self(
        table: [
            "GET /v1/events/:event/ticket-questions": .optionalToken,
            "PUT /v1/events/:event/ticket-questions": .users(foreign: 403),
            "PUT /v1/reservations/:reservation/attendees": .users(foreign: 404),
            "PUT /v1/tickets/:ticket/attendee": .users(foreign: 404),
            "GET /v1/events/:event/guests": .users(foreign: 404),
            "GET /v1/events/:event/guests/export": .users(foreign: 404),
            "POST /v1/events/:event/guests/changes": .users(foreign: 404),
            "POST /v1/events/:event/guests/mails": .users(foreign: 404),
            "GET /v1/reservations/:reservation/guests": .users(foreign: 404),
            "POST /v1/reservations/:reservation/guests/changes": .users(foreign: 404),
            "POST /v1/reservations/:reservation/guests/mails": .users(foreign: 404),
            "PUT /v1/tickets/:ticket/check-in": .users(foreign: 404),
            "DELETE /v1/tickets/:ticket/check-in": .users(foreign: 404),
            "POST /v1/events/:event/door/frames": .users(foreign: 404),
        ],
        bodies: [
            "PUT /v1/events/:event/ticket-questions": #"{"questions": [{"label": "Meal"}]}"#,
            "PUT /v1/reservations/:reservation/attendees": #"{"attendees": [{"name": "Berta"}]}"#,
            "POST /v1/events/:event/guests/changes": #"{"guests": [{"ticketId": "5", "lastName": "B"}]}"#,
            "POST /v1/events/:event/guests/mails": #"{"ticketIds": ["5"]}"#,
            "POST /v1/reservations/:reservation/guests/changes": #"{"guests": [{"ticketId": "5", "lastName": "B"}]}"#,
            "POST /v1/reservations/:reservation/guests/mails": #"{"ticketIds": ["5"]}"#,
            "PUT /v1/tickets/:ticket/check-in": #"{"gate": "North", "nonce": "1"}"#,
            "POST /v1/events/:event/door/frames": #"{"image": "/9j/4AAQ"}"#,
        ],
        loggedReads: ["GET /v1/events/:event/guests/export"]
    ) { _, _, _ in }
}
