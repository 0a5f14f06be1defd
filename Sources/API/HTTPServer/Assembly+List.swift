import Domain

extension Assembly {
    package static let all: [Any.Type] = Capabilities.all + features

    private static let features: [Any.Type] = [
        GivingFeature.self, TicketsFeature.self, AccountsFeature.self, BooksFeature.self, OrganizersFeature.self,
        OfficeFeature.self, DispatchFeature.self, ConsoleFeature.self,
    ]
}
