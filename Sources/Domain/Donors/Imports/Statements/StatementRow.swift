package import DomainCore

/// Staff's decision about an open line.
package struct LineAnswer: Hashable, Sendable {
    package enum Rest: Hashable, Sendable {
        /// Without a donor, it is anonymous.
        case gift(DonorChoice?, EventID)
        case ignored
        /// It belongs to the payment of an invoice, and is to be returned, or it is HMRC's interest on a claim.
        case overpayment
    }

    /// Values of ``LineOption/id``.
    package var options: [String]
    /// What the options leave of the line is.
    package var rest: Rest?
    /// Whether a gift, or leaving the line out, is preselected for this payer's later lines.
    package var remembers: Bool

    /// Distinguishes a retry from a colleague's other decision. It is keyed, because it covers a typed name.
    func fingerprint(_ key: LineKey) -> UInt64 {
        let remainder =
            switch rest {
            case .gift(let donor, let cause): "\(donor?.id?.rawValue ?? 0) \(donor?.newName ?? "") \(cause)"
            case .ignored: "ignored"
            case .overpayment: "overpayment"
            case nil: ""
            }
        return key.digest(of: (options + [remainder]).joined(separator: ",").utf8)
    }

    package init(options: [String] = [], rest: Rest? = nil, remembers: Bool = false) {
        (self.options, self.rest, self.remembers) = (options, rest, remembers)
    }
}

extension DonorChoice {
    fileprivate var newName: String? { id == nil ? name?.foldedWords : nil }
}

/// An open line, with what it may be.
package struct StatementRow: Sendable {
    package enum Reason: Sendable { case name, reference, payer }

    let line: LineDecision
    package internal(set) var options: [LineOption]
    /// For a new gift.
    package internal(set) var cause: EventID
    package internal(set) var donor: DonorChoice?
    package internal(set) var preselection: LineAnswer?
    package internal(set) var reason: Reason?
    /// Whether another line explains a movement with its day, amount and name. The bank may have changed its export.
    package internal(set) var resemblesDecidedLine = false
    var remembered: LineAnswer.Rest?
    var hasNamesakes = false

    package var id: LineID { line.id }
    package var date: CalendarDate { line.date }
    package var money: Money { line.money }
    package var text: String { line.text?.description ?? "" }
    package var hasErasedText: Bool { line.text == .erased }
    package var canRemember: Bool { line.standingOrder != nil }
    package var isRemembered: Bool { remembered != nil }
}
