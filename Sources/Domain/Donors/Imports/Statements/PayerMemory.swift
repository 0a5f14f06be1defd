internal import DomainCore
internal import DomainEvents
internal import KVStore

/// The decisions that staff have asked to remember, each for one payer, purpose and amount.
///
/// A memory is the latest line under a digest for which staff have ticked a box. Other decisions never change it. Below
/// ``FeatureLevel/bankProof`` the digest has no amount, so such a memory applies only to the amount of its own line.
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
    func apply(
        _ change: LineAnswer.MemoryChange?,
        to line: inout LineDecision,
        at level: FeatureLevel,
        _ now: Timestamp
    ) {
        guard let change, let digest = digest(of: line) else { return }
        if level >= .bankProof { line.standingOrder = digest }
        line.isRemembered = change == .remember
        line.answeredAt = now.rawValue
    }

    /// The donor and the cause are read from the remembered line's gift, so they follow its corrections, merges and
    /// erasures.
    func answers(
        for lines: [LineDecision],
        of organization: OrganizationID,
        _ snapshot: Snapshot
    ) async throws -> [LineID: LineAnswer.Rest] {
        // Earlier releases also remembered payees. Such a memory would hide that a line may be a refund.
        let candidates = lines.map { line -> [UInt64] in
            line.money.amount < 0 ? [] : [digest(of: line), line.standingOrder].compactMap(\.self)
        }
        let digests = Set(candidates.joined()).sorted()
        let lists = digests.map { DecisionKeys.memory(of: $0, organization) }
        let found = try await snapshot.decisions(under: lists, limit: 1, of: organization)
        let latest = Dictionary(uniqueKeysWithValues: zip(digests, found)).compactMapValues(\.first)
        let giftIDs = found.joined().filter(\.isRemembered).compactMap(\.gift)
        let gifts = try await giftAnswers(giftIDs, of: organization, snapshot)
        var answers: [LineID: LineAnswer.Rest] = [:]
        for (line, digests) in zip(lines, candidates) {
            guard let memory = digests.compactMap({ latest[$0] }).first, memory.isRemembered, memory.money == line.money
            else { continue }
            answers[line.id] = memory.kind == .ignored ? .ignored : memory.gift.flatMap { gifts[$0] }
        }
        return answers
    }

    /// Omits a gift that is void, whose donor is erased, or whose cause is cancelled.
    private func giftAnswers(
        _ ids: [OfflineGiftID],
        of organization: OrganizationID,
        _ snapshot: Snapshot
    ) async throws -> [OfflineGiftID: LineAnswer.Rest] {
        let gifts = try await snapshot.offlineGifts(withIDs: ids, of: organization).compactMap(\.self)
        let reader = DonorReader(of: organization, in: snapshot)
        try await reader.load(gifts.compactMap(\.contact))
        var answers: [OfflineGiftID: LineAnswer.Rest] = [:]
        for (gift, cause) in zip(gifts, try await snapshot.events(gifts.map(\.event))) where cause?.status != .cancelled
        {
            let donor = gift.contact.flatMap(reader.donor)
            guard !gift.isVoid, gift.contact == nil || donor?.name != nil else { continue }
            answers[gift.id] = .gift(donor.map { DonorChoice(id: $0.id, name: $0.name) }, gift.event)
        }
        return answers
    }
}
