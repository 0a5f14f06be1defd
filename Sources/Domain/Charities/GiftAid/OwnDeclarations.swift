import DomainAccounts
package import DomainCore
import DomainDonations
import DomainDonors
import KVStore

/// Lets a user read and cancel their own Gift Aid declarations, including those made as a guest. A merge of donors
/// gives access to no further declaration.
package struct OwnDeclarations: Sendable {
    private let database: Database
    private let user: UserID

    package init(of user: UserID, _ services: Services) {
        database = services.database
        self.user = user
    }

    /// Returns a page of the declarations, newest first. It omits those of a guest user to a charity that has corrected
    /// their address.
    package func page(_ request: PageRequest) async throws -> Page<GiftAidDeclaration> {
        let snapshot = try await database.snapshot()
        let payers = try await [user] + snapshot.guestUsers(of: user)
        var closed: [UserID?: Set<OrganizationID>] = [:]
        for payer in payers { closed[payer] = try await snapshot.organizationsWithholding(giftsOf: payer, from: user) }
        let lists = payers.map(Table.userDeclarations.rows(of:))
        return try await snapshot.page(GiftAidDeclaration.byUser, under: lists, request).map(\.record)
            .keeping { closed[$0.user]?.contains($0.organization) != true }
    }

    /// Cancels a declaration from today, with its donor's other declarations to that charity. If an account's
    /// declaration was made without a confirmed email address, only that account's others are cancelled. Idempotent.
    package func cancel(_ id: GiftAidDeclarationID) async throws -> GiftAidDeclaration {
        try await database.transact { txn in
            let snapshot = try await database.snapshot()
            let payers = try await [user] + snapshot.guestUsers(of: user)
            let keys = payers.map { GiftAidKeys.declaration(id, ofUser: $0) }
            let found: [GiftAidReference?] = try await snapshot.optionalRecords(at: keys)
            guard let index = found.firstIndex(where: { $0 != nil }), let charity = found[index]?.organization,
                try await !snapshot.organizationsWithholding(giftsOf: payers[index], from: user).contains(charity)
            else { throw DomainError.notFound }
            return try await txn.cancel(txn.declaration(id, of: charity), from: nil, by: .donor, snapshot)
        }.value
    }
}

extension PersonalDataPart {
    /// The charity keeps its declarations after an erasure.
    static let giftAidDeclarations = export("giftAidDeclarations") { context in
        let list = Table.userDeclarations.rows(of: context.user)
        let page = try await context.snapshot.page(GiftAidDeclaration.byUser, under: list, context.page)
        let open = page.items.map(\.record).filter { !context.withheld.organizations.contains($0.organization) }
        return (open.map(\.exported), page.next)
    }
}

extension GiftAidDeclaration {
    var exported: ExportValue {
        let entries = history.map { entry -> ExportValue in
            [
                "kind": .text(entry.kind.name), "at": .init(entry.at), "from": .init(entry.from?.description),
                "name": .init(entry.details?.name), "address": .init(entry.details?.address),
            ]
        }
        return [
            "id": .init(id), "organizationId": .init(organization), "method": .text(method.name),
            "madeOn": .text(madeOn.description), "wording": .text(wording), "name": .text(declaredDetails.name),
            "address": .text(declaredDetails.address), "reference": .init(reference), "history": .list(entries),
        ]
    }
}
