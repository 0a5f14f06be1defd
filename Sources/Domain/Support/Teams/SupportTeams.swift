package import DomainAccounts
package import DomainCore
package import KVStore

/// Agents who are notified of the unassigned cases of some categories. A team does not limit who may handle a case.
package struct SupportTeam: Record, Hashable {
    package let name: String
    package let members: [UserID]
    package let categories: [String]
    package var unknownFields = UnknownFields()

    /// The team of all agents, which gets every other category. It has no record.
    package static let general = "general"
    package static let nameCharacters = 1...50
    package static let maxMembers = 200
    package static let maxCategories = 50
    package static let maxTeams = 100

    package init(name: String, members: [UserID], categories: [String]) {
        self.name = name
        self.members = members
        self.categories = categories
    }

    func handles(_ category: String) -> Bool {
        let folded = category.searchable
        return categories.contains { $0.searchable == folded }
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        name = try reader.text(1)
        members = try reader.numbers(2).map { UserID($0) }
        categories = try reader.texts(3)
    }

    package func write(to writer: inout RecordWriter) {
        writer.text(1, name)
        writer.numbers(2, members.map(\.rawValue))
        writer.texts(3, categories)
    }
}

/// Manages teams. Names and categories are compared without case and accents.
package struct SupportTeams: Sendable {
    let services: Services

    /// Lists the teams by name, without `general`. Requires an agent.
    package func list(_ page: PageRequest, _ actor: Actor) async throws -> Page<Stored<SupportTeam>> {
        try actor.require(.agent)
        return try await services.database.snapshot().records(under: SupportKeys.teams, page)
    }

    /// Returns all teams by name, without `general`. Requires an agent.
    package func all(_ actor: Actor) async throws -> [SupportTeam] {
        try await ListCursor { try await list($0, actor) }.collect().map(\.record)
    }

    /// Returns the categories that have a team, for any user to choose from.
    package func categories() async throws -> [String] {
        let teams: [Stored<SupportTeam>] = try await services.database.snapshot().allRecords(under: SupportKeys.teams)
        return teams.flatMap(\.record.categories).sorted { $0.searchable < $1.searchable }
    }

    /// Creates or replaces a team, without repeated members and categories. Requires an admin.
    ///
    /// - Throws: ``DomainError`` (`forbidden`, `invalid`), or a store error.
    package func put(_ team: SupportTeam, _ actor: Actor) async throws -> SupportTeam {
        try actor.require(.admin)
        try team.checkForm()
        var members = Set<UserID>()
        var categories = Set<String>()
        let distinct = SupportTeam(
            name: team.name,
            members: team.members.filter { members.insert($0).inserted },
            categories: team.categories.filter { categories.insert($0.searchable).inserted }
        )
        _ = try await services.database.transact { txn in
            try await check(team, txn)
            txn.put(distinct, at: SupportKeys.team(team.name))
        }
        return distinct
    }

    private func check(_ team: SupportTeam, _ txn: Transaction) async throws {
        var errors = ValidationErrorCollector()
        let all: [Stored<SupportTeam>] = try await txn.allRecords(under: SupportKeys.teams)
        let others = all.map(\.record).filter { $0.name.searchable != team.name.searchable }
        if others.count >= SupportTeam.maxTeams {
            errors.add("/name", "too-many", "must be an existing team: there are at most \(SupportTeam.maxTeams)")
        }
        for (index, category) in team.categories.enumerated() {
            guard let other = others.first(where: { $0.handles(category) }) else { continue }
            errors.add("/categories/\(index)", "taken", "must not be a category of the team \(other.name)")
        }
        for (index, member) in team.members.enumerated() where try await !txn.isAgent(member, for: .standingGrant) {
            errors.add("/members/\(index)", "not-an-agent", "must be a user with the role agent or admin")
        }
        try errors.finish()
    }

    /// Deletes a team. Its cases keep its name, and notifications that would go to the team go to all agents. Requires
    /// an admin.
    ///
    /// - Throws: ``DomainError`` (`forbidden`, `not-found`), or a store error.
    package func delete(_ name: String, _ actor: Actor) async throws {
        try actor.require(.admin)
        guard SupportTeam.nameCharacters.contains(name.count), name.utf8.count <= 200 else {
            throw DomainError.notFound
        }
        _ = try await services.database.transact { txn in
            guard try await txn.get(SupportKeys.team(name).bytes) != nil else { throw DomainError.notFound }
            txn.delete(SupportKeys.team(name))
        }
    }

    /// Returns all agents and admins, by name. Requires an agent.
    package func agents(_ actor: Actor) async throws -> [User] {
        try actor.require(.agent)
        let snapshot = try await services.database.snapshot()
        let ids = try await ListCursor { try await snapshot.agents($0) }.collect()
        return try await snapshot.existingUsers(ids).filter(\.roles.handlesCases).sorted {
            ($0.profile.name.searchable, $0.id) < ($1.profile.name.searchable, $1.id)
        }
    }
}

extension SupportTeam {
    fileprivate func checkForm() throws(DomainError) {
        var errors = ValidationErrorCollector()
        errors.check("/name", name, characters: Self.nameCharacters)
        if name.searchable == Self.general { errors.add("/name", "reserved", "must not be general, the team of all") }
        if name.contains("/") || name.allSatisfy({ $0 == "." }) {
            errors.add("/name", "invalid", "must not contain a slash or consist of dots")
        }
        if members.count > Self.maxMembers { errors.add("/members", "too-many", "must be at most \(Self.maxMembers)") }
        if categories.count > Self.maxCategories {
            errors.add("/categories", "too-many", "must be at most \(Self.maxCategories)")
        }
        for (index, category) in categories.prefix(Self.maxCategories).enumerated() {
            errors.check("/categories/\(index)", category, characters: 1...SupportLimits.categoryCharacters)
        }
        try errors.finish()
    }
}

extension RecordView {
    /// Returns the name of the team that gets a category.
    func supportTeam(for category: String?) async throws -> String {
        guard let category else { return SupportTeam.general }
        let teams: [Stored<SupportTeam>] = try await allRecords(under: SupportKeys.teams)
        return teams.first { $0.record.handles(category) }?.record.name ?? SupportTeam.general
    }

    /// Returns a team's name as it is stored, or nil if there is no such team.
    func supportTeam(named name: String) async throws -> String? {
        if name.searchable == SupportTeam.general { return SupportTeam.general }
        return try await record(SupportTeam.self, at: SupportKeys.team(name))?.record.name
    }

    func isAgent(_ user: UserID, for use: SiteRoleUse) async throws -> Bool {
        try await effectiveSiteRoles(of: user, for: use).handlesCases
    }
}

extension Snapshot {
    /// Returns the users that exist among `ids`, in order.
    package func existingUsers(_ ids: [UserID]) async throws -> [User] {
        try await users(ids).compactMap(\.self)
    }
}
