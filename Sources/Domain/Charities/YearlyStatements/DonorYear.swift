import DomainAccounts
package import DomainCore
import DomainDonations
package import DomainDonors
import DomainNotifications
import KVStore

/// The documents that one donor should hold for a tax year: a statement, and a tax receipt for each gift that can have
/// one. Each gift keeps its own receipt, and the register has one key for each gift, so no gift is certified twice.
struct DonorYear {
    let donor: Donor
    /// The number of online gifts whose receipt staff must correct first, because it names another donor or also has
    /// another donor's gifts.
    let movedGifts: Int
    private let builder: StatementBuilder
    private let statement: RegisterTarget
    private let receipts: [RegisterTarget]

    /// The number of documents in one transaction. A replacement costs five writes.
    private static let receiptsPerCommit = 40

    /// Returns nil for a donor without a name, or with nothing left of the year's gifts.
    ///
    /// - Throws: `too-many-gifts`.
    init?(of donor: Donor, year: Int, _ builder: StatementBuilder) async throws {
        let (draft, gifts) = try await builder.draft(for: donor, year: year)
        guard donor.name != nil, draft.lines.contains(where: { $0.net > 0 }) else { return nil }
        var statement = RegisterTarget(draft, of: donor, year: year)
        // A delivered statement stays valid when the donor's details change. An undelivered one is renewed, so that it
        // reaches the donor.
        statement.renewal = { issued in
            let isStale =
                issued.recipient != draft.recipient || issued.language != draft.language
                || issued.lines.map(\.isGiftAided) != draft.lines.map(\.isGiftAided)
            return isStale && issued.language != nil && issued.delivery == nil && !issued.isCorrected ? draft : nil
        }
        self.donor = donor
        self.builder = builder
        self.statement = statement
        (receipts, movedGifts) = try await Self.targets(of: gifts, from: donor, builder)
    }

    // MARK: Tax receipts

    private static func targets(
        of all: [ReceivedGift],
        from donor: Donor,
        _ builder: StatementBuilder
    ) async throws -> (targets: [RegisterTarget], movedGifts: Int) {
        let gifts = all.filter { $0.net.amount > 0 }
        let snapshot = builder.snapshot
        let id = builder.organization
        let drafter = try await ReceiptDrafter(of: id, snapshot)
        guard drafter.settings?.country?.certifiesGifts == true else { return ([], 0) }
        // Each target is paired with whether its receipt may show the donor's recorded postal address.
        var targets = try await drafter.targets(of: gifts.compactMap(\.offline)).map { ($0, true) }

        var seen: Set<DonationID> = []
        let paid = gifts.compactMap { gift -> (id: DonationID, donor: UserID)? in
            guard let id = gift.donation, let payer = gift.payer else { return nil }
            return seen.insert(id).inserted ? (id, payer) : nil
        }
        let donations = try await snapshot.donations(paid)
        let own = Set(all.map(\.id))
        let readers = try await payersWhoMaySeeTheAddress(of: donor, snapshot)
        var movedGifts = 0
        for draft in try await drafter.drafts(of: donations) {
            guard let payer = draft.payer, let paidAt = draft.paidAt else { continue }
            guard draft.lines.allSatisfy({ own.contains($0.gift) }), try await isAddressed(draft, to: donor, snapshot)
            else {
                movedGifts += draft.lines.count { own.contains($0.gift) }
                continue
            }
            // Until a guest's pass has expired, the person who typed the email address can fetch the receipt. Do not
            // add the postal address before then.
            let hasPass = payer.isGuest && snapshot.timestamp.instant < paidAt.advanced(by: GuestPass.lifetime)
            targets.append((RegisterTarget(draft), readers.contains(payer) && !hasPass))
        }
        let renewing = targets.map { plain, mayShowAddress in
            var target = plain
            let known = ReceiptRecipient(
                name: donor.name,
                address: mayShowAddress ? donor.details.address : nil,
                isCompany: donor.details.isCompany
            )
            target.issuesFirst = false
            target.renewal = { issued in
                // Earlier releases issued official receipts without a signature.
                let isComplete = issued.servesForTax && issued.obstacle != .signature
                if isComplete { return nil }
                var draft = drafter.renewed(issued, to: issued.recipient.completed(by: known))
                if draft.kind == .offlineGift, draft.recipient != issued.recipient {
                    draft.addressee = plain.draft?.addressee
                }
                return draft
            }
            return target
        }
        return (renewing, movedGifts)
    }

