package import APIPageFramework

package enum BooksFeature: PageFeature {
    package static let files = EmbeddedFiles.all
    package static let pageGroups: [any PageGroup.Type] = [
        BookPages.self, BookPayoutPages.self, DepositPages.self, ClerkPages.self, CommitmentPages.self,
        OwnCommitmentPages.self, PDFPages.self, ContactPages.self, DonorListPages.self, DonorRecordPages.self,
        DonorDataPages.self,
        GiftImportPages.self, LineDecisionPages.self, OfflineGiftPages.self, OfflinePaymentPages.self,
        BankPages.self, BankLayoutPages.self,
        OrganizerMessagePages.self,
        DeclarationPages.self,
        GiftAidClaimPages.self, GiftAidExclusionPages.self, OwnDeclarationPages.self, ReceiptPages.self,
        DocumentCorrectionPages.self,
        ReceiptSettingsPages.self, StatementPages.self, DonorSuggestionPages.self, RecurringGiftListPages.self,
    ]
}
