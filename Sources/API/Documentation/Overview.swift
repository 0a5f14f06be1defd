import APISiteServices

/// Conventions that apply to all routes, for the OpenAPI document and the HTML reference. Backticks mark inline code,
/// and a four-space indent marks a code block.
enum Overview {
    struct Section: Sendable {
        let title: String
        let text: String
    }

    static let sections = [
        Section(
            title: "Tokens",
            text: """
                `POST /v1/users` signs up, `POST /v1/sessions` logs in and returns an `accessToken`. Send it with each request:

                    Authorization: Bearer eyJhbGciOi…

                It is valid for `expiresIn` seconds. `POST /v1/sessions/refresh` exchanges the single-use \
                `refreshToken` for a new pair. Where a token is optional, an invalid one is still rejected.

                A program sends the secret of an API key, `gala_…`, in the same header. A key belongs to one \
                namespace, one organization or the cluster, and works only on routes that list one of its scopes.
                """
        ),
        Section(
            title: "Values",
            text: """
                Bodies are JSON in UTF-8. IDs are 64-bit numbers encoded as strings. Money is an integer number of \
                minor units with an ISO 4217 currency code: `{"amount": 1250, "currency": "USD"}` is 12.50 dollars. \
                Times are RFC 3339 and are returned in UTC. Unknown and duplicate members are rejected. A member may \
                be `null` only if its schema allows that. It then counts as absent, but most `PATCH` routes remove \
                the member. A later release may add members to a response, and values to a member such as `status`.
                """
        ),
        Section(
            title: "Errors",
            text: """
                Every error is `application/problem+json` (RFC 9457). Rely on `code`; `title` and `detail` are for display. \
                `errors` lists validation errors, each with a `pointer` into the body or a `parameter` name:

                    {"type": "urn:gala:problem:invalid", "title": "The request contains invalid values.", "status": 422,
                     "code": "invalid", "errors": [{"pointer": "/name", "code": "too-short",
                     "detail": "must have at least 1 characters"}], "requestId": "q2mOyWZf1nYh0Zb3"}

                A problem may have additional members. Handle an unknown `code` by its `status`.
                """
        ),
        Section(
            title: "Errors and retries",
            text: """
                A 4xx or 503 problem means that the request had no effect and never will. The exceptions are \
                `request-in-flight`, which means that an earlier attempt is still being processed, and routes that \
                describe a partial effect. After a 503 with `Retry-After`, retry after that \
                many seconds. A 504 `outcome-unknown` means that the request may have taken effect, or may \
                do so later: retry with the same `Idempotency-Key`, or check `Location`. Treat a dropped connection \
                like a 504, and also any error whose `type` does not begin with `urn:gala:problem:`, such as a proxy's 503.
                """
        ),
        Section(
            title: "Idempotency",
            text: """
                Choose a new `Idempotency-Key` of 1 to \(RequestKey.keyBytesLimit) bytes for each action, and reuse \
                it for every retry. The request then takes effect once, and each retry gets the original response \
                with `Idempotent-Replayed: true`. A key is scoped to the caller and the route, and is kept for at \
                least 48 hours. Reusing it with a different body fails with `idempotency-key-reused`. Most routes that \
                move money require a key. If the caller may no longer read the resource, a retry has the original \
                status and `Location`, but placeholders in its body, except for `id` and `status`.
                """
        ),
        Section(
            title: "Versions",
            text: """
                Many resources have an `ETag`. An update that lists `If-Match` must send the tag in it, and fails with \
                428 if the header is missing or with 412 if the resource has changed. A read that lists \
                `If-None-Match` returns 304 if the resource is unchanged.
                """
        ),
        Section(
            title: "Lists",
            text: """
                Lists are paginated: `{"items": […], "nextCursor": "…"}`. Pass `nextCursor` as `cursor` to get the \
                next page, until it is null. `limit` is 1 to \(PageRequest.limits.upperBound) and defaults to \
                \(PageRequest.usualLimit). A page with fewer items is not necessarily the last. Some lists and totals \
                accept `at` and return the state as of that time.
                """
        ),
        Section(
            title: "Rate limits",
            text: """
                `RateLimit-Policy` gives a user's quota and its window in seconds, and `RateLimit` the remaining \
                requests. Requests over the limit fail with 429 and `Retry-After`.
                """
        ),
    ]
}
