import Domain
import IDGen

/// A user derived from a number, with details varied enough not to compress better than real ones.
struct SyntheticUser {
    /// The users' ids stay within 2025, so that they differ from all ids that a running cluster mints.
    static let numbers = 0..<100_000_000

    let number: Int
    let id: UserID
    let createdAt: Instant
    /// In lower case, as is the address.
    let username: String
    let profile: Profile
    /// Well formed, but no known password has this hash.
    let passwordHash: String

    init(_ number: Int) {
        var random = SplitMix64(state: UInt64(number))
        let snowflake = Self.snowflake(of: number)
        self.number = number
        id = UserID(snowflake.rawValue)
        createdAt = Instant(milliseconds: snowflake.millisecondsSince1970)
        let given = random.pick(Self.givenNames)
        let beginning = random.pick(Self.beginnings)
        let ending = random.pick(Self.middles) + random.pick(Self.endings)
        let family = beginning.lowercase + ending
        username = (random.below(2) == 0 ? given.lowercase : "") + family + String(number)
        let mailbox = given.lowercase + random.pick(Self.separators) + family + String(random.below(10_000))
        profile = Profile(
            name: given.text + " " + beginning.text + ending,
            email: mailbox + "@" + random.pick(Self.domains),
            dateOfBirth: CalendarDate(
                year: 1940 + random.below(66),
                month: 1 + random.below(12),
                day: 1 + random.below(28)
            ),
            location: random.pick(Self.beginnings).text + random.pick(Self.places) + ", " + random.pick(Self.countries)
        )
        let salt = Base64.encodeWithoutPadding(random.bytes(16))
        let key = Base64.encodeWithoutPadding(random.bytes(32))
        passwordHash = "$scrypt$ln=17,r=8,p=1$\(salt)$\(key)"
    }

    /// Users sign up about 300 ms apart. `user_id` in `Benchmarks/HTTP/population.py` has the same formula.
    static func snowflake(of number: Int, delayMilliseconds: Int = 0) -> SnowflakeID {
        precondition(numbers.contains(number), "the user's number is out of range")
        let milliseconds = 1 + 300 * number + number * number % 293 + delayMilliseconds
        return SnowflakeID(milliseconds: UInt64(milliseconds), worker: UInt16(number % 3), sequence: 0)
    }

    private static func words(_ text: String) -> [String] {
        text.split(whereSeparator: \.isWhitespace).map(String.init)
    }

    /// Changing the case for each user would be slow.
    private static func names(_ text: String) -> [(text: String, lowercase: String)] {
        words(text).map { ($0, $0.lowercased()) }
    }

    private static let givenNames = names(
        """
        Aaliyah Adam Ahmed Aiko Alejandro Alice Amara Amelie Ana Andrea Anil Anna Arjun Astrid Beatriz Benjamin Bjorn
        Camille Carlos Carmen Charlotte Chen Chloe Christopher Daniel David Deepa Diego Dmitri Elena Elizabeth Emily
        Emma Eric Fatima Felix Fiona Francesca Gabriel George Giulia Grace Hana Hannah Hassan Henry Hiroshi Ibrahim
        Ines Ingrid Isabella Ivan Jack James Javier Jennifer Joao John Jonas Julia Kai Katarzyna Kenji Kwame Laura
        Leila Leon Liam Linda Lucas Lucia Marco Margaret Maria Mateo Matthew Mei Michael Mohammed Nadia Naomi Nicolas
        Noah Nora Olga Oliver Olivia Omar Patricia Paul Pedro Priya Rafael Rahul Rebecca Richard Robert Rosa Samuel
        Sarah Sebastian Sofia Stefan Susan Thomas Valentina Victor Wei William Xavier Yasmin Yuki Yusuf Zoe
        """
    )
    private static let beginnings = names(
        """
        Ab Ald And Ash Bak Bar Beck Ben Berg Black Bran Brook Cal Camp Car Chand Clay Cor Dal Dav Del Dor Dun East Ed
        Eng Fair Fern Fisch Fitz Gal Gar Gold Gon Green Gupt Hal Ham Hart Hern Hof Ish Iv Jack Jan Johan Kam Kauf Kim
        Kov Lam Lang Lind Lop Mac Mar Mend Mont Mor Nak Nel New Nov Oak Ok Ols Pat Per Pet Quin Ram Rich Rod Ros San
        Schne Shar Silv Stein Sul Tak Thom Tor Ul Val Vas Wag Wal West Wil Yam Young Zim
        """
    )
    private static let middles = words("a an ar e el en er i il in ing o ol om on or u um") + ["", "", "", ""]
    private static let endings = words(
        "son sen ez es ini etti ski ova berg mann ton ley ford field wood ura oto ani ard eau ic escu oglu er s a o"
    )
    private static let places = words("ton ville burg ford field haven port bridge stad heim mouth dale polis pur wick")
    private static let countries = words(
        "USA USA USA USA UK UK Canada Germany France Spain Italy India Japan Brazil Mexico Australia Kenya Sweden"
    )
    private static let separators = [".", ".", "_", "-", ""]
    private static let domains = words(
        """
        example.com example.com example.com example.com example.org example.net mail.example post.example
        inbox.example webmail.example telecom.example university.example
        """
    )
}

/// A small, fast generator that accepts any seed.
private struct SplitMix64 {
    var state: UInt64

    mutating func next() -> UInt64 {
        state &+= 0x9E37_79B9_7F4A_7C15
        var mixed = (state ^ (state >> 30)) &* 0xBF58_476D_1CE4_E5B9
        mixed = (mixed ^ (mixed >> 27)) &* 0x94D0_49BB_1331_11EB
        return mixed ^ (mixed >> 31)
    }

    mutating func below(_ limit: Int) -> Int { Int(next() % UInt64(limit)) }

    mutating func pick<Choice>(_ choices: [Choice]) -> Choice { choices[below(choices.count)] }

    mutating func bytes(_ count: Int) -> [UInt8] { (0..<count).map { _ in UInt8(truncatingIfNeeded: next()) } }
}
