package import DomainCore

/// Only the first day of the books is carried from a rehearsal into the live cluster.
extension DonorsCapability: CarryOverProvider {
    package static var carriedTables: [CarriedTable] {
        let books = CarriedTable("contact-books") { row, live in
            var book = ContactBook()
            book.firstDay = try row.record(ContactBook.self).firstDay
            if book.firstDay != nil { live.put(book, from: row) }
        }
        return [books]
    }

    package static let tablesToSetUpAgain = [
        "offline-gifts": "offline and imported gifts", "donor-contacts": "donor records",
        "donor-records": "donor records",
    ]

    package static let droppedTables = [
        "contact-identities", "organizer-message-recipients", "organizer-messages", "organizer-mail-usage",
        "organizer-message-usage", "indexed-donations", "offline-revisions", "offline-gift-sums", "moved-gifts",
    ]
}
