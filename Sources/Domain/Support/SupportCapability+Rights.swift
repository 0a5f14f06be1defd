package import DomainAccounts
package import DomainCore

extension SupportCapability: RightsProvider {
    package static let grants = [
        Grant("support-organization-cases", endsWith: [.removal], jobs: [SupportFact.kind]),
        Grant("support-agent-replies", endsWith: [.block, .removal]),
    ]

    package static let unconditionalJobs = [
        SupportCase.timer.kind, SupportMergeIndexing.kind, SupportRenameIndexing.kind, SupportRequesterIndexing.kind,
        SupportCaseErasure.kind, SupportMailFailure.kind,
    ]

    package static func rightsSweeps(_ registry: ServiceRegistry) -> [RightsSweep] {
        [SupportHandover.sweep(registry[SupportCases.self].settings)]
    }
}
