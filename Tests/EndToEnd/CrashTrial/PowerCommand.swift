import ArgumentParser
import Glibc

/// Cuts the power of a file system, which loses unsynced writes.
struct PowerCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "power",
        abstract: "Repeatedly simulates a power cut and checks that acknowledged writes survive.",
        discussion: """
            The store runs on its own ext4 image, mounted through a loop device, which needs root. With --lying, \
            every writer that starts on acknowledged data preloads a library that turns fsync and fdatasync into \
            no-ops; the trial must then detect data loss.
            The mounts are in a private namespace, so they disappear with the trial's last process, however it exits.
            """
    )

    @OptionGroup var options: TrialOptions

    @Option(help: "A library to preload into the writer; see lying-sync.c.")
    var lying: String?

    @Flag(help: .hidden)
    var hasOwnNamespace = false

    func run() throws {
        guard geteuid() == 0 else {
            printError("crash-trial: SKIPPED: cutting the power of a file system needs root")
            throw Exit.skipped
        }
        guard hasOwnNamespace else { return try enterOwnNamespace() }
        try options.run { directory in
            PowerScene(try LoopDisk(directory: directory), lying: lying, seed: options.seed)
        }
    }
}

extension PowerCommand {
    /// Re-executes this program in a private mount namespace.
    private func enterOwnNamespace() throws {
        var arguments = ["unshare", "--mount", "--propagation", "private", try ChildProcess.ownPath()]
        arguments += CommandLine.arguments.dropFirst() + ["--has-own-namespace"]
        var argv = arguments.map { strdup($0) } + [nil]
        execvp("unshare", &argv)
        printError("crash-trial: cannot start unshare: \(String(cString: strerror(errno)))")
        throw Exit.harnessError
    }
}

/// A store on a file system whose power can be cut.
private final class PowerScene: Scene {
    static let crash = Crash.powerCut
    private let disk: LoopDisk
    private let lying: [String]
    private var random: SplitMix
    private var isCut = false

    var dataDirectory: String { "\(disk.mountPoint)/data" }

    init(_ disk: LoopDisk, lying library: String?, seed: UInt64) {
        self.disk = disk
        random = SplitMix(seed: seed)
        lying = library.map { ["LD_PRELOAD=\($0)", "LYING_DIRECTORY=\(disk.mountPoint)/"] } ?? []
    }

    /// The first writers get real syncs, so that there is data to lose.
    func environment(hasAcknowledged: Bool) -> [String] { hasAcknowledged ? lying : [] }

    /// Sometimes only the process dies. Data that its successor recovers from the page cache must survive the next
    /// power cut, although only recovery has synced it.
    func strike() throws -> Crash {
        isCut = Int.random(in: 0..<3, using: &random) > 0
        guard isCut else { return .kill }
        try disk.cutPower()
        // The writer briefly sees a failing disk, and must not mistake that for success.
        usleep(UInt32.random(in: 0...10_000, using: &random))
        return .powerCut
    }

    func restore() throws {
        guard isCut else { return }
        try disk.unmount()
        try disk.mount()
    }

    /// The image is kept for inspection.
    func leave() { try? disk.unmount() }

    func clear() throws { try removeTree(dataDirectory) }
}
