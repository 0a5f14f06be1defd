import TestAssertions
import Testing

@testable import APIPageFramework

@Suite struct FormMergeTests {
    private static func stored(_ values: [String: String]) -> Form {
        var form = Form(for: .nobody, values)
        form.couple(["start", "zone"])
        return form
    }

    /// Returns a form that has shown some values, as it is sent with others.
    private static func sent(_ values: [String: String], shown: [String: String]) -> Form {
        Form(for: .nobody, values.merging(["baseline": FormBaseline(of: stored(shown)).encoded]) { $1 })
    }

    private static func conflict(_ form: Form, _ values: [String: String]) throws -> Form {
        try require(expectThrows(FormRejection.self) { try form.merged(with: stored(values)) }).form
    }

    @Test func filesAndOtherBoxesMergeOneByOne() throws {
        let form = Self.sent(["file-2": "b", "file-3": "c"], shown: ["file-1": "a", "file-2": "b"])
        let merged = try form.merged(with: Self.stored(["file-1": "a", "file-4": "d"]))
        expectEqual(merged.names(like: "file-*"), ["file-3", "file-4"])
    }

    @Test func aBrowsersLineEndingsAreNoChange() throws {
        let form = Self.sent(["agenda": "a\r\nb"], shown: ["agenda": "a\nb\n"])
        try expectEqual(form.merged(with: Self.stored(["agenda": "c"])).text("agenda"), "c")
    }

    @Test func savingAfterAConflictOverwritesOnlyWhatWasShown() throws {
        let theirs = ["minutes": "theirs", "agenda": "new"]
        let refused = try Self.conflict(Self.sent(["minutes": "mine"], shown: [:]), theirs)
        expectEqual(refused.faults.map(\.savedText), ["theirs"])
        let again = Form(for: .nobody, refused.values)
        let merged = try again.merged(with: Self.stored(theirs))
        expectEqual(merged.text("minutes"), "mine")
        expectEqual(merged.text("agenda"), "new")
        try expectEqual(Self.conflict(again, ["minutes": "later"]).faults.map(\.savedText), ["later"])
    }

    @Test func anotherRefusalDoesNotHideAConflict() throws {
        let theirs = ["minutes": "theirs", "agenda": "new"]
        let shown = Self.sent(["minutes": "mine"], shown: [:]).editing(stored: Self.stored(theirs))
        expectEqual(shown.text("minutes"), "mine")
        expectEqual(shown.text("agenda"), "new")
        try expectEqual(Self.conflict(shown, theirs).faults.map(\.name), ["minutes"])
    }

    @Test func aCombinationOfCoupledFieldsIsReviewed() throws {
        let form = Self.sent(["start": "11", "zone": "UTC"], shown: ["start": "10", "zone": "UTC"])
        let refused = try Self.conflict(form, ["start": "10", "zone": "CET"])
        expectEqual(refused.faults.map(\.name), ["zone"])
        expectEqual(refused.text("start"), "11")
        expectEqual(refused.text("zone"), "CET")
    }

    @Test func aPageOfAnEarlierReleaseOverwritesNothingUnseen() throws {
        let form = Form(for: .nobody, ["version": "1", "name": "Board"])
        try expectEqual(Self.conflict(form, ["name": "Board", "agenda": "new"]).faults.map(\.savedText), ["new"])
    }

    @Test func itemsKeepTheirRowsWhenTheListChanges() {
        let form = Self.sent(["zone1": "A", "zone2": "Renamed", "zone3": "Mine"], shown: ["zone1": "A", "zone2": "B"])
        func rows(_ names: String...) -> FormRows {
            FormRows(names.map { ($0, $0) }, fields: ("zone", "zone"), from: 1, in: form)
        }
        expectEqual(rows("Theirs", "B").stored, [4, 2])
        expectEqual(rows("Theirs", "B").others, [1, 3])
        expectEqual(rows("A", "Renamed", "Mine").stored, [1, 2, 3], "a repeated form adds nothing")
    }
}
