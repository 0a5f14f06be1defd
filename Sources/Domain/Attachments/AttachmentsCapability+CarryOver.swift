import DomainCore

/// No file is carried from a rehearsal into the live cluster.
extension AttachmentsCapability: CarryOverProvider {
    package static let droppedTables = ["attachments", "attachment-parts", "unbound-attachments"]
}
