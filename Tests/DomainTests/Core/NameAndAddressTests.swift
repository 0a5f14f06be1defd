import DomainCore
import TestAssertions
import Testing

@Suite struct NameAndAddressTests {
    struct Parts: Equatable {
        var title = ""
        var first = ""
        var last = ""
    }

    @Test(arguments: [
        ("Prof. Dr. Anna van der Berg OBE", Parts(title: "Prof. Dr.", first: "Anna", last: "van der Berg OBE")),
        ("BERG, ANNA M", Parts(first: "ANNA M", last: "BERG")),
        ("BIRCH B J", Parts(first: "B J", last: "BIRCH")),
        ("Sam Lee, Jr", Parts(first: "Sam", last: "Lee Jr")),
        ("Lady Moreno", Parts(first: "Lady", last: "Moreno")),
        ("Mrs Rot", Parts(title: "Mrs", last: "Rot")),
        ("Cher", Parts(last: "Cher")),
        ("", Parts()),
    ])
    func aNameIsReadIntoItsParts(full: String, parts: Parts) {
        let name = PersonName(full)
        expectEqual(Parts(title: name.title, first: name.first, last: name.last), parts)
    }

    @Test func couplesAndCompaniesAreRecognized() {
        let kinds: [(PersonName.Kind, [String])] = [
            (.couple, ["Mr & Mrs Lee", "Ann and Tom Lee", "Eheleute Roth", "M. et Mme Roy", "The Lee Family"]),
            (.company, ["Sample Tools Ltd.", "Roth GmbH & Co. KG", "Lee & Sons", "Tierhilfe e.V.", "Acme, Inc."]),
            (.person, ["José Ortega y Gasset", "Ev Williams", "Edward Council", "Andy Sands", "Metin And"]),
        ]
        for (kind, names) in kinds { expectEqual(names.filter { PersonName($0).kind != kind }, []) }
    }

    @Test(arguments: [
        ("Ada Alder", "Mrs Ada Alder", true), ("Jörg Müller", "JOERG MUELLER", true), ("Ben Birch", "B. Birch", true),
        ("Jörg Müller", "MUELLER JOERG", true), ("Ben Birch", "BIRCH B", true), ("Ben J Birch", "Ben Birch", true),
        ("Sample Tools Ltd", "Sample Tools Limited", true), ("Ann and Tom Lee", "Tom & Ann Lee", true),
        ("Ben Birch", "Bea Birch", false), ("Mr A Alder", "Mrs A Alder", false), ("Ann Lee", "Ann & Tom Lee", false),
        ("Ben J Birch", "Ben K Birch", false), ("Birch", "Ben Birch", false), ("", "", false),
    ])
    func spellingsOfOneNameMatch(one: String, other: String, isMatch: Bool) {
        let a = PersonName(one)
        let b = PersonName(other)
        expectEqual(a.mayBe(b), isMatch)
        expectEqual(b.mayBe(a), isMatch)
        if isMatch { expect(!Set(PersonName.Comparison(a).keys).isDisjoint(with: PersonName.Comparison(b).keys)) }
    }

    @Test(
        arguments: [
            ("ba11aa", nil, nil, "1 Way, Town, BA1 1AA"), ("BA1 1AA", "Avon", "UK", "1 Way, Town, Avon, BA1 1AA, UK"),
            ("b3h1a1", "NS", nil, "1 Way, Town NS B3H 1A1"), ("62701", "IL", nil, "1 Way, Town IL 62701"),
            ("62701", nil, "U.S.A.", "1 Way, Town 62701, U.S.A."), ("89073", nil, nil, "Way 1, 89073 Town"),
            ("89073", "Bayern", "Deutschland", "Way 1, 89073 Town, Bayern, Deutschland"),
            ("69001", nil, "France", "1 Way, 69001 Town, France"),
        ] as [(String, String?, String?, String)]
    )
    func anAddressHasTheOrderOfItsCountry(code: String, region: String?, country: String?, text: String) {
        let address =
            PostalAddress(
                street: "Way",
                houseNumber: "1",
                town: "Town",
                postalCode: code,
                region: region,
                country: country
            )
        expectEqual(address.text().split(separator: "\n").joined(separator: ", "), text)
    }
}
