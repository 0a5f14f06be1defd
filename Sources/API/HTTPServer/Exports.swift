// `import API` is all that a server needs.
@_exported public import APIAccounts
@_exported public import APIBooks
@_exported public import APIConsole
@_exported public import APIDispatch
@_exported public import APIDocumentation
@_exported public import APIFastPath
@_exported public import APIGiving
@_exported public import APIOffice
@_exported public import APIOrganizers
@_exported public import APIPageFramework
@_exported public import APIPositions
@_exported public import APIRequestHandling
@_exported public import APISiteServices
@_exported public import APISpreadsheets
@_exported public import APIStore
@_exported public import APITickets
