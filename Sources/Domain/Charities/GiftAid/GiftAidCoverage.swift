import DomainCore
import DomainDonations
import DomainDonors
import KVStore

/// Decides which declarations cover a gift. It uses the donor's current records, so neither a merge nor a separation of
/// donors has to rewrite a declaration.
struct GiftAidCoverage {
    private var byID: [GiftAidDeclarationID: GiftAidDeclaration] = [:]
    private var byRecord: [DonorID: [GiftAidDeclarationID]] = [:]

    init(of organization: OrganizationID, in snapshot: Snapshot) async throws {
        let list = Table.giftAidDeclarations.rows(ownedBy: organization)
        for try await stored in snapshot.all(GiftAidDeclaration.self, under: list) where stored.record.status != .void {
            byID[stored.record.id] = stored.record
            byRecord[stored.record.donor, default: []].append(stored.record.id)
        }
    }

    /// Reads only the declarations of one donor's records.
    init(of donor: Donor, in snapshot: Snapshot) async throws {
        for record in donor.records {
            let list = GiftAidKeys.declarations(ofRecord: record.id, of: record.organization)
            for try await stored in snapshot.all(GiftAidDeclaration.byDonor, under: list)
            where stored.record.status != .void {
                byID[stored.record.id] = stored.record
                byRecord[record.id, default: []].append(stored.record.id)
            }
        }
    }

    var isEmpty: Bool { byID.isEmpty }

    /// Returns a declaration, or nil if it is void.
    subscript(id: GiftAidDeclarationID) -> GiftAidDeclaration? { byID[id] }

    /// Returns whether a gift has a declaration of its own giver, or of a merged record with another last name.
    /// Exclusions are not considered.
    func covers(_ gift: ReceivedGift, from donor: Donor?) -> Bool {
        declarations(covering: gift, on: gift.date, from: donor).contains { $0.giver(of: gift, from: donor) != .other }
    }

    /// Returns the declarations that cover a gift, including those of other people who were merged with the giver. None
    /// covers a company's gift, a gift with something in return, or one that staff have marked as not deductible.
    ///
    /// The best comes first: the declaration that was made with the gift, then those of the giver's own record, and
    /// among equals the latest.
    func declarations(covering gift: ReceivedGift, on day: CalendarDate, from donor: Donor?) -> [GiftAidDeclaration] {
        if gift.isFromCompany(donor) || !gift.isOutrightGift { return [] }
        // An unverified declaration covers only its own user's gifts, because anyone can type another person's email
        // address.
        let all = candidates(for: gift, from: donor).compactMap { byID[$0] }.filter {
            $0.isVerified || $0.user == gift.payer
        }
        let cancellations = all.flatMap(\.history).filter { $0.from.map { $0 <= day } ?? false }
        func rank(_ found: GiftAidDeclaration) -> (Int, CalendarDate, GiftAidDeclarationID) {
            let isOwn = gift.payer.map { $0 == found.user } ?? (gift.offline?.contact == found.donor)
            return (found.id == gift.declarationID ? 2 : isOwn ? 1 : 0, found.madeOn, found.id)
        }
        return all.filter { found in
            let isInPeriod = found.from.map { $0 <= day && day <= found.to ?? day } ?? false
            // A merge must not bring back a declaration that is older than the donor's cancellation.
            return (isInPeriod || found.id == gift.declarationID) && !found.isRevoked(on: day)
                && !cancellations.contains { found.recordedAt < $0.at || found.madeOn < $0.from ?? day }
        }
        .sorted { rank($0) > rank($1) }
    }

    private func candidates(for gift: ReceivedGift, from donor: Donor?) -> [GiftAidDeclarationID] {
        // After an erasure, use only the gift's own declaration. The erasure removed the names that distinguish the
        // guests of one mailbox.
        if donor?.name == nil, gift.payer?.isGuest == true { return [gift.declarationID].compactMap(\.self) }
        let records = donor?.records.map(\.id) ?? [gift.offline?.contact].compactMap(\.self)
        return records.flatMap { byRecord[$0] ?? [] }
    }
}

extension Snapshot {
    /// Returns the ids of a donor's gifts that a declaration covers and that staff have not excluded.
    func giftAided(among gifts: [ReceivedGift], from donor: Donor, to id: OrganizationID) async throws -> Set<UInt64> {
        let pounds = gifts.filter { $0.money.currency == GiftAidChoice.currency }
        if pounds.isEmpty { return [] }
        let coverage = try await GiftAidCoverage(of: donor, in: self)
        let covered = pounds.filter { coverage.covers($0, from: donor) }.map(\.id)
        let exclusions = try await entries(at: covered.map { GiftAidKeys.exclusion($0, of: id) })
        return Set(zip(covered, exclusions).filter { $1 == nil }.map(\.0))
    }
}

extension GiftAidDeclaration {
    /// The giver's relation to the person who made the declaration. The two can differ only if donors were merged.
    enum Giver: Equatable {
        case declarant
        /// The giver's record has another last name. Only staff know whether it is an earlier name or a partner's.
        case named(String)
        /// The giver is a couple or a relative.
        case other
    }

    func giver(of gift: ReceivedGift, from merged: Donor?) -> Giver {
        guard let records = merged?.records, records.count > 1, id != gift.declarationID else { return .declarant }
        let givers = records.filter { $0.id == gift.offline?.contact || gift.payer != nil && $0.user == gift.payer }
        // No record of this donor made the gift, so staff have moved it here.
        if givers.isEmpty { return .declarant }
        let names =
            [PersonName(first: details.firstName, last: details.lastName)]
            + records.filter { $0.id == donor }.map { PersonName($0.details.name) }
        // The guests of one mailbox share a user, and differ only by name.
        if givers.count > 1, let guest = gift.guestName {
            return names.contains(where: PersonName(guest).mayBe) ? .declarant : .other
        }
        let giver = PersonName(givers[0].details.name)
        if givers[0].id == donor || names.contains(where: giver.mayBe) { return .declarant }
        let family = Set(giver.last.searchWords)
        let isUnrelated = giver.kind == .person && names.allSatisfy { family.isDisjoint(with: $0.last.searchWords) }
        return isUnrelated ? .named(givers[0].details.name) : .other
    }
}

extension ReceivedGift {
    /// The id that a declaration has if it was made with this gift.
    fileprivate var declarationID: GiftAidDeclarationID? {
        (recurringGift?.rawValue ?? donation?.rawValue).map { GiftAidDeclarationID($0) }
    }

    /// Returns whether a company gave the gift. That remains true after the company's record is merged into a person's.
    func isFromCompany(_ donor: Donor?) -> Bool {
        guard let donor else { return false }
        return donor.records.contains { record in
            record.details.isCompany
                && (record.id == donor.id || record.id == offline?.contact || payer != nil && record.user == payer)
        }
    }
}
