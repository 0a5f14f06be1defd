import DomainCore
import DomainDonors
import DomainEvents
import KVStore

/// The decisions that staff have asked to remember, each for one payer, purpose and amount.
///
/// A memory is stored in a line: it is the latest line with the payer's digest for which staff have ticked a box. No
/// other decision changes the memory, not even a new decision about that line. A digest that was stored below level 8
/// lacks the amount, so such a memory applies only to the amount of its own line.
struct PayerMemory {
    private let key: LineKey?

    init(_ key: LineKey?) { self.key = key }

    /// Returns nil if the line's text names no payer, or if its money went out.
    func digest(of line: LineDecision) -> UInt64? {
        guard line.money.amount > 0, line.text?.isSubstitute == false, let text = line.facts.regularPayment else {
            return nil
        }
        return key?.digest(of: "\(line.money.amount) \(line.money.currency.code) \(text)".utf8)
    }

    /// Makes a decided line the memory of its payer, or ends that memory, if staff have asked for either.
    func apply(_ change: LineAnswer.MemoryChange?, to line: inout LineDecision, _ now: Timestamp) {
        guard let change, let digest = digest(of: line) else { return }
        line.standingOrder = digest
        line.isRemembered = change == .remember
        line.answeredAt = now.rawValue
        line.formerAnswer = nil
    }

    /// Returns the remembered decision for each line that has one.
    func answers(
        for lines: [LineDecision],
        of organization: OrganizationID,
        _ snapshot: Snapshot
    ) async throws -> [LineID: LineAnswer.Rest] {
        // Ignore the payees that earlier releases remembered. Such a memory would hide that a line may be a refund.
        let candidates = lines.map { line -> [UInt64] in
            line.money.amount < 0 ? [] : [digest(of: line), line.standingOrder].compactMap(\.self)
        }
        let digests = Set(candidates.joined()).sorted()
        let lists = digests.map { DecisionKeys.memory(of: $0, organization) }
        let found = try await snapshot.latestDecisions(1, under: lists, of: organization)
        let latest = Dictionary(uniqueKeysWithValues: zip(digests, found)).compactMapValues(\.first)
        let remembered = try await decisions(rememberedWith: Array(found.joined()), of: organization, snapshot)
        var answers: [LineID: LineAnswer.Rest] = [:]
        for (line, digests) in zip(lines, candidates) {
            guard let memory = digests.compactMap({ latest[$0] }).first, memory.money == line.money else { continue }
            answers[line.id] = remembered[memory.id]
        }
        return answers
    }

    /// Returns the remembered decisions. It follows merges of donors, and omits a gift whose donor is erased or whose
    /// cause is cancelled.
    private func decisions(
        rememberedWith lines: [LineDecision],
        of organization: OrganizationID,
        _ snapshot: Snapshot
    ) async throws -> [LineID: LineAnswer.Rest] {
        let answers = try await snapshot.rememberedAnswers(of: lines, organization)
        let reader = DonorReader(of: organization, in: snapshot)
        try await reader.load(answers.values.compactMap(\.donor).sorted())
        let causes = try await snapshot.events(Set(answers.values.compactMap(\.cause)).sorted())
        let cancelled = causes.compactMap(\.self).filter { $0.status == .cancelled }.map(\.id)
        return answers.compactMapValues { answer -> LineAnswer.Rest? in
            guard let cause = answer.cause else { return .ignored }
            let donor = answer.donor.flatMap(reader.donor)
            guard !cancelled.contains(cause), answer.donor == nil || donor?.name != nil else { return nil }
            return .gift(donor.map { DonorChoice(id: $0.id, name: $0.name) }, cause)
        }
    }
}
