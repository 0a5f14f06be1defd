import HTTPTypes
import TestAssertions
import Testing

@testable import APITestSupport
@testable import DomainImports

@Suite struct ImportEncodingTests {
    private static let file = LegacyEncoding.western.encode(
        "Name;Address;Amount;Date\nJosé Muñoz;Calle Mayor 3, 1ºA;5;2024-01-15\nOla Høie;;6;2024-01-15\n"
    )

    @Test func thePreviewAsksBesideASampleUnlessTheUploadNamesTheEncoding() async throws {
        try await DonorScene.run { scene in
            let asked = try await scene.upload(Self.file)
            let question = try require(asked.json["questions"].array?.first)
            expectEqual(question["member"].string, "encoding")
            let choices = try require(question["choices"].array).map { [$0["answer"].string, $0["meaning"].string] }
            expectEqual(choices[0], ["windows-1252", "José Muñoz, Ola Høie, Calle Mayor 3, 1ºA"])
            expectEqual(choices[1], ["windows-1250", "José Muńoz, Ola Hřie, Calle Mayor 3, 1şA"])
            let refused = try await scene.post("/v1/imports/\(asked.json["id"].string ?? "")/confirm")
            expectEqual(refused.code, "import-has-questions")

            let named = try await scene.upload(Self.file, as: .western)
            expectEqual(named.json["questions"].array, [])
            try await scene.finish(named)
            let gifts = try await scene.get(scene.root + "/gifts").text
            for text in ["José Muñoz", "1ºA", "Ola Høie"] { expectContains(gifts, text) }
        }
    }

    @Test func theHeadersAreReadInTheChosenEncoding() async throws {
        try await DonorScene.run { scene in
            let asked = try await scene.upload(
                LegacyEncoding.macRoman.encode("Prénom;Nom;Montant;Date\nAl;Roy;5;2024-01-15")
            )
            expectEqual(asked.json["questions"].array?.first?["line"].int, 1)
            let preview = try await scene.correctImport(asked, #"{"encoding": "macintosh"}"#).json
            expectEqual(preview["questions"].array, [])
            expectEqual(preview["samples"].array?.first?["name"].string, "Al Roy")
        }
    }

    @Test func aByteThatTheEncodingLacksIsRefusedWithItsLine() async throws {
        try await DonorScene.run { scene in
            let file = LegacyEncoding.centralEuropean.encode("Name;Amount;Date\nAl;5;2024-01-15\nPeťa;5;2024-01-15")
            let asked = try await scene.upload(file)
            let first = asked.json["questions"].array?.first?["choices"].array?.first
            expectEqual(first?["answer"].string, "windows-1250")
            let answered = try await scene.correctImport(asked, #"{"encoding": "windows-1252"}"#)
            for refused in [answered, try await scene.upload(file, as: .western)] {
                expectEqual(refused.status, 422)
                expectContains(refused.text, "line 3 has the byte 0x9D")
            }
        }
    }

    /// Rows are recognized by their content, by an id with its donor, or by a statement's decisions.
    @Test(arguments: [
        "Name;Amount;Date\nÈve Brûlé;5;2024-01-15\nSøren Leb½uf;6;2024-01-16\n",
        "Name;Amount;Date;Transaction ID\nÈve Brûlé;5;2024-01-15;T1\nSøren Leb½uf;6;2024-01-16;T2\n",
        "Name;Amount;Date;Transaction ID\nÈve Brûlé;5;2024-01-15;Nº2024-1\nSøren Leb½uf;6;2024-01-16;Nº2024-2\n",
        "Name;Amount;Date;Balance\nÈve Brûlé;5;2024-01-15;105\nSøren Leb½uf;6;2024-01-16;111\n",
    ])
    func aFileThatWasReadInAnyEncodingBooksNothingAgain(text: String) async throws {
        let encodings: [LegacyEncoding] = [.western, .centralEuropean, .latin9, .macRoman]
        try await DonorScene.run { scene in
            for (index, earlier) in encodings.enumerated() {
                func book(_ file: [UInt8], as encoding: LegacyEncoding) async throws -> ReadJSON {
                    let answer = #"{"bank": \#(text.contains("Balance"))}"#
                    return try await scene.finish(scene.correctImport(scene.upload(file, as: encoding), answer))
                }
                let rows = text.replacing("2024", with: "202\(index)").replacing(";T1", with: ";A1\(index)")
                var file = LegacyEncoding.western.encode(rows.replacing(";T2", with: ";B1\(index)"))
                try await expectEqual(book(file, as: earlier)["progress"]["booked"].int, 2)
                for later in encodings where later != earlier {
                    // The file gets another digest, so that its rows are compared.
                    file.append(10)
                    let done = try await book(file, as: later)
                    let counts = [done["plan"]["known"], done["progress"]["booked"], done["progress"]["updated"]]
                    expectEqual(counts.map(\.int), [2, 0, 0], "\(earlier) and \(later)")
                }
                guard earlier.predatesLevel9 else { continue }
                // A spreadsheet has opened the file in one of the encodings, and saved it as UTF-8.
                for opened in encodings {
                    let text = String(String.UnicodeScalarView(file.compactMap(opened.character)))
                    let done = try await book(Array(text.utf8), as: .western)
                    let counts = [done["plan"]["known"], done["progress"]["booked"], done["progress"]["updated"]]
                    expectEqual(counts.map(\.int), [2, 0, 0], "\(earlier), and \(opened) as UTF-8")
                }
            }
        }
    }

    @Test func anAddressKeepsItsProvinceAndAnInvalidEmailAddressIsDropped() async throws {
        try await DonorScene.run { scene in
            let file = """
                NAME,EMAIL,ADDRESS,CITY,PROVINCE/STATE,POSTAL/ZIP CODE,AMOUNT,DATE
                Ada Alder,Not shared by donor,1 Elm St,Ottawa,ON,K1A 0B1,5,2024-01-15
                Bo Birch,a@example.org; b@example.org,,,,,6,2024-01-15
                """
            let rows = try await scene.importRows(scene.upload(file.utf8))
            expectEqual(rows.map { $0["outcome"].string }, ["gift", "gift"])
            expectEqual(rows.map { $0["email"].string }, [nil, nil])
            expectContains(rows[0]["address"].string ?? "", "Ottawa ON K1A 0B1")
        }
    }
}

extension LegacyEncoding {
    func encode(_ text: String) -> [UInt8] {
        text.unicodeScalars.compactMap { scalar in (0...UInt8.max).first { character($0) == scalar } }
    }
}

extension DonorScene {
    fileprivate func upload(_ file: [UInt8], as encoding: LegacyEncoding) async throws -> APIResponse {
        let headers: HTTPFields = [.authorization: tess.authorization, .contentType: "text/csv"]
        let path = root + "/imports?eventId=\(event)&encoding=\(encoding.name)"
        return try await client.send(.post, path, headers, body: file)
    }
}
