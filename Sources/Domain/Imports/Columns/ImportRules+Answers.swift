import DomainCore

extension ImportRules {
    private static let maxChoices = 2_000
    /// These two limits keep an import within one stored value.
    static let maxNamedDonors = 500
    private static let maxRecalledLines = 20_000

    /// Applies the answers about single rows. A row that is still unanswered then gets its proposal, if the correction
    /// accepts proposals, or else the correction's answer for its kind of doubt.
    mutating func answer(
        _ correction: GiftImports.Correction,
        _ questions: [Int: ImportPlan.Question],
        _ errors: inout ValidationErrorCollector
    ) {
        func rule(_ choices: [ImportAnswer]) -> String {
            "must be one of " + choices.map(\.name).joined(separator: ", ")
        }
        // Drop the answers to questions that other choices have ended, so that they cannot apply to a later question.
        let repeated = answers
        answers = answers.filter { questions[$0.key] != nil }
        for (index, (line, answer)) in correction.answers.enumerated() {
            if answer == .ignore && excludedLines.contains(line) || answer == .separate && separateLines.contains(line)
            {
                continue
            }
            if let choices = questions[line]?.choices(self) {
                if !choices.contains(answer) {
                    errors.add("/answers/\(index)/answer", "unknown-value", rule(choices))
                }
                set(answer, of: line)
            } else if repeated[line] != answer {
                errors.add("/answers/\(index)/line", "unknown-value", "must be the line of a row with a question")
            }
        }
        let answered = Set(correction.answers.map(\.line))
        for question in questions.values where question.answer(self) == nil && !answered.contains(question.line) {
            let proposal = correction.acceptsProposals ? question.proposal : nil
            if let answer = proposal ?? correction.otherAnswers[question.doubt] { set(answer, of: question.line) }
        }
        for doubt in ImportDoubt.ofRows {
            guard let answer = correction.otherAnswers[doubt] else { continue }
            if !doubt.choices.contains(answer) {
                errors.add("/otherAnswers/\(doubt.name)", "unknown-value", rule(doubt.choices))
            }
        }
    }

    /// Names the donor of a line. The choice extends to the payer's other lines only while all choices for them agree.
    mutating func name(_ donor: DonorChoice, for line: Int, from payer: UInt64, _ questions: [Int: ImportPlan.Question])
    {
        donors[UInt64(line)] = donor
        answers[line] = .assign
        let named = donors.filter { questions[Int(clamping: $0.key)]?.payer == payer }
        donors[payer] = named.values.allSatisfy { $0 == donor } ? donor : nil
    }

    private mutating func set(_ answer: ImportAnswer, of line: Int) {
        answers[line] = nil
        switch answer {
        case .ignore: untick(line)
        case .separate: separateLines.insert(line)
        default: answers[line] = answer
        }
    }

    private mutating func untick(_ line: Int) {
        excludedLines.insert(line)
        retickedLines.remove(line)
    }

    /// Repeats what staff have answered about a line in an earlier import, unless they have answered again.
    ///
    /// - Returns: False if the answer is needed, and the rules have no capacity for it.
    mutating func recall(_ decision: LineDecision, for line: Int) -> Bool {
        let hasAnswer = excludedLines.contains(line) || answers[line] != nil || retickedLines.contains(line)
        let isRefund = decision.kind == .refund || decision.kind == .recorded && decision.money.amount < 0
        guard excludedLines.count + answers.count < Self.maxRecalledLines || hasAnswer else {
            return !isRefund && decision.kind != .ignored && decision.kind != .unchanged
        }
        switch decision.kind {
        case .ignored: if !retickedLines.contains(line) { excludedLines.insert(line) }
        case .refund: answers[line] = answers[line] ?? .deduct
        case .unchanged: answers[line] = answers[line] ?? .skip
        // The books already have this refund, so it must not be deducted again.
        case .recorded where decision.money.amount < 0: answers[line] = .skip
        case .gift, .payment, .recorded, .open: break
        }
        return true
    }

    /// Removes the answers that would now confirm something that staff have not seen.
    mutating func removeAnswers(to shown: [Int: ImportPlan.Question], changedIn questions: [Int: ImportPlan.Question]) {
        for (line, new) in questions {
            guard let old = shown[line], let answer = answers[line] else { continue }
            let isRecordedNow = old.match == nil && new.proposal == .skip
            let isChanged =
                switch answer {
                case .pay, .overpay: old.due != new.due || new.dueAmount < old.dueAmount
                case .assign: old.donorChoice(self) != new.donorChoice(self)
                default: false
                }
            if isChanged || isRecordedNow { answers[line] = nil }
        }
    }

    /// Applies the ticks of values and rows. `listed` has the values that the preview shows.
    mutating func choose(
        _ correction: GiftImports.Correction,
        listed: [ImportValue],
        _ errors: inout ValidationErrorCollector
    ) {
        let values = Dictionary(listed.map { ($0.id, $0) }) { first, _ in first }
        for (index, (id, isIncluded)) in correction.values.enumerated() {
            if let value = values[id] {
                choices[value.number] = isIncluded == value.isIncludedByDefault ? nil : isIncluded
            } else if UInt64(id, radix: 36).flatMap({ choices[$0] }) != isIncluded {
                errors.add("/values/\(index)/id", "unknown-value", "must be the id of one of the preview's values")
            }
        }
        // Lines that earlier imports have left out may exceed the limit.
        let limit = max(Self.maxExcludedLines, excludedLines.count)
        for (line, isIncluded) in correction.lines {
            if !isIncluded {
                untick(line)
            } else if excludedLines.remove(line) != nil, keepsDecisions {
                retickedLines.insert(line)
            }
        }
        if choices.count > Self.maxChoices {
            errors.add("/values", "too-many", "must change at most \(Self.maxChoices) values")
        }
        if excludedLines.count > limit || retickedLines.count > Self.maxRecalledLines {
            errors.add("/lines", "too-many", "must leave out at most \(Self.maxExcludedLines) rows in all")
        }
    }
}
