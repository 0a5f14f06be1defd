import Domain
import KVStore

@testable import DomainAccounts
@testable import DomainCore
@testable import DomainEvents
@testable import DomainLedger
@testable import DomainNotifications
@testable import DomainTickets

/// Records mails and requests, and returns scripted results.
actor TestTransport: OutboundTransport {
    private(set) var mails: [OutgoingMail] = []
    private(set) var posts: [OutgoingPost] = []
    private var answers: [CallResult] = []

    /// Queues the results of the next calls. Later calls succeed.
    func answer(_ results: [CallResult]) { answers += results }

    func send(_ mail: OutgoingMail) -> CallResult {
        mails.append(mail)
        return answers.isEmpty ? .done : answers.removeFirst()
    }

    func post(_ request: OutgoingPost) -> CallResult {
        posts.append(request)
        return answers.isEmpty ? .done : answers.removeFirst()
    }

    var messages: [String] { mails.map { String(decoding: $0.message, as: UTF8.self) } }
    var bodies: [String] { posts.map { String(decoding: $0.body, as: UTF8.self) } }
}

/// Minimal bodies that only identify their subject.
struct TestBodies: MessageBodies {
    func textMessage(to phone: String, text: String) -> [UInt8] { Array("sms \(phone) \(text)".utf8) }
    func pushMessage(to device: String, title: String, text: String, about: NoticeSubject) -> [UInt8] {
        Array("push \(device) \(title)".utf8)
    }
    func donation(_ posting: Posting, of event: EventID) -> [UInt8] {
        Array("donation.received \(event) \(posting.entry.money)".utf8)
    }
    func event(_ type: WebhookEvent, _ event: Event, at moment: Instant) -> [UInt8] {
        Array("\(type.name) \(event.id) \(event.details.name)".utf8)
    }
    func reservation(_ type: WebhookEvent, _ reservation: Reservation, at moment: Instant) -> [UInt8] {
        Array("\(type.name) \(reservation.id)".utf8)
    }
    func checkIn(_ checkIn: CheckIn) -> [UInt8] { Array("ticket.checked_in \(checkIn.ticket)".utf8) }
    func donation(_ type: String, _ balance: DonationBalancePayload, at moment: Instant) -> [UInt8] { Array(type.utf8) }
    func payout(_ type: String, _ payout: PayoutPayload, at moment: Instant) -> [UInt8] { Array(type.utf8) }
    func recurringGift(_ type: String, _ gift: RecurringGiftPayload, at moment: Instant) -> [UInt8] { Array(type.utf8) }
    func test(at moment: Instant) -> [UInt8] { Array("test".utf8) }
}
