package import Crypto

/// Finds a way to a checkpoint whose files are all intact. The continuous backup and every command that reads a history
/// use it, so they agree on what is restorable.
package struct RestorePlanner: Sendable {
    /// Reads and checks one file.
    struct Check: Sendable {
        let piece: HistoryIndex.Piece
        let run: @Sendable () throws -> Void
    }

    private static let concurrentChecks = 8

    let history: BackupHistory
    let key: SymmetricKey?

    package init(_ history: BackupHistory, key: SymmetricKey?) {
        self.history = history
        self.key = key
    }

    /// Reads the last intact checkpoint at or before a timestamp.
    ///
    /// - Parameter approve: Sees each plan before it is read, with the damage that ended the previous one. It throws to
    ///   refuse.
    package func chain(
        at timestamp: UInt64,
        in listed: HistoryIndex,
        reader: HistoryReader,
        approve: (HistoryIndex.Plan, _ damage: [String]) throws -> Void
    ) throws -> BackupChain {
        var index = listed
        var problems = [String]()
        while let plan = index.plan(at: timestamp) {
            try approve(plan, problems)
            do {
                return try reader.chain(for: plan).verified(progress: reader.keysProgress)
            } catch {
                let found = try damage(in: plan)
                guard !found.isEmpty else { throw error }
                index = index.removing(Set(found.map(\.piece)))
                problems = found.map(\.text)
            }
        }
        let conclusion = "history \(history.id) has no intact full backup at or before \(listed.text(of: timestamp))"
        throw Failure.failed((problems + [conclusion]).joined(separator: "\n"))
    }

    /// Reads every file of a plan, and describes the bad ones.
    package func problems(in plan: HistoryIndex.Plan) throws -> [String] { try damage(in: plan).map(\.text) }

    private func damage(in plan: HistoryIndex.Plan) throws -> [(piece: HistoryIndex.Piece, text: String)] {
        try checks(of: plan).batches(of: Self.concurrentChecks).flatMap { batch in
            try zip(batch, batch.mapOnThreads { check in Result { try problem(check) } }).compactMap { check, result in
                try result.get().map { (check.piece, $0) }
            }
        }
    }

    /// Returns a check for each file that a restore reads, the manifest first.
    func checks(of plan: HistoryIndex.Plan, includingFullData: Bool = true) throws -> [Check] {
        let full = HistoryIndex.Piece.full(plan.full)
        var checks = [Check(piece: full) { _ = try history.openFull(at: plan.full, key: key) }]
        if includingFullData, try problem(checks[0]) == nil {
            let folder = try history.openFull(at: plan.full, key: key)
            checks = folder.manifest.files.indices.map { file in
                Check(piece: full) { _ = try folder.rows(ofFile: file) }
            }
        }
        for checkpoint in plan.checkpoints {
            checks += checkpoint.fileNames.map { name in
                Check(piece: .checkpoint(checkpoint)) { _ = try history.read(name, key: key) }
            }
        }
        return checks
    }

    /// Returns nil if the file is intact. A file is damaged if it fails twice while its history can be listed.
    ///
    /// - Throws: If the destination is not available or refuses the read, which says nothing about the file.
    func problem(_ check: Check) throws -> String? {
        var problem = ""
        for _ in 0..<2 {
            guard case .failure(let damage) = try Failure.verdict(of: check.run) else { return nil }
            problem = damage.description
            _ = try history.storage.names()
        }
        return problem
    }

    /// Lists the files from a full backup to a checkpoint, without reading their content.
    ///
    /// - Returns: The plan, or else the description of a file that it lacks.
    func list(from full: UInt64, to timestamp: UInt64) throws -> Result<HistoryIndex.Plan, Failure> {
        let names = try history.logNames(from: full)
        let index = HistoryIndex(fulls: [full], checkpoints: names.compactMap { Checkpoint(name: $0) })
        guard let plan = index.plan(at: timestamp), plan.timestamp == timestamp else {
            let last = index.text(of: index.plan(at: timestamp)?.timestamp ?? full)
            return .failure(.failed("\(history.log.location) lacks the checkpoint after \(last)"))
        }
        if let name = Set(plan.checkpoints.flatMap(\.fileNames)).subtracting(names).min() {
            return .failure(.failed("\(history.log.path(of: name)) is missing"))
        }
        guard let folder = try? history.openFull(at: full, key: key) else {
            let manifest = try checks(of: plan, includingFullData: false)[0]
            return try problem(manifest).map { .failure(.failed($0)) } ?? .success(plan)
        }
        let missing = Set(folder.manifest.files.map(\.name)).subtracting(try folder.storage.names()).min()
        return missing.map { .failure(.failed("\(folder.storage.path(of: $0)) is missing")) } ?? .success(plan)
    }
}

extension HistoryIndex.Plan {
    /// Whether it has checkpoints from below feature level 5. Only those lack the clock's time.
    package var hasEarlyCheckpoints: Bool { checkpoints.contains { $0.clockMilliseconds == nil } }
}
