import APIPageFramework
import DomainPositions

/// Reads coordinates as people type or paste them: decimal degrees, degrees with minutes and seconds, `geo:` URIs
/// (RFC 5870) and the links of common map sites.
enum CoordinateText {
    enum Failure: Error, Hashable {
        case unreadable
        case linkWithoutCoordinates
        case latitudeOutOfRange
        case longitudeOutOfRange

        var sentence: String {
            switch self {
            case .unreadable:
                tr("Please enter a latitude and a longitude, such as 47.3769, 8.5417, or paste a link from a map.")
                    + " " + tr("Street addresses cannot be looked up.")
            case .linkWithoutCoordinates:
                tr("This link has no coordinates in it.") + " "
                    + tr("Open it, press and hold the location on the map, and copy the two numbers that appear.")
            case .latitudeOutOfRange: tr("The latitude comes first, and is between −90 and 90.")
            case .longitudeOutOfRange: tr("The longitude comes second, and is between −180 and 180.")
            }
        }
    }

    private static let maxBytes = 2_000

    static func read(_ typed: String) -> Result<GeoPoint, Failure> {
        guard typed.utf8.count <= maxBytes else { return .failure(.unreadable) }
        let text = typed.lowercased()
        guard let link = text.split(whereSeparator: \.isWhitespace).first(where: isLink) else { return pair(text) }
        // A `geo:` URI that somebody has typed may have spaces in it.
        for candidate in candidates(in: link.hasPrefix("geo:") ? text.filter { !$0.isWhitespace } : String(link)) {
            let result = pair(candidate)
            if result != .failure(.unreadable) { return result }
        }
        return .failure(.linkWithoutCoordinates)
    }

    // MARK: Links

    private static func isLink(_ word: Substring) -> Bool {
        word.hasPrefix("geo:")
            || word.contains("/") && word.first?.isLetter == true && word.contains(".")
                && word.prefix { $0 != "/" }.allSatisfy { !$0.isNumber }
    }

    /// Returns the parts of a link that may be coordinates. A marked place comes before the centre of the view.
    private static func candidates(in link: String) -> [String] {
        let parts = link.split(omittingEmptySubsequences: false) { $0 == "?" || $0 == "#" }
        let fields = URLText.fields(parts.dropFirst().joined(separator: "&"))
        let path = parts[0].split(separator: "/").map { URLText.fields("p=" + $0)["p"] ?? "" }
        var found: [String] = []
        // Google's marker: `!3d47.3769!4d8.5417`.
        let data = link.split(separator: "!")
        if let index = data.indices.dropLast().last(where: { data[$0].hasPrefix("3d") && data[$0 + 1].hasPrefix("4d") })
        {
            let number = { (part: Substring) in part.dropFirst(2).prefix { $0.isNumber || $0 == "." || $0 == "-" } }
            found.append("\(number(data[index])) \(number(data[index + 1]))")
        }
        for (first, second) in [("mlat", "mlon"), ("lat", "lon"), ("lat", "lng"), ("latitude", "longitude")] {
            if let latitude = fields[first], let longitude = fields[second] { found.append("\(latitude) \(longitude)") }
        }
        for name in ["q", "query", "destination", "daddr", "coordinate", "ll", "center", "cp"] {
            guard let value = fields[name] else { continue }
            found.append(String(value.replacing("loc:", with: "").prefix { $0 != "(" }))
        }
        if link.hasPrefix("geo:") {
            // `geo:0,0?q=…` stands for a search, not for that point.
            let point = firstTwo(parts[0].dropFirst(4).prefix { $0 != ";" })
            return point == "0 0" && fields["q"] != nil ? found : found + [point]
        }
        found += path.reversed().filter { $0.contains(".") && !$0.hasPrefix("@") }
        found += path.filter { $0.hasPrefix("@") }.map { firstTwo($0.dropFirst()) }
        // OpenStreetMap's view: `#map=17/47.3769/8.5417`.
        if let view = fields["map"] { found.append(view.split(separator: "/").dropFirst().joined(separator: " ")) }
        return found
    }

    private static func firstTwo(_ list: Substring) -> String {
        list.split(separator: ",").prefix(2).joined(separator: " ")
    }

    // MARK: Numbers

    private enum Token: Equatable {
        case number(Double)
        /// A hemisphere's letter.
        case side(Axis, sign: Double)
        case label(Axis)
    }

    private enum Axis { case latitude, longitude }

    /// Degrees, and optionally minutes and seconds.
    private struct Angle {
        var parts: [Double] = []
        var axis: Axis?
        var side: Double?

        var degrees: Double? {
            guard let whole = parts.first, parts.count <= 3, parts.dropLast().allSatisfy({ $0 == $0.rounded() }),
                parts.dropFirst().allSatisfy({ $0.sign == .plus && $0 < 60 }), whole.sign == .plus || side != 1
            else { return nil }
            let size = zip(parts, [1.0, 60, 3_600]).reduce(0.0) { $0 + abs($1.0) / $1.1 }
            return whole.sign == .minus || side == -1 ? -size : size
        }
    }

