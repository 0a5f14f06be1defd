package import DomainEvents

extension Event {
    /// Whether the gifts that guests have promised can be paid by card. Unlike other gifts, they still can be after the
    /// event has closed.
    package var acceptsPromisedGifts: Bool { status != .cancelled && !isHidden }
}
