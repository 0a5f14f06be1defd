import APIRequestHandling
package import APISiteServices
package import KVStore

extension GuestsCapability: RouteProvider {
    package static let routeGroups: [any RouteGroup.Type] = [GuestRoutes.self, GuestLiabilityRoutes.self]
}

extension GuestsCapability: GuestObjectProvider {
    package static func opens(_ pass: GuestPass, _ object: GuestObject, in snapshot: Snapshot) async throws -> Bool {
        try await snapshot.opens(pass, object)
    }
}
