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

    package enum MemoryChange: Hashable, Sendable { case remember, forget }

    /// Values of ``LineOption/id``.
    package var options: [String]
    /// What the options leave of the line is.
    package var rest: Rest?
    /// What staff ask of the ``PayerMemory``. It applies only to an answer without options.
    package var memoryChange: MemoryChange?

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

    package init(options: [String] = [], rest: Rest? = nil, memoryChange: MemoryChange? = nil) {
        self.options = options
        self.rest = rest
        self.memoryChange = memoryChange
    }
}

extension DonorChoice {
    fileprivate var newName: String? { id == nil ? name?.foldedWords : nil }
}

/// An open line, with what it may be.
package struct StatementRow: Sendable {
    /// Why a decision is preselected.
    package enum Reason: Sendable { case name, reference, payer, expense, repetition }

    /// Why staff must look at a line.
    package enum Doubt: Sendable {
        /// Another file has this line, which may be the same payment.
        case repetition(LineDecision)
        /// The books have a movement that the line may be.
        case recorded
        /// Several payers may use its amount and its text.
        case sharedText
        /// It may be a refund or a bounce.
        case returnedMoney
        /// This later payment to its payer was left out.
        case overlookedRefund(LineDecision)
    }

    let line: LineDecision
    package internal(set) var options: [LineOption]
    /// For a new gift.
    package internal(set) var cause: EventID
    package internal(set) var donor: DonorChoice?
    /// The known donors whose name the line has.
    package internal(set) var possibleDonors: [Donor] = []
    package internal(set) var preselection: LineAnswer?
    package internal(set) var reason: Reason?
    package internal(set) var doubt: Doubt?
    package internal(set) var canRemember = false
    var remembered: LineAnswer.Rest?
    /// Whether a booked line of another file also has the same running balance.
    var isProvenRepetition = false

    package var id: LineID { line.id }
    package var date: CalendarDate { line.date }
    package var money: Money { line.money }
    package var text: String { line.text?.description ?? "" }
    package var hasSubstituteText: Bool { line.text?.isSubstitute == true }
    package var isRemembered: Bool { remembered != nil }
}
