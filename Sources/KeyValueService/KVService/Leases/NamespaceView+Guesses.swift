package import KVStore

/// Taking or releasing an uncontended lock needs no read and no task. The node guesses the lock's state, and the commit
/// validates the guess. A wrong guess changes nothing, and the caller then repeats the request in its general form.
///
/// A free lock is always taken in the first slot, and the commit validates that the other slots have not changed since
/// the node saw them empty. A row that counts a lock's requests would make the guess unnecessary, but every release and
/// expiry would have to maintain it.
extension NamespaceView {
    /// Called once, on any thread. The value is nil if the caller must repeat the request in its general form.
    package typealias GuessReply<Value> = @Sendable (Result<Value?, TransactionError>) -> Void

    /// The same as the default timeout of ``Database/transact(patience:_:)``.
    private static let guessTimeout = Duration.seconds(5)

    /// Makes one attempt to commit a transaction without reads.
    ///
    /// - Returns: The permit to keep until the reply. It is nil, and there is no reply, if the request cannot be admitted
    ///   at once or `build` throws.
    func beginGuess(
        trace: String,
        _ build: (Transaction) throws -> Void,
        reply: @escaping GuessReply<Timestamp>
    ) -> Permit? {
        guard let permit = runtime.admitNow(bytes: 0) else { return nil }
        var isBuilt = false
        guard let prepared = try? database.prepare({ isBuilt = (try? build($0)) != nil }), isBuilt else { return nil }
        let isStarted = database.commit(prepared, patience: Self.guessTimeout, trace: trace) { [runtime] result in
            switch result {
            case .success(let timestamp):
                runtime.noteSuccess()
                reply(.success(timestamp))
            // The general form may find that it can use a reserve of the disks.
            case .failure(.refused), .failure(.conflict), .failure(.snapshotTooOld), .failure(.diskFull):
                reply(.success(nil))
            case .failure(let error): reply(.failure(error))
            }
        }
        return isStarted ? permit : nil
    }
}
