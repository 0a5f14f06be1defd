package import APISiteServices

extension Reservation {
    /// Returns the holder's name as shown to organizers.
    ///
    /// - Parameter names: The names of users who have bought or donated.
    package func holderName(in names: [UserID: String]) -> String {
        let name = statedName ?? names[holder] ?? (isComplimentary ? "Invited guest \(holder.hint)" : "Someone")
        return company.map { "\($0) (\(name))" } ?? name
    }
}
