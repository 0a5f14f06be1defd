import ArgumentParser
import Glibc

/// Options shared by all commands.
struct StageOptions: ParsableArguments {
    @Option(help: "Seed for the run. By default a random seed is chosen and printed.")
    var seed: UInt64?

    @Option(help: ArgumentHelp("Directory with gala and galactl.", valueName: "directory"))
    var binaries = ".build/release"

    @Flag(help: "Keep the logs and history even if the run passes.")
    var keep = false

    @Flag(help: "Use the loopback interface and inject only process faults.")
    var loopback = false

    /// The environment of a run.
    struct Stage {
        let directory: String
        let isolation: Enclosure.Isolation
        let binaries: ClusterFiles.Binaries
        let seed: UInt64

        /// A new cluster that serves.
        func cluster(
            nodeCount: Int = ClusterFiles.founders.count,
            hasFakeClock: Bool = false,
            coldDisk: ColdDisk? = nil
        ) async throws -> Cluster {
            var files = try ClusterFiles(
                directory: directory,
                binaries: binaries,
                isolation: isolation,
                nodeCount: nodeCount
            )
            files.coldDisk = coldDisk
            let cluster = try Cluster(files, hasFakeClock: hasFakeClock)
            do {
                try await cluster.begin()
            } catch {
                await cluster.end()
                throw error
            }
            return cluster
        }
    }

    /// Runs `body` and cleans up.
    ///
    /// - Parameter body: Returns the exit code. It must stop everything that it starts.
    func play(_ body: (Stage) async throws -> ExitCode) async throws {
        let isolation: Enclosure.Isolation
        let directory: WorkingDirectory
        let code: ExitCode
        do {
            if loopback {
                WorkingDirectory.removeLeftovers()
                isolation = .loopback("as requested")
            } else {
                if Enclosure.outerProcess == getpid() { WorkingDirectory.removeLeftovers() }
                isolation = try Enclosure.enter()
            }
            Interruption.prepare()
            if case .loopback(let reason) = isolation {
                say("on the loopback interface, with faults of processes only: \(reason)")
            }
            let binaries = try ClusterFiles.Binaries(directory: absolute(binaries))
            directory = try WorkingDirectory()
            do {
                let seed = seed ?? UInt64.random(in: 0..<1 << 32)
                code = try await body(
                    Stage(directory: directory.path, isolation: isolation, binaries: binaries, seed: seed)
                )
            } catch let violation as Violation {
                say("VIOLATION: \(violation)")
                code = Exit.violation
            } catch {
                directory.keep()
                printError("chaos: files are kept in \(directory.path)")
                throw error
            }
        } catch let harnessError as HarnessError {
            printError("chaos: the harness does not work: \(harnessError)")
            throw Exit.harnessError
        }
        if code != .success || keep {
            directory.keep()
            say("logs and history are in \(directory.path)")
        } else {
            directory.remove()
        }
        if Interruption.isRequested { throw ExitCode(130) }
        if code != .success { throw code }
    }

    /// Runs `body` on a new cluster and then stops the cluster.
    ///
    /// - Parameter body: Returns the exit code. It must stop everything that it starts.
    func playOnCluster(_ body: (Cluster, Stage) async throws -> ExitCode) async throws {
        try await play { stage in
            say("seed \(stage.seed)")
            let cluster = try await stage.cluster()
            do {
                let code = try await body(cluster, stage)
                await cluster.end()
                return code
            } catch {
                await cluster.end()
                throw error
            }
        }
    }

    private func absolute(_ path: String) -> String {
        guard let full = realpath(path, nil) else { return path }
        defer { free(full) }
        return String(cString: full)
    }
}
