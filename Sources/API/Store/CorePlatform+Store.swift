import APISharedServices
package import KVService

extension CorePlatform {
    /// Run it as one of the process's services.
    package var namespaces: NamespaceService { registry[NamespaceService.self] }
    package var restoreGate: RestoreGate { registry[RestoreGate.self] }
    /// Run it as one of the process's services.
    package var backupMonitor: BackupMonitor { registry[BackupMonitor.self] }
    /// The result of this node's latest verification.
    package var verified: VerificationResult { registry[VerificationResult.self] }
    /// The maintenance tasks. Run them as one of the process's services.
    package var maintenance: MaintenanceService { registry[MaintenanceService.self] }
    /// The background job workers. Run them as one of the process's services.
    package var work: JobService { registry[JobService.self] }
}
