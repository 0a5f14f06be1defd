package import APIRequestHandling
import HTTPTypes

extension GatewayUnavailable: ProblemConvertible {
    package var problem: Problem {
        Problem(
            status: .serviceUnavailable,
            code: "gateway-unavailable",
            title: "The payment gateway is unavailable.",
            detail: reason,
            headers: [.retryAfter: "60"]
        )
    }
}

extension TooManyDeclines: ProblemConvertible {
    package var problem: Problem {
        var problem = Problem.rateLimited(retryAfterSeconds: retryAfterSeconds)
        problem.detail = "Too many cards were declined in the last ten minutes. Nothing was charged."
        return problem
    }
}
