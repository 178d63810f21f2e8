/** The metrics of a server's HTTP API and of its certificates. They have the attribute `member` too. */
export const httpMetrics = {
  "hawser.server.http.requests": {
    kind: "counter",
    unit: "{request}",
    description:
      "Requests that the HTTP API has answered. A route is a path of the OpenAPI document, such as /commands/Add, or other.",
    attributes: { route: [] as readonly string[], status: [] as readonly string[] },
  },
  "hawser.server.http.request.duration": {
    kind: "histogram",
    unit: "s",
    description:
      "Time from a request's headers to its answer. A watch counts until its first event, and a worker's poll with its wait.",
    attributes: { route: [] as readonly string[] },
  },
  "hawser.server.http.open": {
    kind: "updowncounter",
    unit: "{request}",
    description: "Watches and polls that are open at the HTTP API.",
    attributes: { kind: ["watch", "poll"] },
  },
  "hawser.server.certificate.time_left": {
    kind: "gauge",
    unit: "s",
    description: "Time until the certificate of HTTP_CERT or ETCD_CERT ends.",
    attributes: { use: ["http", "etcd"] },
  },
} as const;
