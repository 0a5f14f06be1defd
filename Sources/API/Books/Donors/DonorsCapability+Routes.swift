package import APIRequestHandling
package import APISiteServices

extension DonorsCapability: RouteProvider {
    package static let routeGroups: [any RouteGroup.Type] = [
        DonorListRoutes.self, OfflineGiftRoutes.self, GiftImportRoutes.self, OrganizerMessageRoutes.self,
        DonorRecordRoutes.self, DonorDataRoutes.self, OfflinePaymentRoutes.self, RecurringGiftListRoutes.self,
    ]
}

extension Platform {
    package var donorLists: DonorLists { registry[DonorLists.self] }
    package var donorContacts: DonorContacts { registry[DonorContacts.self] }
    package var donorData: DonorData { registry[DonorData.self] }
    package var donorDirectory: DonorDirectory { registry[DonorDirectory.self] }
    package var offlineGifts: OfflineGifts { registry[OfflineGifts.self] }
    package var giftImports: GiftImports { registry[GiftImports.self] }
    package var organizerMessages: OrganizerMessages { registry[OrganizerMessages.self] }
}

extension ProblemKind {
    package static let dailyLimitReached = ProblemKind("daily-limit-reached", 409, "A daily limit is used up.")
}

extension OfflineGift.Method: NamedCase {}
extension ReceivedGift.Source: NamedCase {}
extension OrganizerMessage.Audience: NamedCase {}
extension ImportAnswer: NamedCase {}
extension LineDecision.Kind: NamedCase {}
extension ImportLine.Selection: NamedCase {}
extension LegacyEncoding: NamedCase {}
extension ImportDate.Order: NamedCase {}
extension ImportLayout.DecimalMark: NamedCase {}
