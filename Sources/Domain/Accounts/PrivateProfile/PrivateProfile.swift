package import DomainCore

/// The part of a profile that only its user reads, except that an admin's export of the user's data includes it.
///
/// It is stored apart from ``User``, so code that shows a user to somebody else does not load it.
package struct PrivateProfile: Record, Hashable {
    package static let lineCharacters = 1...200
    package static let lifeEventCount = 0...50

    package let postalAddress: Address?
    package let lifeEvents: [LifeEvent]
    package var unknownFields = UnknownFields()

    package init(postalAddress: Address? = nil, lifeEvents: [LifeEvent] = []) {
        self.postalAddress = postalAddress
        self.lifeEvents = lifeEvents
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        postalAddress = try reader.record(ifPresent: 1)
        lifeEvents = try reader.records(2)
    }

    package func write(to writer: inout RecordWriter) {
        writer.record(1, postalAddress)
        writer.records(2, lifeEvents)
    }

    func validate() throws(DomainError) {
        var errors = ValidationErrorCollector()
        for case (let name, let text?) in postalAddress?.parts ?? [] {
            errors.check("/postalAddress/\(name)", text, characters: Self.lineCharacters, lines: name == "street")
        }
        if !Self.lifeEventCount.contains(lifeEvents.count) {
            errors.add("/lifeEvents", "out-of-range", "must have at most \(Self.lifeEventCount.upperBound) elements")
        }
        for (index, event) in lifeEvents.enumerated() {
            errors.check("/lifeEvents/\(index)/title", event.title, characters: Self.lineCharacters)
        }
        try errors.finish()
    }
}

extension PrivateProfile {
    /// All parts are free text, because countries differ in which they have and how they write them.
    package struct Address: Record, Hashable {
        /// May have several lines.
        package let street: String
        package let postalCode: String?
        package let city: String
        package let region: String?
        package let country: String?
        package var unknownFields = UnknownFields()

        package init(street: String, postalCode: String?, city: String, region: String?, country: String?) {
            self.street = street
            self.postalCode = postalCode
            self.city = city
            self.region = region
            self.country = country
        }

        /// The parts under their names in the API.
        package var parts: [(name: String, text: String?)] {
            [("street", street), ("postalCode", postalCode), ("city", city), ("region", region), ("country", country)]
        }

        package init(from reader: inout RecordReader) throws(RecordError) {
            street = try reader.text(1)
            postalCode = try reader.text(ifPresent: 2)
            city = try reader.text(3)
            region = try reader.text(ifPresent: 4)
            country = try reader.text(ifPresent: 5)
        }

        package func write(to writer: inout RecordWriter) {
            writer.text(1, street)
            writer.text(2, postalCode)
            writer.text(3, city)
            writer.text(4, region)
            writer.text(5, country)
        }
    }

    /// A past or future occasion, such as a wedding.
    package struct LifeEvent: Record, Hashable {
        package let title: String
        package let date: CalendarDate
        package var unknownFields = UnknownFields()

        package init(title: String, date: CalendarDate) {
            self.title = title
            self.date = date
        }

        package init(from reader: inout RecordReader) throws(RecordError) {
            title = try reader.text(1)
            guard let date = CalendarDate(try reader.text(2)) else { throw RecordError("field 2 is not a date") }
            self.date = date
        }

        package func write(to writer: inout RecordWriter) {
            writer.text(1, title)
            writer.text(2, date.description)
        }
    }
}
