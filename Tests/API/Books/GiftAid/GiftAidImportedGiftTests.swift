import HTTPTypes
import TestAssertions
import Testing

@testable import APITestSupport

@Suite struct GiftAidImportedGiftTests {
    @Test func theNextClaimCountsTheImportedGiftsThatItLeavesOutAndOffersThem() async throws {
        try await GiftAidScene.run { scene, world in
            func book(_ rows: String..., isClaimed: Bool? = nil) async throws {
                let file = (["name,amount,date"] + rows).joined(separator: "\n")
                let path = try await "/v1/imports/" + world.create(world.uri + "/imports?eventId=\(scene.event)", file)
                if let isClaimed {
                    let body = #"{"certifiedElsewhere": \#(isClaimed)}"#
                    try await expectEqual(world.client.send(.patch, path, as: world.owner, body: body).status, 200)
                }
                try await expectEqual(world.post(path + "/confirm", "{}").status, 202)
                try await world.runJobs()
            }
            try await book("Grace Hopper,100,2026-03-01", isClaimed: true)
            let donors = try await world.get(world.uri + "/donors").json["items"].array
            try await scene.declare(require(donors?.first?["donor"]["id"].string))
            try await book("Grace Hopper,200,2026-03-15", isClaimed: false)
            // Tom has no declaration.
            try await book("Grace Hopper,4,2026-01-15", "Grace Hopper,8,2026-02-15", "Tom Shaw,16,2026-02-15")

            let browser = try await world.browser(world.owner)
            let next = "/organizations/\(world.organization)/gift-aid/next-claim"
            try await browser.open(next).text.expect(has: "leaves out 2 imported gifts", "£200.00")
            let period = try await browser.open(next + "?from=2026-02-01")
            period.text.expect(has: "leaves out 1 imported gift that")
            let link = try require(period.html.split(separator: "\"").first { $0.hasSuffix("imported=on") })
            let included = try await browser.open(Browser.unescaped(String(link)))
            included.text.expect(has: "£208.00", lacks: "leaves out")
            try await browser.send(included.form()).text.expect(has: "£208.00")
            try await browser.open(next).text.expect(has: "leaves out 1 imported gift that")
        }
    }
}
