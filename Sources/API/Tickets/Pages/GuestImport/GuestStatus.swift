import APISiteServices

/// The words with which a list says whether a guest comes. Add only words with a single meaning: a missing word causes
/// a question, but a wrong one emails a ticket.
enum GuestStatus {
    private static let coming = GuestColumn.words(
        """
        yes y true x accepted attending going confirmed approved registered paid completed checkedin valid used \
        suspended ja zugesagt zusage bestatigt oui confirme confirmee accepte si confirmado confirmada
        """
    )
    private static let absent = GuestColumn.words(
        """
        no n false declined regrets notattending notgoing waitlist waitlisted waitinglist cancelled canceled refunded \
        rejected nein abgesagt absage warteliste storniert non refuse annule listedattente rechazado cancelado \
        listadeespera
        """
    )

    /// Returns nil if the value is unknown.
    static func comes(_ value: String) -> Bool? {
        let word = value.searchWords.joined()
        return value.contains("?") ? nil : coming.contains(word) ? true : absent.contains(word) ? false : nil
    }
}
