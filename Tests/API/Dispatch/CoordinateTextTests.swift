import Domain
import Raft
import TestAssertions
import Testing

@testable import APIDispatch

@Suite struct CoordinateTextTests {
    private static let zurich = [
        "47.3769, 8.5417", "47.3769,8.5417", " 47.3769 8.5417 ", "47.3769;8.5417", "(47.3769, 8.5417)",
        "47,3769 8,5417", "47,3769, 8,5417", "47,3769,8,5417", "+47.3769 / +8.5417", "47.37690004, 8.54169996.",
        "47.3769° N, 8.5417° E", "N47.3769 E8.5417", "8.5417E 47.3769N", "lat: 47.3769, lng: 8.5417",
        "Longitude 8.5417 Latitude 47.3769", "47°22'36.84\"N 8°32'30.12\"E", "47° 22′ 36,84″ N, 8° 32′ 30,12″ E",
        "N 47° 22.614' E 008° 32.502'", "47 22 36.84 8 32 30.12", "geo:47.3769,8.5417,408;u=10", "geo: 47.3769, 8.5417",
        "geo:0,0?q=47.3769,8.5417(Home)", "https://www.google.com/maps/@47.3769,8.5417,17z",
        "https://www.google.com/maps/place/Zurich/@47.1,8.1,12z/data=!3m1!4b1!8m2!3d47.3769!4d8.5417!16s%2Fg?entry=ttu",
        "https://www.google.com/maps/place/47%C2%B022'36.84%22N+8%C2%B032'30.12%22E/@47.1,8.1,17z",
        "https://www.google.com/maps/search/?api=1&query=47.3769%2C8.5417", "maps.google.com/?q=47.3769,+8.5417",
        "I am here: https://maps.apple.com/?q=Dropped%20Pin&ll=47.3769,8.5417",
        "https://www.openstreetmap.org/?mlat=47.3769&mlon=8.5417#map=12/47.1/8.1",
        "https://www.openstreetmap.org/#map=17/47.3769/8.5417&layers=C",
        "https://www.bing.com/maps?cp=47.3769~8.5417&lvl=16",
    ]

    @Test func aPlaceIsReadHoweverItIsWritten() {
        let read = { (text: String) in (try? CoordinateText.read(text).get())?.description }
        for text in Self.zurich { expectEqual(read(text), "47.3769, 8.5417", "\(text)") }
        for text in ["-0.5, -70.25", "−0.5 –70.25", "0°30'S 70°15'W", "-0 30 -70 15", "W 70.25 S 0.5"] {
            expectEqual(read(text), "-0.5, -70.25", "\(text)")
        }
        expectEqual(read("47,8"), "47, 8")
        expectEqual(read("90, -179.999999"), "90, -179.999999")
    }

    @Test func anythingElseIsRefusedWithItsReason() {
        let cases: [(CoordinateText.Failure, [String])] = [
            (
                .unreadable,
                [
                    "", "9 Mill Lane", "47.3769", "1 2 3", "47,3,8", "47N 8S", "47 61 8 0", "-47N 8E", "1.2.3 4",
                    "nan inf",
                ]
            ),
            (.linkWithoutCoordinates, ["https://maps.app.goo.gl/Ab12Cd34", "geo:0,0?q=Mill+Lane"]),
            (.latitudeOutOfRange, ["151.2, -33.8"]), (.longitudeOutOfRange, ["47, 180.1"]),
        ]
        for (failure, texts) in cases {
            for text in texts { expectEqual(CoordinateText.read(text), .failure(failure), "\(text)") }
        }
    }

    @Test func mutatedTextNeverTrapsAndAResultReadsBackTheSame() throws {
        var random = SeededGenerator(seed: 1)
        let characters = Array(Self.zurich.joined() + "½٣\u{301}👩‍👧-")
        var accepted = 0
        for _ in 0..<1_500 {
            var text = Array(try require(Self.zurich.randomElement(using: &random)))
            for _ in 0..<Int.random(in: 1...4, using: &random) {
                let start = Int.random(in: 0...text.count, using: &random)
                let end = min(text.count, start + Int.random(in: 0...3, using: &random))
                text.replaceSubrange(start..<end, with: [characters.randomElement(using: &random) ?? " "])
            }
            guard case .success(let point) = CoordinateText.read(String(text)) else { continue }
            accepted += 1
            expectEqual(CoordinateText.read(point.description), .success(point))
        }
        expectComparison(accepted, >, 100)
    }

    @Test func theMapPointsAcrossTheDateLine() throws {
        let place = try require(GeoPoint(latitude: 0, longitude: 179.999))
        let helper = try require(GeoPoint(latitude: 0, longitude: -179.999))
        expectEqual(OrderMap.offset(of: helper, from: place), "220 m east of the location")
        let map = OrderMap(place, helper: ("Ivo", helper), requester: nil)
        expectEqual(map.rings.map(\.label), ["300 m", "200 m", "100 m"])
        expectEqual(map.markers.map { [$0.x, $0.y] }, [[133, 0]])
    }
}
