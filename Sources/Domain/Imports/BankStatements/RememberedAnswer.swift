import DomainCore
import DomainDonors
import KVStore

/// What the ``PayerMemory`` preselects: a gift, or leaving the line out.
struct RememberedAnswer: Record, Hashable {
    /// Nil if the line is left out.
    let cause: EventID?
    /// Nil for a gift without a donor, and if the line is left out.
    let donor: DonorID?
    var unknownFields = UnknownFields()

    fileprivate init(_ gift: OfflineGift?) {
        cause = gift?.event
        donor = gift?.contact
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        cause = try reader.id(ifPresent: 1)
        donor = try reader.id(ifPresent: 2)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, cause)
        writer.id(2, donor)
    }
}

extension Snapshot {
    /// Returns what staff have asked to remember with each line. While the line keeps that decision, the donor and the
    /// cause are read from its gift, so they follow the gift's corrections. If the line has been decided again, the
    /// remembered answer is its `formerAnswer`.
    func rememberedAnswers(
        of lines: [LineDecision],
        _ organization: OrganizationID
    ) async throws -> [LineID: RememberedAnswer] {
        let remembered = lines.filter(\.isRemembered)
        let gifts = try await offlineGifts(withIDs: remembered.compactMap(\.gift), of: organization).compactMap(\.self)
        var answers: [LineID: RememberedAnswer] = [:]
        for line in remembered {
            let gift = gifts.first { $0.id == line.gift }
            let present = gift != nil || line.kind == .ignored ? RememberedAnswer(gift) : nil
            answers[line.id] = line.formerAnswer ?? present
        }
        return answers
    }
}
