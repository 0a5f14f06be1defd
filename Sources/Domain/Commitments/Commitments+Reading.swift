import DomainAccounts
package import DomainCore
import DomainEvents
package import DomainTickets
package import KVStore

/// One commitment, with the record of all commitments of its promiser.
package struct ListedCommitment: Sendable {
    package fileprivate(set) var commitment: Commitment
    package let own: PartyCommitments
    /// The promiser's name, set only in lists. Recorded responses have no name, so an erasure need not find them.
    package fileprivate(set) var name: String?
    /// Set only in lists for organizers.
    package fileprivate(set) var balance: CommitmentBalance?

    package var money: Money { Money(commitment.amount, own.currency) }

    init(_ commitment: Commitment, of own: PartyCommitments) {
        self.commitment = commitment
        self.own = own
    }
}

/// A person's commitments with their balances, from one snapshot.
package struct CommitmentStatement: Sendable {
    package let own: PartyCommitments
    package let person: NamedPromiser
    /// The commitments with their balances, oldest first and without the undone ones.
    package let lines: [(commitment: Commitment, balance: CommitmentBalance)]
    package let gifts: [AppliedGift]

    /// Whether ``Commitments/sendLinks(of:by:)`` would email this person.
    package var awaitsLink: Bool { person.promiser.user != nil && own.awaitsLink }

    package func sum(_ part: (CommitmentBalance) -> Int64) -> Money {
        Money(lines.reduce(0) { $0 + part($1.balance) }, own.currency)
    }
}

extension Commitments {
    /// How long after an entry clerks can see and undo it.
    package static let clerksView = Duration.days(1)

    /// Returns a page of an event's commitments, latest first and without the undone ones.
    ///
    /// Clerks get the recent ones, each as it was entered.
    package func list(of id: EventID, for user: UserID, _ page: PageRequest) async throws -> Page<ListedCommitment> {
        let snapshot = try await services.database.snapshot()
        let event = try await event(id, for: user, as: .clerk, in: snapshot)
        let found = try await snapshot.commitments(of: id, page, isPublic: false)
        guard try await organizers.mayOrganize(user, event, in: snapshot) else {
            var recent = found.items.filter { snapshot.timestamp.instant < $0.commitment.endOfClerksView }
            for index in recent.indices { recent[index].commitment = recent[index].commitment.withoutPayment }
            let next = recent.count == found.items.count ? found.next : nil
            return Page(items: recent, places: Array(found.places.prefix(recent.count)), next: next)
        }
        var nets = try await snapshot.nets(of: found.items.map(\.own), at: event)[...]
        return found.map { item in
            var listed = item
            let balances = item.own.balances(nets: nets.removeFirst()).commitments
            listed.balance = item.own.commitments.firstIndex(of: item.commitment).map { balances[$0] }
            return listed
        }
    }

    /// Returns the name of the person who holds a paddle. For clerks.
    ///
    /// - Throws: ``DomainError`` `invalid` if there is none.
    package func name(ofPaddle number: Int64, at id: EventID, for user: UserID) async throws -> String? {
        let snapshot = try await services.database.snapshot()
        _ = try await event(id, for: user, as: .clerk, in: snapshot)
        let (promiser, _) = try await snapshot.promiser(raising: number, at: id, newID: PromiserID(id.rawValue))
        return try await snapshot.named(promiser).name
    }

    /// Returns all who have promised something, in the order of their paddles. For organizers.
    package func statements(of id: EventID, for user: UserID) async throws -> [CommitmentStatement] {
        let snapshot = try await services.database.snapshot()
        _ = try await event(id, for: user, as: .organizer, in: snapshot)
        return try await snapshot.commitmentStatements(of: id)
    }

    /// Like ``statements(of:for:)``, and records the export.
    package func export(of id: EventID, for user: UserID) async throws -> [CommitmentStatement] {
        let snapshot = try await services.database.snapshot()
        let found = try await event(id, for: user, as: .organizer, in: snapshot)
        try await services.recordSensitive(.commitmentsExported, by: user, for: found.organizationID, event: id)
        return try await snapshot.commitmentStatements(of: id)
    }

