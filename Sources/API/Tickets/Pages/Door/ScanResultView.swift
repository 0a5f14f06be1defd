import APIPageFramework
import APIRequestHandling
import APISiteServices

/// A scan result in type large enough to read at arm's length, for the template `verdict`.
struct ScanResultView: Sendable {
    /// The API's name for the result, or `unchecked` if an offline phone cannot verify the ticket.
    let id: String
    let title: String
    var detail = ""
    /// The guest's table and paddle.
    var seat = ""
    /// The CSS class that sets the colour.
    let tone: String
    let icon: String
    var next: String
    /// The text for each cancellation reason, for results that `door.js` renders itself.
    var reasons: [Reason] = []
    /// Shown with an admission before the event's first day, so that staff do not use up tickets in a test.
    var warning: String?
    var undo: Undo?

    /// The form that undoes an admission.
    struct Undo: Sendable {
        let action: String
        let ticket: String
        let usedAt: String
        let gate: String

        init(of event: EventID, ticket: String = "", usedAt: String = "", gate: String = "") {
            action = "/events/\(event)/door/undo"
            self.ticket = ticket
            self.usedAt = usedAt
            self.gate = gate
        }
    }

    static let unknown = "No ticket for this event has this code. Check for typos, or search for the guest’s name."

    static let soldAfterBackup =
        "This ticket is genuine, but it was sold after the backup from which this site was restored. Search for the "
        + "guest’s name, because they may have a new ticket. If not, ask the organizer."

    struct Reason: Sendable {
        let name: String
        let text: String
    }

    init(_ result: String, of event: EventID) {
        id = result
        next = "/events/\(event)/door"
        switch result {
        case "valid":
            title = "Come in"
            tone = "yes"
            icon = "tick"
        case "already-redeemed":
            title = "Already in"
            tone = "seen"
            icon = "exclamation"
        case "cancelled":
            title = "Not valid"
            tone = "no"
            icon = "cross"
        case "wrong-event":
            title = "Other event"
            tone = "no"
            icon = "cross"
            detail = "This ticket is not for this event."
        case "sold-after-backup":
            title = "Sold after the backup"
            tone = "seen"
            icon = "exclamation"
            detail = Self.soldAfterBackup
        case "unchecked":
            title = "Please wait"
            tone = "seen"
            icon = "offline"
            detail = "There is no connection, and this phone cannot check this code. Scan the QR code, or try again."
        default:
            title = "No ticket"
            tone = "no"
            icon = "cross"
            detail = Self.unknown
        }
    }

    /// Returns a view for every possible result.
    static func all(of event: EventID, warning: String?) -> [ScanResultView] {
        let results = [
            "valid", "already-redeemed", "cancelled", "wrong-event", "unknown", "unchecked", "sold-after-backup",
        ]
        var all = results.map { ScanResultView($0, of: event) }
        all[0].warning = warning
        all[0].undo = Undo(of: event)
        all[2].reasons = CheckIn.Reason.allCases.map { Reason(name: $0.name, text: $0.words) }
        return all
    }
}

/// The result of a scan, with the details shown to door staff.
struct ScanDetails: Sendable {
    /// The API's name for the result.
    let result: String
    private let checkIn: CheckIn?
    /// The name of the ticket type.
    private let type: String?
    /// The guest's name.
    private var guest: String?
    private(set) var seat: String?

    private init(_ result: String, _ checkIn: CheckIn?, type: String?) {
        self.result = result
        self.checkIn = checkIn
        self.type = type
    }

    init(_ checkIn: CheckIn, type: String?) {
        let result =
            switch checkIn.result {
            case .valid: "valid"
            case .alreadyRedeemed: "already-redeemed"
            case .cancelled: "cancelled"
            }
        self.init(result, checkIn, type: type)
    }

    init(_ scan: DoorVerdict, for user: UserID, _ platform: Platform) async throws {
        switch scan.result {
        case .unknown: self.init(scan.isSoldAfterBackup ? "sold-after-backup" : "unknown", nil, type: nil)
        case .wrongEvent: self.init("wrong-event", nil, type: nil)
        case .known(let checkIn):
            let entry = try await platform.tickets.guests.entry(checkIn.ticket, of: checkIn.event, for: user)
            self.init(checkIn, type: entry?.typeName)
            guest = entry.flatMap { $0.name ?? ($0.ticket.group != nil ? $0.label : nil) }
            let parts = [entry?.seatAndPaddle, entry?.isUnpaid == true ? "Unpaid" : nil].compactMap(\.self)
            if reason == nil, !parts.isEmpty { seat = parts.joined(separator: ". ") }
        }
    }

    /// The gate and time at which the ticket was used.
    private var use: (gate: String, at: Instant)? {
        switch checkIn?.result {
        case .valid: checkIn.map { ($0.gate, $0.at) }
        case .alreadyRedeemed(let use): (use.gate, use.at)
        case .cancelled, nil: nil
        }
    }

    private var reason: CheckIn.Reason? {
        if case .cancelled(let reason) = checkIn?.result { reason } else { nil }
    }

    /// Returns a short explanation for door staff.
    func words(_ clock: EventTimeFormatter) -> String {
        switch checkIn?.result {
        case .valid: [guest, type].compactMap(\.self).joined(separator: ", ")
        case .alreadyRedeemed(let use):
            "Scanned at \(clock.text(use.at)) at “\(use.gate)”. Did the guest step out for a moment?"
        case .cancelled(let reason): reason.words
        case nil where result == "sold-after-backup": ScanResultView.soldAfterBackup
        case nil: result == "unknown" ? ScanResultView.unknown : "This ticket is not for this event."
        }
    }

    var json: JSON {
        .object([
            ("result", .string(result)), ("ticket", .optional(checkIn?.ticket.description)), ("type", .optional(type)),
            ("gate", .optional(use?.gate)), ("at", .optional(use?.at.description)), ("reason", .optional(reason?.name)),
            ("guest", .optional(guest)), ("seat", .optional(seat)),
        ])
    }
}

extension GuestListEntry {
    /// For example `Table 7, paddle 104`; nil if the guest has neither.
    var seatAndPaddle: String? {
        let parts = [ticket.tableNumber.map { "table \($0)" }, paddle.map { "paddle \($0)" }].compactMap(\.self)
        return parts.isEmpty ? nil : CountText.capital(parts.joined(separator: ", "))
    }
}

extension CheckIn.Reason {
    fileprivate var words: String {
        switch self {
        case .transferred: "This ticket was transferred. Its new holder has a new code."
        case .refunded: "This ticket was returned or refunded."
        case .eventCancelled: "The event was cancelled."
        case .disputed: "The payment for this ticket is disputed or was charged back."
        }
    }
}
