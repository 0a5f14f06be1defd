import DomainAccounts
package import DomainCore
import KVStore

/// Decides which records are the same donor without asking staff. Records match if they have the same name and email
/// address. Without an email address, nothing is merged, but an offline gift goes to a contact with the same name and
/// no email address, if their postal addresses do not differ.
///
/// A donor's emails go to the root of the merged records, so somebody else's record is never merged automatically into
/// an account whose address is unconfirmed.
extension DonorBook {
    /// The maximum number of records that are read for one identity.
    private static let maxCandidates = 16

    func loadCandidates(for all: [ContactDetails]) async throws {
        let ids = try await reader.snapshot.donorIDs(under: candidateLists(for: all), limit: Self.maxCandidates)
        try await reader.load(ids)
        for id in Set(ids).sorted() { addCandidate(id) }
    }

    private func candidateLists(for all: [ContactDetails]) -> [DomainKey] {
        var seen: Set<DomainKey> = []
        let lists = all.flatMap { details -> [DomainKey] in
            guard let lists = DonorKeys.matches(details, in: .name, of: organization) else { return [] }
            return details.email == nil && details.address != nil ? [lists.identity, lists.address] : [lists.identity]
        }
        return lists.filter { seen.insert($0).inserted }
    }

    /// Caches the lists that ``enroll(_:)`` reads, for several books of one snapshot in one round trip.
    static func prefetchCandidates(for all: [(book: DonorBook, ids: [DonorID])]) async throws {
        guard all.count > 1 else { return }
        let lists = all.flatMap { book, ids in
            book.candidateLists(for: book.enrolled(ids).filter { book.reader.stored[$0.id] == nil }.map(\.details))
        }
        _ = try await all[0].book.reader.snapshot.donorIDs(under: lists, limit: maxCandidates)
    }

    private func addCandidate(_ id: DonorID) {
        guard let identity = self[id]?.details.identity, candidates[identity]?.contains(id) != true else { return }
        candidates[identity, default: []].append(id)
    }

    /// Returns a contact with this name and email address. Without an email address, the postal address decides, and
    /// the result is nil if several donors could be meant. Call ``loadCandidates(for:)`` first.
    func contact(matching details: ContactDetails) -> DonorID? {
        let known = (candidates[details.identity] ?? []).compactMap { self[$0] }.filter { $0.kind == .contact }
        guard details.email == nil else { return known.first?.id }
        return reader.contact(at: details, among: known)
    }

    package func createContact(_ id: DonorID, _ details: ContactDetails, statedAt time: Instant) {
        self[id] = DonorRecord(id, details, of: organization, user: nil, at: now)
        self[id]?.learn(details, at: time)
        join(id)
    }

    /// Stores the details that users' records got from their gifts. A new record joins the donor who has its name and
    /// email address.
    package func enroll(_ ids: [DonorID]) async throws {
        let all = enrolled(ids)
        let new = all.filter { !$0.isErased && reader.stored[$0.id]?.isErased != false }
        try await loadCandidates(for: new.map(\.details))
        for record in all { keep(record.id) }
        for record in new { join(record.id) }
    }

    private func enrolled(_ ids: [DonorID]) -> [DonorRecord] {
        // A guest's first record determines the ids of their other records.
        let firsts = ids.compactMap { self[$0]?.user }.map { DonorID(user: $0) }
        return Set(ids + firsts).sorted().compactMap { self[$0] }.filter { !$0.isNameless || $0.isErased }
    }

    /// Merges a record's donor with another donor who has the record's name and email address. Two accounts stay apart.
    func join(_ id: DonorID) {
        defer { addCandidate(id) }
        guard let details = self[id]?.details, details.email != nil, let own = reader.donor(id) else { return }
        // An unproven record must not lead other people's gifts to a root with another address.
        let same = (candidates[details.identity] ?? []).compactMap { self[$0] }
            .filter { $0.parent == nil || !isUnproven($0) }
        let others = same.compactMap { reader.donor($0.id) }.filter { other in
            other.mayBe(own) && other.records.count + own.records.count <= Self.maxRecordsPerDonor
                && ![own, other].allSatisfy { $0.records.contains { $0.kind == .user } }
        }
        guard let other = others.max(by: { precedence($0) < precedence($1) }) else { return }
        let (root, member) = precedence(own) > precedence(other) ? (own, other) : (other, own)
        if !isUnproven(root.records[0]) || root.recipient == member.recipient { attach(member, to: root) }
    }

    /// Returns whether a record has an account's unconfirmed email address. An account can enter any address, and
    /// change it afterwards.
    func isUnproven(_ record: DonorRecord) -> Bool {
        guard !record.isEmailCorrected, let owner = record.user.flatMap({ reader.owners[$0]?.record }) else {
            return false
        }
        return !owner.id.isGuest && !owner.isEmailConfirmed
    }

    /// Ranks donors to choose the root, which gets the donor's statements. A donor who already has merged records or a
    /// corrected email address ranks highest, unless its root is unproven.
    private func precedence(_ donor: Donor) -> Int {
        if isUnproven(donor.records[0]) { return 0 }
        if donor.records.count > 1 || donor.isEmailCorrected { return 4 }
        return switch donor.kind {
        case .user: 3
        case .contact: 2
        case .guest: 1
        }
    }
}

extension DonorReader {
    /// Chooses by postal address among contacts who have the same name and no email address.
    func contact(at details: ContactDetails, among known: [DonorRecord]) -> DonorID? {
        let address = details.addressWords
        if let same = known.first(where: { $0.details.addressWords == address }) { return same.id }
        guard Set(known.map(\.root)).count == 1, let donor = donor(known[0].id) else { return nil }
        return address == nil || donor.details.addressWords ?? address == address ? known[0].id : nil
    }
}

extension Donor {
    /// Returns false for the same donor, and for a donor whom staff have marked as somebody else.
    func mayBe(_ other: Donor) -> Bool {
        func excludes(_ a: Donor, _ b: Donor) -> Bool {
            a.records.flatMap(\.distinctFrom).contains(where: b.records.map(\.id).contains)
        }
        return id != other.id && !excludes(self, other) && !excludes(other, self)
    }
}
