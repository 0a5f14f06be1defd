import DomainAccounts
package import DomainCore
import DomainDonations
import DomainRecurringGifts
import KVStore

/// The donor records in the export and the erasure of a user.
extension DonorData {
    /// Whom and what the erasure of a user would affect, with that of their guest users.
    package struct UserErasurePreview: Sendable {
        /// The name of each record, and the name of its organization.
        package let donors: [(name: String, organization: String)]
        package let endingGifts: [EndingGift]
        /// Whether some records stay, because a charity has corrected a guest user's address.
        package let isPartial: Bool
    }

    /// - Parameter reader: Only `user` is told of anonymous recurring gifts.
    package func previewErasure(of user: UserID, for reader: UserID) async throws -> UserErasurePreview {
        let snapshot = try await context.database.snapshot()
        let addresses = try await snapshot.confirmedAddresses(of: user)
        var donors: [(name: String, organization: String)] = []
        var ending: [EndingGift] = []
        var isPartial = false
        for payer in try await [user] + snapshot.guestUsers(of: user) {
            let isErasedByAdmin = payer == user && reader != user
            let withheld = isErasedByAdmin ? WithheldData() : try await snapshot.withheldData(of: payer, from: user)
            isPartial = isPartial || !withheld.isEmpty
            for try await record in ListCursor({ try await snapshot.donorRecords(of: payer, $0) }) {
                if try await snapshot.isCorrected(record, in: withheld.organizations) { continue }
                let book = DonorReader(of: record.organization, in: snapshot)
                let own = try await book.contacts(mergedWith: record, provedBy: addresses) + [record]
                let organization = try await snapshot.senderName(of: record.organization)
                for name in own.map(\.details.name) where !name.isEmpty {
                    if !donors.contains(where: { $0 == (name, organization) }) { donors.append((name, organization)) }
                }
            }
            for try await stored in snapshot.all(RecurringGift.self, under: RecurringGiftKeys.gifts(of: payer)) {
                var spared: Set<EventID> = []
                if withheld.contains(stored.record.id) {
                    spared = try await snapshot.withheldEvents(of: stored.record, from: user)
                }
                guard let gift = stored.record.without(spared)?.gift else { continue }
                guard stored.record.status != .ended, reader == user || !gift.isAnonymous else { continue }
                let interval = stored.record.interval
                ending.append(EndingGift(money: gift.total, interval: interval, guestName: gift.guest?.name))
            }
        }
        return UserErasurePreview(donors: donors, endingGifts: ending, isPartial: isPartial)
    }

    /// Returns one page of the section `donorRecords`.
    func exportRecords(_ export: ExportContext) async throws -> (rows: [ExportValue], next: [UInt8]?) {
        let request = PageRequest(limit: 10, after: export.page.after)
        let page = try await export.snapshot.donorRecords(of: export.user, request)
        var rows: [ExportValue] = []
        for record in page.items {
            if try await export.snapshot.isCorrected(record, in: export.withheld.organizations) { continue }
            let reader = DonorReader(of: record.organization, in: export.snapshot)
            let donor = try await reader.requiredDonor(record.id)
            let owner = reader.owners[export.user]?.record.id ?? export.user
            var ids = [record.id]
            // Several records of one export can be merged with the same contacts, which are exported once.
            let first = donor.records.first { export.followsAccount && $0.kind == .user }
            if record.id == (first ?? donor.records.first { $0.user == export.user })?.id {
                let addresses = try await export.snapshot.confirmedAddresses(of: owner)
                ids += try await reader.contacts(mergedWith: record, provedBy: addresses).map(\.id)
            }
            let records = try await DonorRecordExport(donor, reader, receipts: receipts)
            rows += try await records.rows(of: ids, beside: export.withheld)
        }
        return (rows, page.next)
    }

    /// Erases a record of a user whose erasure is running, and the contacts that are proved to be that user's.
    func erase(_ record: DonorRecord, during erasure: ErasureContext) async throws {
        if try await erasure.snapshot.isCorrected(record, in: erasure.withheld.organizations) { return }
        var addresses = erasure.confirmedAddresses
        // The erasure of an account's guest user has no addresses of its own.
        if record.kind == .guest, !record.isEmailCorrected, let email = record.details.email {
            addresses.append(FoldedAddress(email))
        }
        let reader = DonorReader(of: record.organization, in: try await context.database.snapshot())
        try await eraser.erase(reader.contacts(mergedWith: record, provedBy: addresses) + [record])
    }
}

extension DonorReader {
    /// Returns the contacts of a record's donor that the record's user may export and erase.
    ///
    /// A merge alone proves nothing, because an account can enter the name and the email address of any contact. So a
    /// contact counts if it has one of the user's confirmed addresses. It also counts if it has a similar name, and the
    /// donor's statements, which list the contact's gifts, go to such an address. If staff have corrected the address of
    /// a donor who is not an account, only the new address counts.
    fileprivate func contacts(
        mergedWith record: DonorRecord,
        provedBy addresses: [FoldedAddress]
    ) async throws -> [DonorRecord] {
        try await load([record.id])
        // The stored records still have the details of a user whose erasure has begun.
        let all = donor(record.id)?.records.compactMap { stored[$0.id] } ?? []
        func isProved(_ email: String?) -> Bool { email.map { addresses.contains(FoldedAddress($0)) } ?? false }
        if let root = all.first, root.kind != .user, root.hasCorrection, !isProved(root.details.email) { return [] }
        let getsStatements = isProved(all.compactMap(\.details.email).first)
        let name = PersonName(record.details.name)
        return all.filter { $0.kind == .contact }.filter { contact in
            isProved(contact.details.email) || getsStatements && PersonName(contact.details.name).mayBe(name)
        }
    }
}
