// `APIStore` does not import the site's `RouteGroup`, so its groups get their conformances here.

extension APIKeysCapability: RouteProvider {
    package static let routeGroups: [any RouteGroup.Type] = [APIKeyRoutes.self]
}

extension APIKeyRoutes: RouteGroup {}
extension BackfillRoutes: RouteGroup {}
extension BackupRoutes: RouteGroup {}
extension ClockRoutes: RouteGroup {}
extension ComparisonRoutes: RouteGroup {}
extension ConfigRoutes: RouteGroup {}
extension JobRoutes: RouteGroup {}
extension KeyValueOperations: RouteGroup {}
extension NamespaceRoutes: RouteGroup {}
extension OperatorOperations: RouteGroup {}
extension RecoveryRoutes: RouteGroup {}
