import DomainCore
import KVStore

extension DonorEraser {
    /// Replaces the records' full names and email addresses in the notes and references of other offline gifts.
    ///
    /// A name of one word may be an ordinary word, and the gifts of a namesake are about the namesake. Both are left.
    func eraseNames(of records: [DonorRecord]) async throws {
        guard let organization = records.first?.organization else { return }
        let phrases = records.flatMap { [$0.details.name, $0.details.email ?? ""] }.filter { $0.searchWords.count > 1 }
        for phrase in Set(phrases).sorted() {
            let reader = try await GiftReader(of: organization, in: context.database.snapshot(), details: .donor)
            var filter = ReceivedGiftFilter()
            filter.source = .offline
            filter.search = phrase
            var ids: [OfflineGiftID] = []
            for try await gift in reader.all(filter) {
                let texts = [gift.message, gift.reference].compactMap(\.self)
                let isTheirs = gift.donor?.searchTexts.contains { $0?.foldedWords == phrase.foldedWords } ?? false
                if !isTheirs, texts.contains(where: { $0.erasing(phrase) != $0 }) { ids.append(OfflineGiftID(gift.id)) }
            }
            try await change(ids, of: organization) { gift in
                gift.note = gift.note?.erasing(phrase)
                gift.reference = gift.reference?.erasing(phrase)
            }
        }
    }
}

extension String {
    /// Replaces a phrase wherever it is not part of a longer word. Capital letters do not matter.
    fileprivate func erasing(_ phrase: String) -> String {
        replacing(Regex<Substring>(verbatim: phrase).ignoresCase()) { match -> Substring in
            let neighbours = [self[..<match.range.lowerBound].last, self[match.range.upperBound...].first]
            return neighbours.contains { $0?.isLetter == true } ? match.output : "[erased]"
        }
    }
}
