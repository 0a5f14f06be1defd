import DomainCore

/// Turns the matches of a file's new lines into questions.
///
/// Recorded money goes to at most one line, and an amount due is shared among the lines that pay it. Accepting all
/// proposals therefore never drops a second payment, and money that staff deny one line is offered to the next.
struct ProposalList {
    /// Bounds the memory. A file with more such rows cannot be confirmed.
    static let maxCount = 50_000

    struct Line {
        var question: ImportPlan.Question
        var recorded: [MoneyMatch]
        let due: [DueMatch]
        let day: Int
        let amount: Int64
        /// The amount after refunds. Nil if the row says that its gift was refunded in full.
        let net: Int64?
        /// Whether staff must say whose gift it is.
        let needsDonor: Bool
        let answer: ImportAnswer?

        /// Whether staff have answered that the line is not the recorded money. The answer `skip` confirms the match.
        fileprivate var deniesMatch: Bool { answer != nil && answer != .skip }
    }

    var lines: [Line] = []
    /// The recorded money that is known to match other lines of the file.
    var taken: Set<MoneyReference> = []

    /// Returns the lines that have a question.
    ///
    /// - Parameter met: The copies of imported rows that the file has, by ``DonorDigest/short``.
    mutating func conclude(met: [UInt64: Int], isStatement: Bool) -> [Line] {
        removeTaken(met: met)
        var matches = strongMatches()
        let payments = assignDues(besides: matches)
        addWeakMatches(to: &matches, except: payments, offersDeniedAgain: isStatement)
        return lines.indices.compactMap { index in
            var line = lines[index]
            // A denied match stays visible even after another line has taken it, so that staff can change the answer.
            let isLost = line.deniesMatch && matches[index].map { taken.contains($0.id) } == true
            if let match = matches[index], !isLost || line.question.due == nil && !line.needsDonor {
                line.question.match = match.id
                line.question.isSettled = line.recorded[0].isSettled && !line.deniesMatch
                line.question.proposal = match.isLikely && !isLost ? .skip : nil
            } else if line.question.due != nil {
                line.question.doubt = .payment
                line.question.proposal = payments.contains(index) ? .pay : nil
            } else if line.needsDonor {
                line.question.doubt = .donor
                line.question.proposal = line.question.donor == nil ? nil : .assign
            } else {
                return nil
            }
            return line
        }
    }

    private mutating func removeTaken(met: [UInt64: Int]) {
        var met = met
        var seen = Set<MoneyReference>()
        for match in lines.flatMap(\.recorded) where seen.insert(match.id).inserted {
            guard let row = match.row, met[row, default: 0] > 0 else { continue }
            met[row, default: 0] -= 1
            taken.insert(match.id)
        }
        for index in lines.indices { lines[index].recorded = lines[index].recorded.filter { !taken.contains($0.id) } }
    }

    /// Gives as many lines as possible a match by id, reference or name.
    private mutating func strongMatches() -> [MoneyMatch?] {
        let options = lines.map { line in line.recorded.filter { $0.basis <= .name } }
        var matching = BipartiteMatching(options.map { $0.map(\.id.id) })
        for index in byPriority(options) where !lines[index].deniesMatch {
            matching.add(index, isFixed: options[index][0].basis == .id)
        }
        taken.formUnion(options.joined().map(\.id).filter { matching.rows[$0.id] != nil })
        return options.indices.map { index in
            guard lines[index].deniesMatch else { return options[index].first { matching.rows[$0.id.id] == index } }
            return options[index].first { matching.rows[$0.id.id] == nil } ?? options[index].first
        }
    }

    /// Returns the indexes of the lines that have options: first settled lines, then answered lines, then the rest by
    /// likelihood.
    private func byPriority(_ options: [[MoneyMatch]]) -> [Int] {
        func rank(_ index: Int) -> (Int, MoneyMatch.Basis, Int, Int) {
            let best = options[index][0]
            return (best.isSettled ? 0 : lines[index].answer == .skip ? 1 : 2, best.basis, best.distance, index)
        }
        return options.indices.filter { !options[$0].isEmpty }.sorted { rank($0) < rank($1) }
    }

    /// Offers each line an invoice or a promise, and returns the lines that probably pay theirs.
    private mutating func assignDues(besides matches: [MoneyMatch?]) -> Set<Int> {
        var paid: [MoneyReference: Int64] = [:]
        var likely: Set<Int> = []
        let order = lines.indices.filter { !lines[$0].due.isEmpty }
            .map { (lines[$0].answer?.isPayment == true ? 0 : 1, lines[$0].due[0].isQuoted ? 0 : 1, lines[$0].day, $0) }
        for (_, _, _, index) in order.sorted(by: { $0 < $1 }) {
            let line = lines[index]
            let options = line.due.map {
                DueMatch(id: $0.id, amount: $0.amount - paid[$0.id, default: 0], isQuoted: $0.isQuoted)
            }
            let fitting = options.first { $0.isQuoted || $0.amount == line.amount }
            guard let due = fitting ?? options.first(where: { $0.amount > 0 }) else { continue }
            lines[index].question.due = due.id
            lines[index].question.dueAmount = min(due.amount, line.amount)
            lines[index].question.exceedsInvoice = due.id.kind == .invoice && line.amount > due.amount
            let isLikely = fitting != nil && line.amount <= due.amount
            if isLikely { likely.insert(index) }
            if line.answer?.isPayment == true || line.answer == nil && isLikely && matches[index] == nil {
                paid[due.id, default: 0] += min(due.amount, line.amount)
            }
        }
        return likely
    }

    /// - Parameter offersDeniedAgain: False for an export, in which hundreds of rows may have the amount of one gift.
    private mutating func addWeakMatches(
        to matches: inout [MoneyMatch?],
        except payments: Set<Int>,
        offersDeniedAgain: Bool
    ) {
        let options = lines.indices.map { index in
            let isOpen = matches[index] == nil && (!payments.contains(index) || lines[index].answer == .skip)
            return isOpen ? lines[index].recorded.filter { $0.basis > .name } : []
        }
        for index in byPriority(options) {
            let isDenied = lines[index].deniesMatch
            guard let match = options[index].first(where: { isDenied || !taken.contains($0.id) }) else { continue }
            matches[index] = match
            if !isDenied {
                taken.insert(match.id)
            } else if !offersDeniedAgain,
                let free = options[index].first(where: { !$0.isLikely && !taken.contains($0.id) })
            {
                taken.insert(free.id)
            }
        }
    }
}
