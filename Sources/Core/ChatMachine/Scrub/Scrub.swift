import ChatModel
import ClusterModel

/// One step of a scrub, in which a shard's replicas read their files and compare the contents.
///
/// The log holds the progress, so a new leader continues the scrub.
package struct Scrub: Command {
    package enum Step: Hashable, Sendable {
        /// An operator asks for a scrub.
        case request
        /// Every replica hashes its state as of this entry.
        case begin
        /// Damage was found, so the scrub is repeated. The replicas on these nodes differ from the majority and are rebuilt.
        case repair(outliers: [NodeID])
        case agree
        /// No majority agrees, no replica is whole, or repairs do not last.
        case conflict
    }

    package static let kind: CommandKind = .scrub
    package static var introducedIn: FeatureVersion { .fifth }
    package static var awaitsEffects: Bool { false }

    package let shard: ShardID
    package let step: Step

    package init(_ step: Step, of shard: ShardID) {
        self.shard = shard
        self.step = step
    }

    package var shardKey: ShardKey { .shard(self.shard) }
    package var isWellFormed: Bool { true }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.shard)
        switch self.step {
        case .request: writer.write(tag: 1)
        case .begin: writer.write(tag: 2)
        case .repair(let outliers):
            writer.write(tag: 3)
            writer.write(outliers)
        case .agree: writer.write(tag: 4)
        case .conflict: writer.write(tag: 5)
        }
    }

    package init(from reader: inout ByteReader) throws(WireError) {
        self.shard = try reader.read()
        switch try reader.readTag() {
        case 1: self.step = .request
        case 2: self.step = .begin
        case 3: self.step = .repair(outliers: try reader.readArray(bytesEach: 16))
        case 4: self.step = .agree
        case 5: self.step = .conflict
        case let other: throw .unknownKind(UInt64(other), of: "scrub step")
        }
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) {
        var state: ScrubState = machine.scrub
        switch self.step {
        case .request: state.isRequested = true
        case .begin:
            state.isRequested = false
            state.running = ScrubState.Run(index: machine.lastApplied, since: machine.clock)
        case .repair:
            (state.isRequested, state.running, state.repairs) = (true, nil, min(state.repairs, 254) + 1)
        case .agree, .conflict:
            guard state.running != nil else { throw .conflict }
            let result: ScrubState.Result = self.step == .conflict ? .conflict : state.repairs > 0 ? .repaired : .ok
            (state.running, state.repairs) = (nil, 0)
            state.last = ScrubState.Outcome(at: machine.clock, result: result)
        }
        machine.scrub = state
        machine.record(.put(kind: .scrub, key: [], value: state.encoded), &effects)
        effects.scrub = self.step
    }
}
