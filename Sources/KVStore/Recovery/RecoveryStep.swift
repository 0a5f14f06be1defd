import Raft

/// A request from the node that conducts a recovery to a survivor. Each can be repeated or arrive late.
///
///     survey      1  count │ lost node …
///     declare     2  length │ declaration
///     vote        3  count │ takeover …
///     take over   4  count │ takeover …
///     record      5  length │ topology
///
/// The response to a survey is a ``NodeSurvey``, and to the others a ``NodeResponse`` with an outcome.
enum RecoveryStep: Hashable, Sendable {
    case survey(lost: [NodeID])
    case declare(RecoveryDeclaration)
    case vote([Takeover])
    case takeOver([Takeover])
    /// Asks the meta partition's leader to replace all records of nodes and replicas.
    case record(Topology)

    var encoded: [UInt8] {
        var bytes: [UInt8] = []
        switch self {
        case .survey(let lost):
            bytes.append(1)
            bytes.appendNodes(lost)
        case .declare(let declaration):
            bytes.append(2)
            bytes.appendString(declaration.encoded[...])
        case .vote(let takeovers):
            bytes.append(3)
            Takeover.encode(takeovers, into: &bytes)
        case .takeOver(let takeovers):
            bytes.append(4)
            Takeover.encode(takeovers, into: &bytes)
        case .record(let topology):
            bytes.append(5)
            bytes.appendString(topology.encoded[...])
        }
        return bytes
    }

    init(encoded bytes: ArraySlice<UInt8>) throws(FieldError) {
        var reader = FieldReader(bytes)
        switch try reader.byte("step") {
        case 1: self = .survey(lost: try reader.nodes("lost nodes"))
        case 2:
            self = .declare(try RecoveryDeclaration(encoded: try reader.string("declaration", upTo: reader.remaining)))
        case 3: self = .vote(try Takeover.list(from: &reader))
        case 4: self = .takeOver(try Takeover.list(from: &reader))
        case 5: self = .record(try Topology(encoded: try reader.string("topology", upTo: reader.remaining)))
        default: throw FieldError("step", "is unknown in this version")
        }
        try reader.skipLaterFields()
    }
}

extension Takeover {
    fileprivate static func encode(_ takeovers: [Takeover], into bytes: inout [UInt8]) {
        bytes.appendNumber(takeovers.count)
        for takeover in takeovers {
            bytes.appendNumber(takeover.replicas.count)
            for replica in takeover.replicas { replica.encode(into: &bytes) }
        }
    }

    fileprivate static func list(from reader: inout FieldReader) throws(FieldError) -> [Takeover] {
        var takeovers: [Takeover] = []
        for _ in 0..<(try reader.count("takeovers", upTo: reader.remaining)) {
            var replicas: [ReplicaSurvey] = []
            for _ in 0..<(try reader.count("replicas", upTo: reader.remaining)) {
                replicas.append(try ReplicaSurvey(from: &reader))
            }
            guard let takeover = Takeover(among: replicas) else { throw FieldError("replicas", "must have a log") }
            takeovers.append(takeover)
        }
        return takeovers
    }
}
