package import DomainCore
import DomainDonations
package import DomainDonors
import DomainEvents
import DomainNotifications
package import KVStore

extension CharitiesCapability {
    /// Returns the paragraph that confirms a declaration in the email about its gift, or nil if there is no active
    /// declaration.
    static func giftAidNote(for mail: MailContext) async throws -> String? {
        guard let donation = try await mail.receiptedDonation(), let choice = donation.options.taxDetails?.giftAid,
            donation.legs.contains(where: { $0.event == choice.event })
        else { return nil }
        if let series = donation.recurringGift {
            let charity = try await mail.snapshot.requiredEvent(choice.event).organizationID
            let key = GiftAidKeys.declaration(GiftAidDeclarationID(series.rawValue), of: charity)
            let stored = try await mail.snapshot.record(GiftAidDeclaration.self, at: key)?.record
            if stored?.status ?? .active != .active { return nil }
        }
        return mail.language.choose(
            en: "Your Gift Aid declaration covers this gift. Please tell the charity if you no longer pay enough tax.",
            de: "Ihre Gift-Aid-Erklärung gilt für diese Spende. Bitte teilen Sie der Organisation mit, wenn Sie nicht "
                + "mehr genug Steuern zahlen.",
            es: "Su declaración de Gift Aid cubre esta donación. Avise a la organización si deja de pagar suficientes "
                + "impuestos.",
            fr: "Votre déclaration Gift Aid couvre ce don. Prévenez l'organisme si vous ne payez plus assez d'impôt."
        )
    }

    /// Returns a function that finds the gifts which a declaration covers and staff have not excluded, whether or not
    /// they have been claimed. Returns nil if the organization has no declaration that is not void.
    package static func giftAidLookup(
        of organization: OrganizationID,
        in snapshot: Snapshot
    ) async throws -> GiftAidLookup? {
        let coverage = try await GiftAidCoverage(of: organization, in: snapshot)
        if coverage.isEmpty { return nil }
        let exclusions = snapshot.all(GiftAidExclusion.self, under: Table.giftAidExclusions.rows(ownedBy: organization))
        let excluded = Set(try await exclusions.collect().map(\.record.gift))
        return { all in
            let gifts = all.filter {
                !$0.isAnonymous && !$0.isVoid && $0.money.currency == GiftAidChoice.currency
                    && !excluded.contains($0.id)
            }
            let donors = try await snapshot.donors(ofReceived: gifts, in: organization)
            return Set(zip(gifts, donors).filter { coverage.covers($0, from: $1) }.map(\.0.id))
        }
    }
}
