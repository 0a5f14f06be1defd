/// Notifies every admin of a new incident, and deletes obsolete incidents. These jobs share a serial queue.
///
/// `DomainNotifications` has the handler.
package struct IncidentRaised: Job {
    package static let kind = JobKind(77, "incident")

    package let incident: Incident
    package var subject: UInt64 { UInt64(Bucket(of: incident.name + incident.subject).rawValue) }
    package var revision: UInt64 { incident.since.milliseconds }
    package var unknownFields = UnknownFields()

    init(_ incident: Incident) { self.incident = incident }

    package init(from reader: inout RecordReader) throws(RecordError) { incident = try reader.record(1) }

    package func write(to writer: inout RecordWriter) { writer.record(1, incident) }
}
