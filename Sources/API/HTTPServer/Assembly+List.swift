import Domain

extension Assembly {
    /// All capabilities and web features. A program passes this list to `Assembly.install` when it starts.
    package static let all: [Any.Type] = Capabilities.all + features

    private static let features: [Any.Type] = [
        GivingFeature.self, TicketsFeature.self, AccountsFeature.self, BooksFeature.self, OrganizersFeature.self,
        OfficeFeature.self, DispatchFeature.self, ConsoleFeature.self,
    ]
}
