import APIBooks
package import APISiteServices

extension CharitiesCapability: RouteProvider {
    package static let routeGroups: [any RouteGroup.Type] = [
        OrganizationProfileRoutes.self, TeamRoutes.self, StatementRoutes.self, ReceiptRoutes.self,
        TicketInvoiceRoutes.self, DocumentCorrectionRoutes.self,
        BookRoutes.self, DepositRoutes.self, GatewayPayoutRoutes.self, GiftAidDeclarationRoutes.self,
        GiftAidClaimRoutes.self, SiteRoutes.self,
    ]
}

extension Platform {
    package var teams: Teams { registry[Teams.self] }
    package var organizerAlerts: OrganizerAlerts { registry[OrganizerAlerts.self] }
}
