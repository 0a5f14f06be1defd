import Glibc
import KVStore
import Raft

/// The location of a trial's store, and the way to crash it.
protocol Scene: AnyObject {
    /// Where the log and the engine are.
    var dataDirectory: String { get }
    /// The crashes that the trial is about; there may be others between them.
    static var crash: Crash { get }
    /// Variables for a writer's environment.
    ///
    /// - Parameter hasAnswered: true when there is something that can be lost.
    func environment(hasAcknowledged: Bool) -> [String]
    /// The first half of a crash, while the writer still runs. The writer is killed shortly afterwards.
    func strike() throws -> Crash
    /// The second half, when no process is left: makes the directory usable again.
    func restore() throws
    /// Releases the trial's resources.
    func leave()
    /// Empties the directory.
    func clear() throws
}

enum Crash: String {
    /// The process dies. Its writes stay in the page cache.
    case kill
    /// Unsynced writes are lost.
    case powerCut = "power cut"
}

/// Crashes writers one after another, and compares the recovered state with their acknowledgements.
struct Trial {
    let scene: any Scene
    let seed: UInt64
    /// The directory for files that are not the store's.
    let notes: String
    /// Whether to start over after a loss instead of stopping.
    let keepsGoing: Bool
    private var random: SplitMix
    private var histories: [PartitionHistory] = []
    private var summary = Summary()
    private var errors: String { "\(notes)/errors" }

    init(scene: any Scene, seed: UInt64, notes: String, keepsGoing: Bool) {
        self.scene = scene
        self.seed = seed
        self.notes = notes
        self.keepsGoing = keepsGoing
        random = SplitMix(seed: seed ^ 0xC4A5)
        forget()
    }

    private mutating func forget() {
        histories = Workload.partitions.map { PartitionHistory(Workload(seed: seed), $0) }
    }

    /// Runs the trial, printing a line a round and a summary. True if nothing was lost.
    mutating func run(rounds: Int) throws -> Bool {
        var crashes = 0
        var round = 0
        while crashes < rounds {
            round += 1
            // A round that ends before its crash still counts as one.
            var kind = type(of: scene).crash
            defer { if kind == type(of: scene).crash { crashes += 1 } }
            do {
                let moment: String
                (kind, moment) = try crash(round)
                let report = try inspect(round)
                summary.add(report)
                say("round \(round): \(kind.rawValue) \(moment); \(report.text)")
            } catch let violation as Violation {
                summary.violations += 1
                say("round \(round): VIOLATION, seed \(seed): \(violation)")
                guard keepsGoing else { break }
                try scene.clear()
                forget()
            }
        }
        say(summary.text(of: crashes, type(of: scene).crash))
        // A few crashes may all come before the first write.
        if rounds >= 10, summary.violations == 0, summary.acknowledged == 0 {
            throw HarnessError("no command was acknowledged, so none could be lost")
        }
        return summary.violations == 0
    }

    // MARK: Crashing

    /// Runs a writer, crashes it, and describes the timing.
    private mutating func crash(_ round: Int) throws -> (Crash, String) {
        let environment = scene.environment(hasAcknowledged: histories.contains { $0.last != nil })
        let writer = try ChildProcess(writerArguments(round), errors: errors, environment: environment)
        var isOver = false
        defer {
            if !isOver {
                writer.kill()
                _ = writer.wait()
            }
        }
        let text: String
        if Int.random(in: 0..<5, using: &random) == 0 {
            // While it recovers, or soon after.
            let time = Duration.microseconds(Int.random(in: 0...40_000, using: &random))
            let deadline = ContinuousClock.now + time
            while ContinuousClock.now < deadline { try listen(to: writer, until: deadline) }
            text = "\(milliseconds(time)) ms after the start"
        } else {
            let time = Duration.microseconds(Int.random(in: 5_000...300_000, using: &random))
            let deadline = try awaitFirstAcknowledgement(of: writer) + time
            while ContinuousClock.now < deadline { try listen(to: writer, until: deadline) }
            text = "\(milliseconds(time)) ms after the first acknowledgement"
        }
        let kind = try scene.strike()
        writer.kill()
        let limit = ContinuousClock.now + .seconds(10)
        while let lines = writer.lines(until: limit) {
            guard ContinuousClock.now < limit else { throw HarnessError("a killed writer's output does not end") }
            for line in lines { try take(line) }
        }
        _ = writer.wait()
        isOver = true
        try scene.restore()
        return (kind, text)
    }

    private func writerArguments(_ round: Int) throws -> [String] {
        var arguments = [try ChildProcess.ownPath(), "write", "--directory", scene.dataDirectory]
        arguments += ["--seed", "\(seed)", "--round", "\(round)"]
        for history in histories {
            arguments += ["--applied", "\(history.model.number)"]
            if let last = history.last { arguments += ["--last", "\(history.partition.rawValue) \(last.text)"] }
        }
        return arguments
    }

    private mutating func awaitFirstAcknowledgement(of writer: ChildProcess) throws -> ContinuousClock.Instant {
        let limit = ContinuousClock.now + .seconds(60)
        while ContinuousClock.now < limit {
            if try listen(to: writer, until: limit) { return .now }
        }
        throw Violation("there was no acknowledgement for 60 s")
    }

    /// Processes the writer's output; true if it contained an acknowledgement.
    @discardableResult
    private mutating func listen(to writer: ChildProcess, until deadline: ContinuousClock.Instant) throws -> Bool {
        guard let lines = writer.lines(until: deadline) else {
            let reason = String(decoding: try readFile(errors), as: UTF8.self)
            throw Violation("the writer has ended by itself: \(reason)")
        }
        var isAcknowledged = false
        for line in lines { isAcknowledged = try take(line) || isAcknowledged }
        return isAcknowledged
    }

    @discardableResult
    private mutating func take(_ text: Substring) throws -> Bool {
        guard let line = WriterLine(text) else { throw HarnessError("unexpected writer output: \(text)") }
        switch line {
        case .ready(let partition, let number, let index):
            try histories[try place(of: partition)].begin(number: number, index: index)
            return false
        case .acknowledged(let partition, let acknowledgement):
            try histories[try place(of: partition)].take(acknowledgement)
            return true
        }
    }

    private func place(of partition: PartitionID) throws -> Int {
        guard let place = histories.firstIndex(where: { $0.partition == partition }) else {
            throw HarnessError("there is no partition \(partition)")
        }
        return place
    }

    // MARK: Inspection

    private mutating func inspect(_ round: Int) throws -> RoundReport {
        let inspection = try Inspection(directory: scene.dataDirectory, seed: seed &+ UInt64(round), notes: notes)
        var report = RoundReport(inspection)
        for place in histories.indices {
            let counts = try histories[place].settle(inspection.partitions[histories[place].partition])
            report.acknowledged += counts.acknowledged
            report.beyond += counts.beyond
        }
        return report
    }
}

/// A duration in milliseconds with one decimal.
func milliseconds(_ duration: Duration) -> String {
    let tenths = Int((duration / .microseconds(100)).rounded())
    return "\(tenths / 10).\(tenths % 10)"
}