    /// Returns whether the receipt of an online gift names a donor. If staff have moved the gift, its receipt stays the
    /// payer's until they correct it.
    private static func isAddressed(_ draft: Receipt, to donor: Donor, _ snapshot: Snapshot) async throws -> Bool {
        if donor.records.contains(where: { $0.user == draft.payer }) { return true }
        let plan = try await RegisterUpdate([RegisterTarget(draft)], of: draft.organization, snapshot).plans[0]
        return plan.document?.addressee.map(donor.includes) ?? (plan.document?.recipient.name == donor.name)
    }

    /// Returns the payers whose receipts may show the donor's recorded postal address.
    ///
    /// A payer can fetch their receipt, and anyone can give under a known donor's name and email address. A payer
    /// therefore qualifies only if all of the donor's records are theirs, or if they read the mailbox that gets the
    /// donor's documents.
    private static func payersWhoMaySeeTheAddress(of donor: Donor, _ snapshot: Snapshot) async throws -> Set<UserID> {
        var payers: Set<UserID> = []
        for record in donor.records {
            guard let user = record.user else { continue }
            if donor.records.allSatisfy({ $0.user == user }) {
                payers.insert(user)
            } else if !record.isEmailCorrected, record.details.email?.lowercased() == donor.details.email?.lowercased(),
                try await snapshot.user(user).map({ user.isGuest || $0.isEmailConfirmed }) == true
            {
                payers.insert(user)
            }
        }
        return payers
    }

    // MARK: The register

    /// Returns what the register has, or would issue, for the statement and for each gift.
    func plan() async throws -> (statement: RegisterUpdate.Plan, receipts: [RegisterUpdate.Plan]) {
        let plans = try await RegisterUpdate([statement] + receipts, of: builder.organization, builder.snapshot).plans
        return (plans[0], Array(plans.dropFirst()))
    }

    /// Issues the missing and outdated documents, in transactions of its own. Idempotent.
    ///
    /// - Parameter manager: The user who asks for the documents, or nil for a job.
    /// - Returns: The statement, and the tax receipts that the donor should receive, oldest first.
    func issue(by issuer: Receipts, for manager: UserID?) async throws -> (statement: Receipt?, receipts: [Receipt]) {
        let targets = receipts + [statement]
        var documents: [Receipt?] = []
        for start in stride(from: 0, to: targets.count, by: Self.receiptsPerCommit) {
            let batch = Array(targets[start...].prefix(Self.receiptsPerCommit))
            documents += try await issuer.register(batch, of: builder.organization, for: manager, builder.snapshot)
        }
        let valid = documents.compactMap(\.self).filter(\.isValid)
        let certified = valid.filter { $0.printedForm != nil }
            .sorted { ($0.lines[0].date, $0.lines[0].gift) < ($1.lines[0].date, $1.lines[0].gift) }
        return (valid.first { $0.kind == .statement }, certified)
    }
}

extension Receipts {
    /// Returns a donor's statement and tax receipts for a year. It first issues any of them that can now be issued.
    ///
    /// - Throws: `not-found`, `forbidden`, `too-many-gifts`.
    package func documents(
        ofDonor id: DonorID,
        from organization: OrganizationID,
        year: Int,
        for manager: UserID
    ) async throws -> [Receipt] {
        let builder = try await StatementBuilder(of: organization, in: snapshot(of: organization, for: manager))
        guard let donor = try await builder.snapshot.donor(id, of: organization),
            let issued = try await DonorYear(of: donor, year: year, builder)?.issue(by: self, for: manager),
            let statement = issued.statement
        else { return [try await self.statement(ofDonor: id, from: organization, year: year, for: manager)] }
        return [statement] + issued.receipts
    }
}

extension Receipt {
    /// Whether the receipt certifies its gift, can be exported for a country's prescribed form, or suffices for a small
    /// gift.
    var servesForTax: Bool { isCertifiable || smallGiftForm != nil }
}

extension ReceiptRecipient {
    fileprivate func completed(by known: ReceiptRecipient) -> ReceiptRecipient {
        .init(name: name ?? known.name, address: address ?? known.address, isCompany: isCompany || known.isCompany)
    }
}

extension CountryProfile {
    /// Whether the country has a tax receipt, or an export for a prescribed form.
    fileprivate var certifiesGifts: Bool { form != nil || !requiredFields.isEmpty }
}