    private static func pair(_ text: String) -> Result<GeoPoint, Failure> {
        guard let tokens = tokens(withDecimalPoints(text)), var angles = angles(tokens) else {
            return .failure(.unreadable)
        }
        if angles[0].axis == .longitude || angles[1].axis == .latitude { angles.reverse() }
        guard angles[0].axis != .longitude, angles[1].axis != .latitude, let latitude = angles[0].degrees,
            let longitude = angles[1].degrees
        else { return .failure(.unreadable) }
        guard abs(latitude) <= 90 else { return .failure(.latitudeOutOfRange) }
        return GeoPoint(latitude: latitude, longitude: longitude).map { .success($0) } ?? .failure(.longitudeOutOfRange)
    }

    /// Replaces decimal commas: `47,37 8,54` and `47,37,8,54` have two each; `47,8` and `47.37,8.54` have none.
    private static func withDecimalPoints(_ text: String) -> [Character] {
        var characters = Array(text)
        guard !characters.contains(".") else { return characters }
        var commas = characters.indices.dropFirst().dropLast().filter {
            characters[$0] == "," && characters[$0 - 1].isNumber && characters[$0 + 1].isNumber
        }
        let runs = text.split { !$0.isNumber && $0 != "," }.count { $0.contains(where: \.isNumber) }
        if runs == 1 { commas = commas.count == 3 ? [commas[0], commas[2]] : [] }
        for index in commas { characters[index] = "." }
        return characters
    }

    private static func tokens(_ characters: [Character]) -> [Token]? {
        var tokens: [Token] = []
        var rest = characters[...]
        while let first = rest.first {
            if first.isNumber || "-−–.".contains(first) {
                let isNegative = !first.isNumber && first != "."
                if isNegative { rest = rest.dropFirst().drop(while: \.isWhitespace) }
                let digits = rest.prefix { $0.isNumber || $0 == "." }
                rest = rest.dropFirst(digits.count)
                // A full stop after an abbreviation or at the end.
                if digits == ["."], !isNegative { continue }
                guard let value = Double(String(digits.last == "." ? digits.dropLast() : digits)) else { return nil }
                tokens.append(.number(isNegative ? -value : value))
            } else if first.isASCII, first.isLetter {
                let word = rest.prefix { $0.isASCII && $0.isLetter }
                rest = rest.dropFirst(word.count)
                guard let token = token(String(word)) else { return nil }
                tokens.append(token)
            } else if first.isWhitespace || ",;:/~=+()[]{}°º˚'′’‘´\"″”“，\u{200E}\u{200F}".contains(first) {
                rest.removeFirst()
            } else {
                return nil
            }
        }
        return tokens
    }

    private static func token(_ word: String) -> Token? {
        switch word {
        case "n", "north": .side(.latitude, sign: 1)
        case "s", "south": .side(.latitude, sign: -1)
        case "e", "east": .side(.longitude, sign: 1)
        case "w", "west": .side(.longitude, sign: -1)
        case "lat", "latitude": .label(.latitude)
        case "lon", "lng", "long", "longitude": .label(.longitude)
        default: nil
        }
    }

    /// Groups the tokens into exactly two angles. Letters stand either all before their numbers or all after them.
    private static func angles(_ tokens: [Token]) -> [Angle]? {
        var angles = [Angle()]
        let sidesLead = if case .side = tokens.first { true } else { false }
        for token in tokens {
            let last = angles.count - 1
            switch token {
            case .number(let value):
                if !sidesLead, angles[last].side != nil { angles.append(Angle()) }
                angles[angles.count - 1].parts.append(value)
            case .label(let axis): angles.append(Angle(axis: axis))
            case .side(let axis, let sign) where sidesLead: angles.append(Angle(axis: axis, side: sign))
            case .side(let axis, let sign):
                guard angles[last].side == nil, angles[last].axis ?? axis == axis else { return nil }
                angles[last].axis = axis
                angles[last].side = sign
            }
        }
        if angles[0].parts.isEmpty { angles.removeFirst() }
        if angles.count == 1, angles[0].axis == nil, angles[0].parts.count.isMultiple(of: 2) {
            let parts = angles[0].parts
            let half = angles[0].parts.count / 2
            return [Angle(parts: Array(parts[..<half])), Angle(parts: Array(parts[half...]))]
        }
        return angles.count == 2 ? angles : nil
    }
}

extension Form {
    /// Reads a required place.
    mutating func place(_ name: String, _ label: String) -> GeoPoint? {
        switch CoordinateText.read(text(name) ?? "") {
        case .success(let point): return point
        case .failure(let failure):
            refuse(name, label, failure.sentence)
            return nil
        }
    }
}
