import DomainCore
import KVStore

/// The steps of one pass of an erasure, in order.
struct ErasureSteps: Sendable {
    struct Step: Sendable {
        let name: String
        let run: @Sendable (inout ErasureContext) async throws -> [UInt8]?
    }

    let all: [Step]

    init(_ parts: [PersonalDataPart]) {
        var steps: [Step] = []
        var selectors: [UInt8: @Sendable ([UInt8], ErasureContext) async throws -> Bool] = [:]
        for part in parts {
            switch part {
            case .step(let name, let run): steps.append(Step(name: name, run: run))
            case .delete(let prefix):
                let step = Step(name: "table-\(prefix(UserID(1)).table.ordinal)") { context in
                    try await context.visit(under: prefix(context.user), after: context.cursor) { item, context in
                        context.change { $0.delete(item.key) }
                    }
                }
                steps.append(step)
            case .jobs(let kind, let isSelected):
                let previous = selectors.updateValue(isSelected, forKey: kind.rawValue)
                precondition(previous == nil, "two parts drop jobs of kind \(kind.name)")
            case .section, .concealed, .begin: break
            }
        }
        // Last, because the other steps add to the homes that it searches.
        let jobs = Step(name: "jobs") { [selectors] context in
            try await context.dropJobs { kind, content, context in try await selectors[kind]?(content, context) ?? false
            }
        }
        all = steps + [jobs]
        precondition(Set(all.map(\.name)).count == all.count, "two erasure steps have the same name")
    }
}

/// The writes of one commit of an erasure, and its state after that commit.
struct ErasureProgress: Sendable {
    let erasure: Erasure
    var changes: [JobChanges] = []

    func write(in txn: Transaction) async throws {
        for change in changes { try await change(txn) }
        txn.put(erasure, at: erasure.key)
    }
}

extension PersonalData {
    /// Pages without changes need no commit, but a long search should not start over after a crash.
    private static let maxPagesPerCommit = 50

    /// Runs the steps of the running pass until one has changes.
    func advance(_ known: Erasure) async throws -> ErasureProgress {
        var erasure = known
        var index = steps.all.firstIndex { $0.name == erasure.step } ?? 0
        // Another release may have other steps. Starting over is safe.
        if steps.all[index].name != erasure.step { erasure.cursor = nil }
        for _ in 0..<Self.maxPagesPerCommit {
            var context = ErasureContext(erasure, try await services.database.snapshot(), registry)
            erasure.cursor = try await steps.all[index].run(&context)
            erasure.homes = context.homes
            if erasure.cursor == nil { index += 1 }
            guard index < steps.all.count else {
                erasure.endPass(at: context.snapshot.timestamp.instant)
                return ErasureProgress(erasure: erasure, changes: context.changes)
            }
            erasure.step = steps.all[index].name
            if !context.changes.isEmpty { return ErasureProgress(erasure: erasure, changes: context.changes) }
        }
        return ErasureProgress(erasure: erasure)
    }
}
