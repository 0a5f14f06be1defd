import Glibc
import Synchronization

/// A log of past and active faults.
final class FaultLog: Sendable {
    /// One fault, from its first effect to its last.
    struct Entry: Sendable {
        let kind: FaultKind
        let what: String
        let beganNs: Int64
        var endedNs: Int64?
    }

    private let entries = Mutex<[Entry]>([])
    private let beganNs = Ledger.now()

    /// Records that a fault has taken effect.
    func began(_ kind: FaultKind, _ what: String) -> Int {
        entries.withLock { entries in
            entries.append(Entry(kind: kind, what: what, beganNs: Ledger.now(), endedNs: nil))
            return entries.count - 1
        }
    }

    func ended(_ index: Int) { entries.withLock { $0[index].endedNs = Ledger.now() } }

    /// Notes a fault that counts only once it is complete.
    func completed(_ kind: FaultKind, _ what: String, beganNs: Int64) {
        entries.withLock { $0.append(Entry(kind: kind, what: what, beganNs: beganNs, endedNs: Ledger.now())) }
    }

    var all: [Entry] { entries.withLock { $0 } }

    func count(_ kind: FaultKind) -> Int { all.count { $0.kind == kind } }

    /// The faults that were active at any point in the interval.
    func goingOn(from: Int64, to: Int64) -> [Entry] {
        all.filter { $0.beganNs <= to && ($0.endedNs ?? .max) >= from }
    }

    /// One line per fault, with seconds since the start.
    var timeline: String {
        all.sorted { $0.beganNs < $1.beganNs }.map { entry in
            let end = entry.endedNs.map { seconds($0 - beganNs) } ?? "…"
            return "\(seconds(entry.beganNs - beganNs)) to \(end)  \(entry.kind.rawValue): \(entry.what)\n"
        }.joined()
    }

    func seconds(at ns: Int64) -> String { seconds(ns - beganNs) }

    private func seconds(_ ns: Int64) -> String {
        let milliseconds = ns / 1_000_000
        let rest = "\(1_000 + milliseconds % 1_000)".dropFirst()
        return "\(milliseconds / 1_000).\(rest) s"
    }
}
