import DomainCalendar
import DomainCore

/// Formats values for people: money with decimals and times in a time zone.
package struct QueryFormatter: Sendable {
    private let zone: NamedTimeZone

    init(_ zone: NamedTimeZone) { self.zone = zone }

    /// Returns text such as `12.50` or `2027-03-28 10:00:00`. Null is empty.
    package func text(_ value: QueryValue) -> String {
        if case .text(let text) = value { return text }
        return ByteWriter.text { write(value, to: &$0) }
    }

    func write(_ value: QueryValue, to bytes: inout ByteWriter) {
        switch value {
        case .null: break
        case .text(let text): bytes.append(text: text)
        case .integer(let number): bytes.append(signed: number)
        case .money(let money): bytes.append(signed: money.amount, decimals: money.currency.exponent)
        case .boolean(let flag): bytes.append(text: flag ? "true" : "false")
        case .time(let instant):
            let seconds = Int(instant.milliseconds / 1_000) + zone.offsetSeconds(at: instant)
            bytes.append(secondsSince1970: seconds, separator: UInt8(ascii: " "))
        }
    }
}

extension ByteWriter {
    /// Appends a number divided by a power of ten, with all decimal places.
    mutating func append(signed number: Int64, decimals: Int = 0) {
        if number < 0 { append(UInt8(ascii: "-")) }
        let unit = Self.powerOfTen(decimals)
        append(decimal: number.magnitude / unit)
        guard decimals > 0 else { return }
        append(UInt8(ascii: "."))
        append(Int(number.magnitude % unit), digits: decimals)
    }

    /// Appends a date and a time of day, such as `2027-03-28 10:00:00`.
    mutating func append(secondsSince1970 seconds: Int, separator: UInt8) {
        let ofDay = (seconds % .secondsPerDay + .secondsPerDay) % .secondsPerDay
        let date = CalendarDate(daysSince1970: (seconds - ofDay) / .secondsPerDay)
        append(date.year, digits: 4)
        append(UInt8(ascii: "-"))
        append(date.month, digits: 2)
        append(UInt8(ascii: "-"))
        append(date.day, digits: 2)
        append(separator)
        append(ofDay / 3_600, digits: 2)
        append(UInt8(ascii: ":"))
        append(ofDay / 60 % 60, digits: 2)
        append(UInt8(ascii: ":"))
        append(ofDay % 60, digits: 2)
    }

    /// Appends the last digits of a number, with leading zeros.
    mutating func append(_ number: Int, digits: Int) {
        for place in (0..<digits).reversed() {
            append(UInt8(ascii: "0") + UInt8(UInt64(number) / Self.powerOfTen(place) % 10))
        }
    }

    private static func powerOfTen(_ exponent: Int) -> UInt64 { (0..<exponent).reduce(1) { power, _ in power * 10 } }
}
