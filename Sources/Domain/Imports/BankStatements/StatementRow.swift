package import DomainCore
package import DomainDonors

/// Staff's decision about an open line.
package struct LineAnswer: Hashable, Sendable {
    package enum Rest: Hashable, Sendable {
        /// A new gift, which is anonymous if it has no donor.
        case gift(DonorChoice?, EventID)
        case ignored
        /// The rest belongs to the payment of an invoice and must be returned, or is HMRC's interest on a claim.
        case overpayment
    }

    package enum MemoryChange: Hashable, Sendable { case remember, forget }

    /// Values of ``LineOption/id``.
    package var options: [String]
    /// What to do with the amount that the options do not cover.
    package var rest: Rest?
    /// What staff ask of the ``PayerMemory``. It applies only to an answer without options.
    package var memoryChange: MemoryChange?

    /// Distinguishes a retry from a colleague's different decision. The digest is keyed, because it covers a typed
    /// name.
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

/// An undecided line of a bank statement, with the decisions that staff can choose for it.
///
/// Bank reconciliation ties each line that the bank reports to the money in the books. Its nouns are:
///
/// - A *statement* is a ``GiftImport`` of a bank's file. Confirming it on the pages stores its new lines and books
///   nothing. A statement that is confirmed through the API is normally booked like a list of gifts.
/// - A *line* is one movement in a statement. Its ``LineID`` stays the same in overlapping statements.
/// - A *decision* (``LineDecision``) is the stored record of a line. Staff submit a ``LineAnswer``, which divides the
///   line into ``LinePart`` values: recorded money, a payment, a deposit, a bounce, a refund, a gift or an ignored sum.
/// - An *option* (``LineOption``) is money in the ``BankBook`` that the line may be. The *preselection* is the answer
///   that the page fills in. ``Preselection`` requires proof for it, and staff must still confirm it.
/// - A *remembered payer* (``PayerMemory``) is a decision that staff have asked to reuse for the same text and amount.
/// - The *coverage* (``StatementCoverage``) is the days for which an account's statements are complete.
///   ``BankRemainders`` lists the gaps in the coverage, and the other differences between the statements and the books.
///
///     open ── staff answer ──▶ gift, payment, recorded or ignored
///       ▲                                     │
///       └──────── staff decide again ─────────┘
///
/// Each line is booked in its own transaction, with all of its parts or none, and the parts add up to the line's
/// amount. That transaction checks that no other line has taken the matched money. Rows, options, preselections and
/// coverage are never stored: each request derives them from the decisions and the books.
///
/// Most lines of a statement are not gifts, so an importer that books every row unless it finds a reason not to would
/// book money twice. A statement also does not share the ``MoneyMatcher`` of lists of gifts, which compares with card
/// gifts and over any number of years, and has no answer for a divided line, a bounce or a payout.
package struct StatementRow: Sendable {
    /// Why a decision is preselected. `payer` is a remembered payer, and `expense` is outgoing money that nothing marks
    /// as a refund or a bounce.
    package enum Reason: Sendable { case name, reference, payer, expense, repetition }

    /// Why staff must look at a line.
    package enum Doubt: Sendable {
        /// Another file has this line, which may be the same payment.
        case repetition(LineDecision)
        /// The books have a movement that may match the line.
        case recorded
        /// Several payers may use the line's amount and text.
        case sharedText
        /// The line may be a refund or a bounce.
        case returnedMoney
        /// This later payment to the line's payer was left out.
        case overlookedRefund(LineDecision)
    }

    let line: LineDecision
    package internal(set) var options: [LineOption]
    /// How many recorded or due payments have the line's amount, and are too unlikely to be among the options.
    package internal(set) var omittedCount = 0
    /// The cause and the donor that are suggested for a new gift.
    package internal(set) var cause: EventID
    package internal(set) var donor: DonorChoice?
    /// The known donors whose name the line has.
    package internal(set) var possibleDonors: [Donor] = []
    package internal(set) var preselection: LineAnswer?
    package internal(set) var reason: Reason?
    package internal(set) var doubt: Doubt?
    /// Whether staff can ask to remember the decision: the money came in, and the text names a payer.
    package internal(set) var canRemember = false
    /// The decision that staff have asked to remember for this payer and amount.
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
