import Domain
import HTTPTypes
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APITestSupport

@Suite struct PublishingTests {
    private static func create(
        _ more: String,
        _ client: TestServer.Client,
        as user: TestUser
    ) async throws -> APIResponse {
        try await client.send(
            .post,
            "/v1/events",
            as: user,
            body: #"{"name": "Tamale’s Well", "currency": "USD", \#(more)}"#
        )
    }

    @Test func aDraftIsInvisibleAndTakesNoMoneyUntilItIsPublished() async throws {
        try await TestServer().test { client async throws in
            let olga = try await client.user("olga")
            let dora = try await client.user("dora")
            let made = try await Self.create(#""draft": true, "slug": "The Well""#, client, as: olga)
            expectEqual(made.json["draft"], .bool(true), "\(made.text)")
            expectEqual(made.json["hidden"], .null, "\(made.text)")
            let id = try require(made.json["id"].string)
            let path = "/v1/events/\(id)"
            let visitor = Browser(client.client)
            func post(_ path: String, _ body: String, key: String) async throws -> APIResponse {
                try await client.send(
                    .post,
                    path,
                    [.authorization: dora.authorization, .idempotencyKey: key],
                    body: body
                )
            }
            _ = try await post(
                "/v1/wallet/top-ups",
                #"{"amount": 900, "currency": "USD", "source": "tok_ok"}"#,
                key: "a"
            )
            let gift =
                #"{"allocations": [{"eventId": "\#(id)", "amount": 100}], "currency": "USD", "source": {"type": "wallet"}}"#
            let pages = [
                "/c/the-well", "/causes/\(id)", "/causes/\(id)/screen", "/embed/causes/\(id)", "/causes/\(id)/qr.svg",
            ]

            for part in ["", "/totals", "/ticket-types", "/qr"] {
                try await expectEqual(client.send(.get, path + part, as: dora).status, 404, "\(part)")
                try await expectEqual(client.send(.get, path + part, as: olga).status, 200, "\(part)")
            }
            for page in pages { try await expectEqual(visitor.open(page).status, 404, "\(page)") }
            for query in ["", "?search=well", "?ownerId=\(olga.id)"] {
                try await expectEqual(client.send(.get, "/v1/events" + query, as: dora).json["items"].array, [])
            }
            try await expectEqual(
                post("/v1/donations", gift, key: "b").json["errors"][0]["code"].string,
                "unknown-event"
            )
            let drafts = try await client.send(.get, "/v1/organizations/\(olga.id)/drafts", as: olga)
            expectEqual(drafts.json["items"][0]["id"].string, id, "\(drafts.text)")
            // An admin's "show" undoes only an admin's "hide".
            for step in ["/hide", "/show"] {
                try await expectEqual(client.send(.post, path + step).json["draft"], .bool(true))
            }
            try await expectEqual(client.send(.post, "/v1/verify").json["holds"], .bool(true))

            for _ in 0..<2 {
                let published = try await client.send(.post, path + "/publish", as: olga)
                expectEqual(published.status, 200, "\(published.text)")
                expectEqual(published.json["draft"], .null, "\(published.text)")
            }
            for page in pages { try await expectEqual(visitor.open(page).status, 200, "\(page)") }
            try await expectEqual(client.send(.get, "/v1/events?search=well", as: dora).json["items"].array?.count, 1)
            try await expectEqual(post("/v1/donations", gift, key: "c").status, 201)
            try await expectEqual(client.send(.post, "/v1/verify").json["holds"], .bool(true))
        }
    }

    @Test func aSlugBelongsToOneEventForGood() async throws {
        try await TestServer().test { client async throws in
            let olga = try await client.user("olga")
            var ids: [String] = []
            for slug in ["tamales-well", "tamales-well-2"] {
                let id = try require(try await Self.create(#""draft": true"#, client, as: olga).json["id"].string)
                try await expectEqual(
                    client.send(.post, "/v1/events/\(id)/publish", as: olga).json["slug"].string,
                    slug
                )
                ids.append(id)
            }
            func rename(_ id: String, _ slug: String) async throws -> APIResponse {
                let tag = try await client.send(.get, "/v1/events/\(id)").headers[.eTag]
                return try await client.send(
                    .patch,
                    "/v1/events/\(id)",
                    as: olga,
                    ifMatch: tag,
                    body: #"{"slug": "\#(slug)"}"#
                )
            }
            try await expectEqual(rename(ids[0], "Grüne Quelle!").json["slug"].string, "grune-quelle")
            try await expectEqual(rename(ids[1], "tamales-well").json["errors"][0]["code"].string, "taken")
            try await expectEqual(rename(ids[1], "колодец").json["errors"][0]["pointer"].string, "/slug")
            for slug in ["tamales-well", "Grune-Quelle"] {
                try await expectEqual(Browser(client.client).open("/c/" + slug).address, "/causes/\(ids[0])")
            }
            try await expectEqual(rename(ids[0], "tamales-well").status, 200)
            try await expectEqual(client.send(.post, "/v1/verify").json["holds"], .bool(true))
        }
    }

    @Test func aPictureIsConvertedShownAndRemoved() async throws {
        try await TestServer().test { client async throws in
            let olga = try await client.user("olga")
            let id = try await client.event(as: olga)
            let refused: [(bytes: [UInt8], code: String)] = [
                (Array("<svg/>".utf8), "unknown-format"), (SamplePicture.hugePNG, "too-many-pixels"),
                (Array(SamplePicture.png.prefix(20)), "damaged"),
                ([0, 0, 0, 24] + "ftypheic".utf8, "unsupported-format"),
            ]
            for (bytes, code) in refused {
                let answer = try await client.setPicture(bytes, of: id, as: olga)
                expectEqual(answer.status, 422, "\(answer.text)")
                expectEqual(answer.json["errors"][0]["code"].string, code, "\(answer.text)")
            }
            try await expectEqual(client.setPicture(SamplePicture.png, of: id, as: olga).status, 200)
            let visitor = Browser(client.client)
            let page = try await visitor.open("/causes/\(id)")
            let image = #/property="og:image" content="http[^"]*(/causes/[^"]*)"/#
            let path = String(try require(page.html.firstMatch(of: image)).1)
            let file = try await visitor.open(path)
            expectEqual(file.status, 200)
            expectEqual(file.headers[.contentType], "image/jpeg")
            try await expectEqual(client.send(.post, "/v1/verify").json["holds"], .bool(true))
            try await expectEqual(client.send(.delete, "/v1/events/\(id)/picture", as: olga).status, 204)
            try await expectEqual(visitor.open(path).status, 404)
            try await expectEqual(client.send(.post, "/v1/verify").json["holds"], .bool(true))
        }
    }

    @Test func anOrganizerWritesPreviewsAndPublishesOnThePages() async throws {
        try await TestServer().test { client async throws in
            let fay = Browser(client.client)
            let visitor = Browser(client.client)
            try await fay.signUp("fay")
            let editor = try await fay.send(fay.open("/organize/new").form(), ["name": "A well", "draft": "yes"])
            let id = editor.address.split(separator: "/")[1]
            var typed = [
                "story": "# Why\r\n\r\nWe **dig**.", "amount1": "12.50", "amount2": "12,50", "thankYou": "Thanks!",
            ]
            let wrong = try await fay.send(editor.form(), typed)
            expectEqual(wrong.status, 422, "\(wrong.text)")
            expectEqual(wrong.html.matches(of: #/aria-invalid/#).count, 1, "\(wrong.text)")
            typed["amount2"] = "70"
            let preview = try await fay.send(wrong.form(), typed)
            expectContains(preview.text, "This is a preview.")
            expectContains(preview.html, "<strong>dig</strong>")
            try await expectEqual(visitor.open(preview.address).status, 404)
            let sharing = try await fay.send(preview.form("/organize/\(id)/publish"))
            expectContains(sharing.text, "/c/a-well")
            expectContains(sharing.text, "/embed/causes/\(id)")

            let page = try await visitor.open("/c/a-well")
            let box = try await fay.open("/embed/causes/\(id)")
            for shown in [page, box] {
                expectContains(shown.text, "$12.50")
                expectContains(shown.text, "$70")
            }
            let policy = try require(HTTPField.Name("Content-Security-Policy"))
            expectEqual(page.headers[policy]?.contains("frame-ancestors 'none'"), true)
            expectEqual(box.headers[policy]?.contains("frame-ancestors"), false)
            expectNotContains(box.html, "<form")
            expectNil(box.headers[.setCookie])
        }
    }

    @Test(arguments: ["publish", "hide"]) func anOutageDoesNotBringBackAnEarlierVisibility(step: String) async throws {
        let server = try await TestServer()
        try await server.test { client async throws in
            let olga = try await client.user("olga")
            let visitor = Browser(client.client)
            let isDraft = step == "publish"
            let id = try require(try await Self.create(#""draft": \#(isDraft)"#, client, as: olga).json["id"].string)
            try await expectEqual(visitor.open("/causes/\(id)").status, isDraft ? 404 : 200)
            if isDraft {
                try await expectEqual(client.send(.post, "/v1/events/\(id)/publish", as: olga).status, 200)
            } else {
                try await expectEqual(client.send(.post, "/v1/events/\(id)/hide").status, 200)
                // The node learns of it through a page in another language.
                try await expectEqual(Browser(client.client).open("/causes/\(id)?lang=de").status, 404)
            }
            server.backend.failures = .init(noLeader: 1_000)
            for page in ["/causes/\(id)", "/causes/\(id)/total"] {
                try await expectEqual(visitor.open(page).status, 503)
            }
            server.backend.failures = .none
            try await expectEqual(visitor.open("/causes/\(id)").status, isDraft ? 200 : 404)
        }
    }

    @Test func aFixedZoneIsShownWithItsOffsetFromUTC() async throws {
        try await TestServer().test { client async throws in
            let olga = try await client.user("olga")
            let times = [
                "Etc/GMT+5": "1 pm UTC−5.", "Etc/GMT-14": "8 am UTC+14.", "Etc/GMT-0": "6 pm UTC.",
                "Etc/Zulu": "6 pm UTC.",
                "America/New_York": "1 pm New York time.",
            ]
            for (zone, time) in times {
                let made = try await Self.create(
                    #""startsAt": "2026-01-10T18:00:00Z", "timeZone": "\#(zone)""#,
                    client,
                    as: olga
                )
                let page = try await Browser(client.client).open("/events/" + (made.json["id"].string ?? ""))
                expectContains(page.text, time)
            }
        }
    }
}