    /// Returns one person's statement. For organizers.
    package func statement(of id: PromiserID, at event: EventID, for user: UserID) async throws -> CommitmentStatement {
        let snapshot = try await services.database.snapshot()
        let found = try await self.event(event, for: user, as: .organizer, in: snapshot)
        guard let own = try await snapshot.commitments(of: id, at: event) else { throw DomainError.notFound }
        return try await snapshot.statements([own], at: found)[0]
    }
}

extension Commitment {
    var endOfClerksView: Instant { enteredAt.advanced(by: Commitments.clerksView) }
}

/// What anybody may see of an event's paddle raise.
package struct PaddleRaise: Sendable {
    private static let entriesRead = 20

    /// The sum that is due, in minor units.
    package let promised: Int64
    /// The latest open commitments. They have a name only if their promiser has agreed.
    package let latest: [ListedCommitment]

    package init(of event: EventID, in snapshot: Snapshot) async throws {
        promised = try await snapshot.count(at: CommitmentKeys.promised(at: event))
        guard promised > 0 else {
            latest = []
            return
        }
        let page = try await snapshot.commitments(of: event, PageRequest(limit: Self.entriesRead), isPublic: true)
        latest = page.items.filter { $0.commitment.status == .open }
    }
}

extension Snapshot {
    /// Like ``Commitments/statements(of:for:)``, but checks no permission.
    package func commitmentStatements(of id: EventID) async throws -> [CommitmentStatement] {
        let all = try await allRecords(PartyCommitments.self, under: CommitmentKeys.parties(of: id)).map(\.record)
        return try await statements(all, at: requiredEvent(id)).filter { !$0.lines.isEmpty }
            .sorted { ($0.person.paddle ?? 0, $0.own.id) < ($1.person.paddle ?? 0, $1.own.id) }
    }

    func statements(_ all: [PartyCommitments], at event: Event) async throws -> [CommitmentStatement] {
        let people = try await people(behind: all, at: event.id)
        let nets = try await nets(of: all, at: event)
        return all.indices.map { CommitmentStatement(all[$0], of: people[$0], nets: nets[$0]) }
    }

    func people(behind all: [PartyCommitments], at event: EventID) async throws -> [NamedPromiser] {
        try await promisers(all.map { (id: $0.id, party: $0.party, buyer: $0.buyer) }, at: event)
    }

    /// Reads a page of the latest commitments. If `isPublic` is set, only people who have consented are named.
    fileprivate func commitments(
        of event: EventID,
        _ request: PageRequest,
        isPublic: Bool
    ) async throws -> Page<ListedCommitment> {
        let entries = try await records(CommitmentReference.self, under: CommitmentKeys.latest(of: event), request)
        let keys = Set(entries.items.map(\.record.party)).sorted().map { CommitmentKeys.party($0, of: event) }
        let all: [PartyCommitments] = try await records(at: keys).map(\.record)
        let blocked = try await blocked(among: isPublic ? all.compactMap(\.namedWithConsentOf) : [])
        let shown = all.filter { !isPublic || $0.namedWithConsentOf.map(blocked.contains) == false }
        let named = try await people(behind: shown, at: event)
        return try entries.map { entry in
            guard let own = all.first(where: { $0.id == entry.record.party }),
                let found = own.commitments.first(where: { $0.id.rawValue == entry.record.id })
            else { throw RecordError("commitment \(entry.record.id) is listed and missing") }
            var listed = ListedCommitment(found, of: own)
            if let person = named.first(where: { $0.promiser.id == own.id }) {
                listed.name = !isPublic ? person.name : own.showsName(of: person.promiser) ? person.ownName : nil
            }
            return listed
        }
    }
}

extension CommitmentStatement {
    init(_ own: PartyCommitments, of person: NamedPromiser, nets: [Int64]) {
        let balances = own.balances(nets: nets)
        self.own = own
        self.person = person
        gifts = balances.gifts
        lines = zip(own.commitments, balances.commitments).filter { $0.0.status != .undone }.map { ($0, $1) }
    }
}
