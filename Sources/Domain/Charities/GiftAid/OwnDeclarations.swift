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

    /// Returns a page of the declarations, newest first. A guest does not get those to a charity that has corrected
    /// their address.
    package func page(_ request: PageRequest) async throws -> Page<GiftAidDeclaration> {
        let snapshot = try await database.snapshot()
        let lists = try await ([user] + snapshot.guestUsers(of: user)).map(Table.userDeclarations.rows(of:))
        let closed = try await snapshot.organizationsCorrecting(guest: user)
        return try await snapshot.page(GiftAidDeclaration.byUser, under: lists, request).map(\.record)
            .keeping { !closed.contains($0.organization) }
    }

    /// Cancels a declaration from today, with its donor's other declarations to that charity. If an account's
    /// declaration was made without a confirmed email address, only that account's others are cancelled. Idempotent.
    package func cancel(_ id: GiftAidDeclarationID) async throws -> GiftAidDeclaration {
        try await database.transact { txn in
            let snapshot = try await database.snapshot()
            let keys = try await ([user] + snapshot.guestUsers(of: user)).map {
                GiftAidKeys.declaration(id, ofUser: $0)
            }
            let found: [GiftAidReference?] = try await snapshot.optionalRecords(at: keys)
            guard let charity = found.compactMap(\.self).first?.organization,
                try await !snapshot.organizationsCorrecting(guest: user).contains(charity)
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
        return (page.items.map(\.record.exported), page.next)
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
