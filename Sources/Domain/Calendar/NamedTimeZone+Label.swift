extension NamedTimeZone {
    /// The name to show beside a time. IANA's fixed zones have POSIX's inverted sign, so `Etc/GMT+5` is `UTC−5`.
    package var label: String {
        guard name.hasPrefix("Etc/") else { return name }
        guard let hoursWest = Int(name.dropFirst("Etc/GMT".count)), hoursWest != 0 else { return "UTC" }
        return "UTC\(hoursWest > 0 ? "−" : "+")\(abs(hoursWest))"
    }

    /// `New York` for `America/New_York`; nil for a zone without a city.
    package var city: String? {
        guard !name.hasPrefix("Etc/"), let slash = name.lastIndex(of: "/") else { return nil }
        return String(name[slash...].dropFirst()).replacing("_", with: " ")
    }
}
