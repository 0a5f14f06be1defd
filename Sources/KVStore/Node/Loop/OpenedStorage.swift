import Raft

/// An error that prevented a store loop from starting.
public enum StoreLoopError: Error, Hashable, Sendable {
    /// The log directory is inaccessible.
    case disk(DiskError)
    /// The log cannot be opened.
    case log(LogError)
    /// The engine has data but the log is missing. The node has lost its votes and acknowledgements and must not start.
    case logMissing
    /// The log and the engine together lack acknowledged writes, and there is no other node. It has the log's last
    /// damage, if any.
    case beyondRepair(LogDamage?)
    /// The engine cannot be opened.
    case engine(EngineError)
    /// The store cannot be recovered from the log and the engine.
    case store(StoreError)
}

extension StoreLoopError: CustomStringConvertible {
    /// The problem and its remedy, for an operator.
    public var description: String {
        switch self {
        case .disk(let error): "the log's directory cannot be used: \(error)"
        case .log(let error): "\(error)"
        case .logMissing:
            "there is data but no log: this node has lost its Raft state and must not start; restore the log "
                + "directory exactly as the node left it, never an older copy, or run `galactl node replace`. "
                + "The others keep running as long as they are a majority"
        case .beyondRepair(let damage?): "the log has lost writes, and no other node has them: \(damage)"
        case .beyondRepair(nil): "the tables do not match the log, and no other node has the missing writes"
        case .engine(.corruption(let text)), .engine(.inputOutput(let text)): "the tables cannot be opened: \(text)"
        case .engine(.noSpace(let text)): "the disk of the data directory is full: free some space on it (\(text))"
        case .engine(let error): "the engine cannot be opened: \(error)"
        case .store(let error): "the store cannot be started: \(error)"
        }
    }
}

/// A node's log and engine, opened or newly created.
struct OpenedStorage {
    let directory: any DiskDirectory
    let log: WriteAheadLog
    let found: LogRecovery?
    let engine: any Engine

    init(
        of node: NodeID,
        peers: [NodeID],
        _ environment: Environment,
        _ options: StoreLoopOptions
    ) throws(StoreLoopError) {
        do throws(DiskError) { directory = try environment.storage.logDirectory() } catch { throw .disk(error) }
        let opened = try Self.openLog(in: directory, options.log)
        if OnlyCopy.isHeld(by: node, peers: peers, logDirectory: directory) {
            try OnlyCopy.check(opened?.recovery, in: environment.storage)
        }
        engine = try Self.openEngine(environment)
        if let opened {
            log = opened.log
            found = opened.recovery
            return
        }
        guard try Self.isEmpty(engine) else { throw .logMissing }
        found = nil
        do throws(LogError) {
            let identity = environment.entropy.next()
            log = try WriteAheadLog.create(in: directory, identity: identity, options: options.log)
        } catch {
            throw .log(error)
        }
    }

    private static func openLog(
        in directory: any DiskDirectory,
        _ options: LogOptions
    ) throws(StoreLoopError) -> (log: WriteAheadLog, recovery: LogRecovery)? {
        do throws(LogError) {
            return try WriteAheadLog.open(in: directory, options: options)
        } catch {
            guard error == .missing else { throw .log(error) }
            return nil
        }
    }

    private static func openEngine(_ environment: Environment) throws(StoreLoopError) -> any Engine {
        do throws(EngineError) { return try environment.storage.openEngine() } catch { throw .engine(error) }
    }

    private static func isEmpty(_ engine: any Engine) throws(StoreLoopError) -> Bool {
        do throws(EngineError) {
            return try !engine.iterator(over: nil, caching: .bypass).seekToFirst()
        } catch {
            throw .engine(error)
        }
    }
}
