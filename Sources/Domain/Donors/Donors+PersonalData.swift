import DomainAccounts
package import DomainCore
import DomainEvents
import DomainNotifications
import KVStore

/// Contacts and messages belong to an organization. A user's own contacts and messages are those of their personal
/// organization.
extension DonorsCapability: PersonalDataProvider {
    package static let personalData: [PersonalDataPart] = [
        .export("contacts") { context in
            let page = try await context.snapshot.contacts(of: .personal(context.user), context.page)
            return (page.items.map { .object($0.exportedDetails) }, page.next)
        },
        .export("donorRecords") { context in
            try await context.registry[DonorData.self].exportRecords(context)
        },
        .export("organizerMessages", under: { DonorKeys.messages(of: .personal($0)) }, row(ofMessage:)),
        .export("offlineGifts", under: offlineGifts(of:)) { (gift: OfflineGift) in
            [
                "id": .init(gift.id), "eventId": .init(gift.event), "money": .init(gift.money),
                "date": .text(gift.date.description), "contactId": .init(gift.contact),
                "reference": .init(gift.reference), "note": .init(gift.note), "voidedAt": .init(gift.voidedAt),
                "benefit": .init(gift.terms.benefit), "valueReceived": .integer(gift.terms.valueReceived),
                "noTaxReceipt": .init(!gift.terms.isDeductible),
            ]
        },
        .each("offline-gift-texts", under: offlineGifts(of:)) { (stored: Stored<OfflineGift>, context) in
            var gift = stored.record
            gift.reference = nil
            gift.note = nil
            if gift.terms.benefit != nil { gift.terms.benefit = TaxTerms.unnamedBenefit }
            if gift != stored.record { context.replace(stored, with: gift) }
        },
        IndexedDonation.erasure,
        // The records that stand for the user as a donor, in any organization.
        .step("own-donor-records") { context in
            let page = try await context.snapshot.donorRecords(of: context.user, recordPage(context))
            for record in page.items { try await context.registry[DonorData.self].erase(record, during: context) }
            return page.next
        },
        // The records of other people who have given to the user's personal organization.
        .step("donor-records") { context in
            let list = DonorKeys.rows(.donorRecords, of: .personal(context.user))
            let page: Page<Stored<DonorRecord>> = try await context.snapshot.records(under: list, recordPage(context))
            return try await delete(page.map(\.record), context)
        },
        DonorContact.erasure,
        .delete(under: { DonorKeys.rows(.contactIndexes, of: .personal($0)) }),
        .delete(under: { DonorKeys.contacts(of: .personal($0)) }),
        .delete(under: { DonorKeys.rows(.organizerMessages, of: .personal($0)) }),
        .delete(under: Table.donorUsage.rows(of:)),
    ]

    @Sendable private static func offlineGifts(of user: UserID) -> DomainKey {
        DonorKeys.rows(.offlineGifts, of: .personal(user))
    }

    @Sendable private static func row(ofMessage message: OrganizerMessage) -> ExportValue {
        [
            "id": .init(message.id), "audience": .text(message.draft.audience.name),
            "subject": .text(message.draft.subject), "text": .text(message.draft.text),
            "createdAt": .init(message.createdAt),
        ]
    }

    private static func recordPage(_ context: ErasureContext) -> PageRequest {
        PageRequest(limit: 10, after: context.cursor)
    }

    /// Deletes each record in its own commit, because a deletion may change the other records of the same donor.
    private static func delete(_ page: Page<DonorRecord>, _ context: ErasureContext) async throws -> [UInt8]? {
        try await context.registry[DonorDirectory.self].context.change(page.items) { book, id in book.delete(id) }
        return page.next
    }
}
