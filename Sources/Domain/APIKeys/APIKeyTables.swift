package import DomainCore

extension Table {
    static let apiKeys = Table.extended(260)
    static let apiKeyLists = Table.extended(261)
}

/// All keys are in one bucket, so that one scan lists them for an admin.
extension APIKey: TableRecord {
    enum List: UInt8 {
        case namespace, organization, creator, cluster

        var all: DomainKey { DomainKey(.apiKeyLists, in: Bucket(0)).appending(byte: rawValue) }

        func of(_ id: UInt64) -> DomainKey { all.appending(id) }
    }

    static let all = DomainKey(.apiKeys, in: Bucket(0))

    package static let table = RecordTable<APIKey>(
        TableDeclaration(
            .apiKeys,
            "api-keys",
            key: "API key",
            value: .record(APIKey.self),
            personalData: .erased("the user's keys for organizations are deleted; other keys keep only an admin's id")
        ),
        indexes: [lists]
    ) { key($0.id) }

    static let lists = TableIndex<APIKey>(
        .apiKeyLists,
        "api-key-lists",
        key: "0 and namespace, 1 and organization, 2 and creator, or 3 and 0 for the cluster │ API key",
        entries: { key in
            [key.owner.list, List.creator.of(key.creator.rawValue)].map { IndexEntry($0.appending(key.id)) }
        },
        record: { entry in
            var reader = entry.key
            _ = (try reader.byte(), try reader.number())
            return key(APIKeyID(try reader.number()))
        }
    )

    static func key(_ id: APIKeyID) -> DomainKey { all.appending(id) }
}

extension APIKey.Owner {
    var list: DomainKey {
        switch self {
        case .namespace(let id, _): APIKey.List.namespace.of(id)
        case .organization(let id): APIKey.List.organization.of(id.rawValue)
        case .cluster: APIKey.List.cluster.of(0)
        }
    }
}
