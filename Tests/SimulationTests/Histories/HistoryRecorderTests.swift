import Simulation
import TestAssertions
import Testing

@Suite struct HistoryRecorderTests {
    private let get = RegisterOperation(key: "x", action: .get)
    private let put = RegisterOperation(key: "x", action: .put("1"))

    @Test func keepsOperationsInCallOrderWithTheirResults() {
        var recorder = HistoryRecorder<RegisterOperation>()
        let first = recorder.begin(client: 1, operation: put, at: 10)
        let second = recorder.begin(client: 2, operation: get, at: 20)
        recorder.finish(second, response: .value("1"), at: 30)
        recorder.finish(first, response: .done, at: 40)
        expectEqual(
            recorder.history.entries,
            [
                .init(client: 1, operation: put, callNs: 10, completion: .init(response: .done, returnNs: 40)),
                .init(client: 2, operation: get, callNs: 20, completion: .init(response: .value("1"), returnNs: 30)),
            ]
        )
    }

    @Test func leavesTheOutcomeOfAnUnfinishedOperationUnknown() {
        var recorder = HistoryRecorder<RegisterOperation>()
        _ = recorder.begin(client: 1, operation: put, at: 10)
        expectEqual(recorder.history.entries.map(\.completion), [nil])
        expectEqual(recorder.history.unknownCount, 1)
    }

    @Test func keepsTheOrderOfSimultaneousEvents() {
        var recorder = HistoryRecorder<RegisterOperation>()
        let write = recorder.begin(client: 1, operation: put, at: 5)
        recorder.finish(write, response: .done, at: 5)
        let read = recorder.begin(client: 1, operation: get, at: 5)
        recorder.finish(read, response: .value(nil), at: 5)
        expectEqual(recorder.history.entries.map(\.callNs), [5, 7])
        expectEqual(recorder.history.entries.map { $0.completion?.returnNs }, [6, 8])
        expectEqual(RegisterLinearizability(of: recorder.history).verdict, .notLinearizable)
    }

    @Test func rejectsAClientWithAPendingOperation() async {
        await #expect(processExitsWith: .failure) {
            var recorder = HistoryRecorder<RegisterOperation>()
            _ = recorder.begin(client: 1, operation: .init(key: "x", action: .get), at: 1)
            _ = recorder.begin(client: 1, operation: .init(key: "x", action: .get), at: 2)
        }
    }

    @Test func rejectsAResultOfAnotherKind() async {
        await #expect(processExitsWith: .failure) {
            var recorder = HistoryRecorder<RegisterOperation>()
            let handle = recorder.begin(client: 1, operation: .init(key: "x", action: .get), at: 1)
            recorder.finish(handle, response: .done, at: 2)
        }
    }

    @Test func rejectsASecondResult() async {
        await #expect(processExitsWith: .failure) {
            var recorder = HistoryRecorder<RegisterOperation>()
            let handle = recorder.begin(client: 1, operation: .init(key: "x", action: .get), at: 1)
            recorder.finish(handle, response: .value(nil), at: 2)
            recorder.finish(handle, response: .value(nil), at: 3)
        }
    }
}
