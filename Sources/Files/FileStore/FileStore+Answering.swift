import ChatModel
import ClusterActors
import ClusterModel
import FileChunks

extension FileStore {
    /// The other nodes' calls. They begin on event loops and are answered by the threads of the disk.
    func answerCalls(of system: ClusterActorSystem, _ place: FilePlace) {
        let chunks = self.chunks
        system.registerDirectCall(.filesKeep) { (_, parcel: ChunkParcel, answer) in
            guard self.target == nil else { return self.putInBucket(parcel, answer) }
            chunks.put(parcel.bytes, of: parcel.shard) { Self.answer($0, by: answer) { $0 } }
        }
        system.registerDirectCall(.filesFetch) { (_, name: ChunkName, answer) in
            chunks.get(name.digest, of: name.shard) { found in
                if case .success(nil) = found, self.bucket != nil { return self.fetchFromBucket(name, answer) }
                Self.answer(found, by: answer) { ChunkBytes($0) }
            }
        }
        system.registerDirectCall(.filesHave) { (_, list: ChunkList, answer) in
            chunks.has(list.chunks.map { ($0.digest, Int($0.size)) }, of: list.shard) { found in
                if case .success(let has) = found, let target = self.target {
                    return Self.look(for: list, has, in: target, answer)
                }
                Self.answer(found, by: answer) { ChunkAnswers($0) }
            }
        }
        system.registerDirectCall(.filesPlace) { (_, _: FilePlaceQuestion, answer) in answer.answer(place) }
        system.registerDirectCall(.filesLeft) { (_, _: FilesLeftQuestion, answer) in
            chunks.hasAny { Self.answer($0, by: answer) { FilesLeftAnswer(hasFiles: $0) } }
        }
    }

    // Callers bound what is under way, as for the disk.

    private func putInBucket(_ parcel: ChunkParcel, _ answer: CallAnswer) {
        Task {
            guard let digest = try? await self.chunks.digest(of: parcel.bytes) else {
                return Self.fail(answer, .failed)
            }
            switch await self.keep(parcel.bytes, digest, of: parcel.shard, on: self.node) {
            case .kept: answer.answer(digest)
            case .full: Self.fail(answer, .diskFull)
            case .failed: Self.fail(answer, .failed)
            }
        }
    }

    private func fetchFromBucket(_ name: ChunkName, _ answer: CallAnswer) {
        Task {
            // The size is not looked at.
            let chunk = FileChunk(digest: name.digest, size: 0)
            answer.answer(ChunkBytes(await self.readBucket(chunk, of: name.shard)))
        }
    }

    /// Looks in the bucket for what the disk lacks, some chunks at a time.
    private static func look(for list: ChunkList, _ has: [Bool], in bucket: ChunkBucket, _ answer: CallAnswer) {
        Task {
            var has = has
            let lacking = has.indices.filter { !has[$0] }
            for start in stride(from: 0, to: lacking.count, by: 32) {
                let found = await withTaskGroup(of: (Int, Bool)?.self) { tasks in
                    for place in lacking[start...].prefix(32) {
                        tasks.addTask {
                            (try? await bucket.has(list.chunks[place], of: list.shard)).map { (place, $0) }
                        }
                    }
                    return await tasks.reduce(into: []) { $0.append($1) }
                }
                for answered in found {
                    guard let (place, isThere) = answered else { return Self.fail(answer, .failed) }
                    has[place] = isThere
                }
            }
            answer.answer(ChunkAnswers(has))
        }
    }

    private static func answer<Value, Reply: Wire>(
        _ result: Result<Value, ChunkError>, by answer: CallAnswer, _ reply: (Value) -> Reply
    ) {
        switch result {
        case .success(let value): answer.answer(reply(value))
        case .failure(let error):
            Self.fail(answer, error == .diskFull ? .diskFull : .failed)
        }
    }

    private static func fail(_ answer: CallAnswer, _ fault: ChunkFault) {
        answer.fail(.application(code: fault.code, detail: fault.detail))
    }
}
