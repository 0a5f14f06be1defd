import Hummingbird
import PaymentSandbox

extension GatewayRoutes {
    func addEndpoints(to router: Router<BasicRequestContext>) {
        router.post("/v1/webhook_endpoints") { request, _ in
            let form = try await form(request, ["url", "enabled_events", "api_version", "description", "metadata"])
            guard let url = try form.url("url") else { throw StripeError.missingParameter("url") }
            let events = form.list("enabled_events")
            if events.isEmpty { throw StripeError.missingParameter("enabled_events") }
            return try await perform(.createEndpoint(url: url, events: events), request)
        }
        router.get("/v1/webhook_endpoints/{id}") { request, context in
            try await retrieve(request, context) { id, book, _ in
                book.endpoints.first { $0.id == id }.map { renderer.endpoint($0) }
            }
        }
        router.post("/v1/webhook_endpoints/{id}") { request, context in
            let form = try await form(request, ["url", "enabled_events", "disabled", "description", "metadata"])
            let events = form.list("enabled_events")
            let command = SandboxCommand.updateEndpoint(
                try context.parameters.require("id"),
                url: try form.url("url"),
                events: events.isEmpty ? nil : events,
                isEnabled: form["disabled"].map { $0.lowercased() == "false" }
            )
            return try await perform(command, request)
        }
        router.delete("/v1/webhook_endpoints/{id}") { request, context in
            try authorize(request)
            return try await perform(.deleteEndpoint(try context.parameters.require("id")), request)
        }
    }
}
