import DomainCore

extension AttachmentsCapability: CarryOverProvider {
    package static let droppedTables = ["attachments", "attachment-parts", "unbound-attachments"]
}
