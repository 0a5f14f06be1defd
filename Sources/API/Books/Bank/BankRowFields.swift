import APIPageFramework
import APISiteServices

/// The fields of one row of the bank's table. A field that the row's decision hides has no effect.
struct BankRowFields {
    /// The values of ``decision`` and ``rest`` that are not the id of a ``LineOption``. An empty decision means "decide
    /// later". With `several`, the options are the ticked fields under ``partPrefix``.
    enum Choice: String {
        case gift, ignored, overpayment, several
    }

    /// Begins a value of ``decision`` that means a new gift from the known donor whose id follows.
    static let giftPrefix = "gift-"

    let line: LineID

    init(_ line: LineID) { self.line = line }

    /// Returns the rows of a submitted form, in the order in which they were shown.
    static func all(in form: Form) -> [BankRowFields] {
        (form.text("lines") ?? "").split(separator: " ").compactMap { LineID(String($0)) }.map(BankRowFields.init)
    }

    /// Names the row in an error, even if somebody else has decided its line meanwhile.
    var label: String { "label-\(line)" }
    var decision: String { "decision-\(line)" }
    var partPrefix: String { "part-\(line)-" }
    var rest: String { "rest-\(line)" }
    var donor: String { "donor-\(line)" }
    var cause: String { "cause-\(line)" }
    var remember: String { "remember-\(line)" }
    var forget: String { "forget-\(line)" }

    /// The ids of the chosen options, in the order in which they were shown.
    func options(in form: Form) -> [String] {
        guard let value = form.text(decision), offeredDonor(in: form) == nil else { return [] }
        switch Choice(rawValue: value) {
        case nil: return [value]
        case .several:
            return form.names(like: partPrefix + "*").sorted { ($0.count, $0) < ($1.count, $1) }.compactMap(form.text)
        default: return []
        }
    }

    /// What becomes of the amount that no option takes.
    func restChoice(in form: Form) -> Choice? {
        if offeredDonor(in: form) != nil { return .gift }
        return form.text(options(in: form).isEmpty ? decision : rest).flatMap(Choice.init)
    }

    /// The donor that the decision itself names.
    private func offeredDonor(in form: Form) -> DonorChoice? {
        guard let value = form.text(decision), value.hasPrefix(Self.giftPrefix) else { return nil }
        return DonorID(String(value.dropFirst(Self.giftPrefix.count))).map { DonorChoice(id: $0) }
    }

    /// Returns nil if the line is left for later.
    func answer(in form: Form) -> LineAnswer? {
        guard form.text(decision) != nil else { return nil }
        let rest: LineAnswer.Rest? =
            switch restChoice(in: form) {
            case .gift:
                form.text(cause).flatMap { EventID($0) }.map { .gift(offeredDonor(in: form) ?? form.donor(donor), $0) }
            case .ignored: .ignored
            case .overpayment: .overpayment
            case .several, nil: nil
            }
        let change: LineAnswer.MemoryChange? =
            form.isTicked(remember) ? .remember : form.isTicked(forget) ? .forget : nil
        return LineAnswer(options: options(in: form), rest: rest, memoryChange: change)
    }

    /// Fills in a row's preselection, unless the row has been submitted.
    func suggest(_ row: StatementRow, in form: inout Form) {
        // The label is a hidden field, which has a value in every submitted row.
        if form.isTicked(label) { return }
        form.suggest(row.preselectedValue, for: decision)
        form.suggest(row.cause.description, for: cause)
        if let name = row.donor?.name { form.suggest(donor: row.donor?.id, named: name, for: donor) }
    }
}

extension StatementRow {
    var preselectedValue: String? {
        if let option = preselection?.options.first { return option }
        return switch preselection?.rest {
        case .gift: BankRowFields.Choice.gift.rawValue
        case .ignored: BankRowFields.Choice.ignored.rawValue
        case .overpayment, nil: nil
        }
    }
}
