package import APIRequestHandling

/// The problem kinds that more than one feature returns. The capability that owns one lists it in its `problems`.
extension ProblemKind {
    package static let noMailServer = ProblemKind("no-mail-server", 409, "No mail server is configured.")
    package static let openOrders = ProblemKind("open-orders", 409, "The account has open orders.")
    package static let openPayment = ProblemKind("open-payment", 409, "A payment has not finished.")
    package static let otherOrganizers = ProblemKind(
        "other-organizers",
        409,
        "Another organizer has open events or holds money."
    )
    package static let payoutsOpen = ProblemKind("payouts-open", 409, "An open payout must end first.")
    package static let alreadyRated = ProblemKind("already-rated", 409, "A rating has already been given.")
    package static let addressNotConfirmed = ProblemKind(
        "address-not-confirmed",
        403,
        "The guest's address is not confirmed."
    )
    package static let promoCodeTaken = ProblemKind("promo-code-taken", 409, "The event already has this promo code.")
    package static let promoExhausted = ProblemKind("promo-exhausted", 409, "The promo code is used up.")
    package static let alreadyPaid = ProblemKind("already-paid", 409, "The reservation is paid already.")
    package static let paymentInProgress = ProblemKind("payment-in-progress", 409, "A payment is under way.")
    package static let upgradeNotFinished = ProblemKind("upgrade-not-finished", 409, "An upgrade is under way.")
}
