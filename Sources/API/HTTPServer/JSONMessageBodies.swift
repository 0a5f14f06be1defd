import APIRequestHandling
import Domain
import NIOCore

/// Serializes request bodies for providers and webhooks, using the API's response schemas.
struct JSONMessageBodies: MessageBodies {
    func textMessage(to phone: String, text: String) -> [UInt8] {
        bytes(.object([("to", .string(phone)), ("text", .string(text))]))
    }

    func pushMessage(to device: String, title: String, text: String, about: NoticeSubject) -> [UInt8] {
        let subject = JSON.object([("type", .string(about.type)), ("id", .string(String(about.id)))])
        return bytes(
            .object([
                ("to", .string(device)), ("title", .string(title)), ("text", .string(text)), ("about", subject),
            ])
        )
    }

    func donation(_ posting: Posting, of event: EventID) -> [UInt8] {
        let gift = DonationSchemas.Received(posting: posting, event: event, viewer: .organizer)
        return message(WebhookEvent.donationReceived.name, posting.at.instant) { text in
            DonationSchemas.received.write(gift, &text)
        }
    }

    func event(_ type: WebhookEvent, _ event: Event, at time: Instant) -> [UInt8] {
        message(type.name, time) { text in EventSchemas.event.write(RecordResponse(event), &text) }
    }

    func reservation(_ type: WebhookEvent, _ reservation: Reservation, at time: Instant) -> [UInt8] {
        let shown = VisibleReservation(reservation)
        return message(type.name, time) { text in ReservationSchemas.reservation.write(shown, &text) }
    }

    func checkIn(_ checkIn: CheckIn) -> [UInt8] {
        message(WebhookEvent.ticketCheckedIn.name, checkIn.at) { text in TicketSchemas.checkIn.write(checkIn, &text) }
    }

    func test(at time: Instant) -> [UInt8] {
        message(WebhookEvent.test, time) { text in text.writeStaticString("{}") }
    }

    func message(_ type: String, _ time: Instant, _ data: (inout ByteBuffer) -> Void) -> [UInt8] {
        var text = ByteBuffer()
        text.writeStaticString("{\"type\":")
        text.writeJSONString(type)
        text.writeStaticString(",\"timestamp\":")
        text.writeJSONString(time.description)
        text.writeStaticString(",\"data\":")
        data(&text)
        text.writeStaticString("}")
        return Array(text.readableBytesView)
    }

    private func bytes(_ json: JSON) -> [UInt8] { Array(json.text.readableBytesView) }
}

extension JSONMessageBodies: OrderMessageBodies {
    func order(_ type: String, _ order: Order, at time: Instant) -> [UInt8] {
        message(type, time) { text in OrderSchemas.webhookOrder.write(order, &text) }
    }
}

extension JSONMessageBodies {
    func donation(_ type: String, _ balance: DonationBalancePayload, at time: Instant) -> [UInt8] {
        message(type, time) { text in WebhookSchemas.donationBalance.write(balance, &text) }
    }

    func payout(_ type: String, _ payout: PayoutPayload, at time: Instant) -> [UInt8] {
        message(type, time) { text in WebhookSchemas.payout.write(payout, &text) }
    }

    func recurringGift(_ type: String, _ gift: RecurringGiftPayload, at time: Instant) -> [UInt8] {
        message(type, time) { text in WebhookSchemas.recurringGift.write(gift, &text) }
    }
}
