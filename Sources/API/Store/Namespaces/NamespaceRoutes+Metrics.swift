import APIRequestHandling
import KVService

extension NamespaceRoutes {
    func metrics() async -> [MetricFamily] {
        let all = service.lastViews.map { (namespace: $0.namespace, load: $0.load) }
        func samples(_ value: (Namespace, NamespaceLoad) -> some BinaryInteger) -> [MetricFamily.Sample] {
            all.map { .init(labels: [.init("namespace", $0.name)], value: Double(value($0, $1))) }
        }
        return [
            MetricFamily(
                "gala_namespace_used_bytes",
                .gauge,
                help: "Bytes that count towards a namespace's quota, including history.",
                samples: samples { namespace, _ in namespace.usage.bytes }
            ),
            MetricFamily(
                "gala_namespace_outcome_bytes",
                .gauge,
                help: "Bytes of the outcomes of a namespace's transactions. They have a quota of their own.",
                samples: samples { namespace, _ in namespace.usage.outcomeBytes }
            ),
            MetricFamily(
                "gala_namespace_quota_bytes",
                .gauge,
                help: "A namespace's quota.",
                samples: samples { namespace, _ in namespace.quotaBytes }
            ),
            MetricFamily(
                "gala_namespace_keys",
                .gauge,
                help: "A namespace's keys at its last measurement.",
                samples: samples { namespace, _ in namespace.usage.keys }
            ),
            MetricFamily(
                "gala_namespace_leases",
                .gauge,
                help: "A namespace's leases.",
                samples: samples { $1.leases }
            ),
            MetricFamily(
                "gala_namespace_waiting",
                .gauge,
                help: "1 while a namespace grants no leases after a restore or recovery.",
                samples: samples { namespace, _ in namespace.isWaiting ? 1 : 0 }
            ),
            MetricFamily(
                "gala_namespace_waiters",
                .gauge,
                help: "Open watches and waits for locks on this node.",
                samples: samples { $1.waiters }
            ),
            MetricFamily(
                "gala_namespace_connections",
                .gauge,
                help: "Connections to this node that a namespace has used last.",
                samples: samples { $1.connections }
            ),
            MetricFamily(
                "gala_namespace_held_bytes",
                .gauge,
                help: "Memory for a namespace's bodies, responses and events on this node.",
                samples: samples { $1.heldBytes }
            ),
            MetricFamily(
                "gala_namespace_bytes_in_flight",
                .gauge,
                help: "The size of a namespace's requests in progress on this node.",
                samples: samples { $1.bytesInFlight }
            ),
            MetricFamily(
                "gala_namespace_requests_total",
                .counter,
                help: "Requests to a namespace on this node, except renewals.",
                samples: samples { $1.requests }
            ),
            MetricFamily(
                "gala_namespace_requests_delayed_total",
                .counter,
                help: "Requests that were delayed in favour of the site.",
                samples: samples { $1.delayedRequests }
            ),
            MetricFamily(
                "gala_namespace_requests_shed_total",
                .counter,
                help: "Requests that were refused because of the load.",
                samples: samples { $1.shedRequests }
            ),
            MetricFamily(
                "gala_namespace_leases_expired_total",
                .counter,
                help: "Leases that this node ended because they were not renewed.",
                samples: samples { $1.expiredLeases }
            ),
            MetricFamily(
                "gala_namespace_keys_expired_total",
                .counter,
                help: "Keys that this node deleted at the end of their TTL.",
                samples: samples { $1.expiredKeys }
            ),
            MetricFamily(
                "gala_namespace_lock_grants_total",
                .counter,
                help: "Requests for a lock that this node answered with a token.",
                samples: samples { $1.lockGrants }
            ),
        ]
    }
}
