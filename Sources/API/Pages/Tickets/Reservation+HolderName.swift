internal import Domain

// An organizer can give a complimentary ticket to any user id without asking. Showing the holder's name would let them
// look up the name of every user.
extension Reservation {
    /// The holder, if they made the reservation themselves.
    var buyer: UserID? { isComplimentary ? nil : holder }

    /// Returns the holder's name as shown to organizers.
    ///
    /// - Parameter names: The names of users who have bought or donated.
    func holderName(in names: [UserID: String]) -> String {
        guest?.name ?? names[holder] ?? (isComplimentary ? "Invited guest \(holder)" : "Somebody")
    }
}
