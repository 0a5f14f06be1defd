import APISiteServices

extension Platform {
    /// - Parameter pass: Set if the caller acts as a guest user.
    func ownRecurringGifts(of user: UserID, openTo pass: GuestPass?) -> OwnRecurringGifts {
        OwnRecurringGifts(of: user, openTo: pass, guests, recurringGifts)
    }
}
