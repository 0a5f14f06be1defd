package import APIKit
package import Domain

extension DonorsCapability: RouteProvider {
    package static let routeGroups: [any RouteGroup.Type] = [
        DonorListRoutes.self, OfflineGiftRoutes.self, GiftImportRoutes.self, OrganizerMessageRoutes.self,
        DonorRecordRoutes.self,
    ]
}

extension Platform {
    package var donorLists: DonorLists { registry[DonorLists.self] }
    package var donorContacts: DonorContacts { registry[DonorContacts.self] }
    package var donorDirectory: DonorDirectory { registry[DonorDirectory.self] }
    package var offlineGifts: OfflineGifts { registry[OfflineGifts.self] }
    package var giftImports: GiftImports { registry[GiftImports.self] }
    package var organizerMessages: OrganizerMessages { registry[OrganizerMessages.self] }
}

extension ProblemKind {
    package static let dailyLimitReached = ProblemKind("daily-limit-reached", 409, "A daily limit is used up.")
    package static let noMailServer = ProblemKind("no-mail-server", 409, "No mail server is configured.")
}

extension OfflineGift.Method: NamedCase {}
extension ReceivedGift.Source: NamedCase {}
extension OrganizerMessage.Audience: NamedCase {}
extension ImportDate.Order: NamedCase {}
extension ImportLayout.DecimalMark: NamedCase {}
