/** The metrics of a server's HTTP API and of its certificates. They have the attribute `member` too. */
export const httpMetrics = {
  "hawser.server.http.requests": {
    kind: "counter",
    unit: "{request}",
    description:
      "Requests that the HTTP API has answered. A route is a path of the OpenAPI document, such as /commands/Add, or other.",
    attributes: { route: [] as readonly string[], status: [] as readonly string[] },
  },
  "hawser.server.http.time": {
    kind: "counter",
    unit: "s",
    description:
      "The time of those requests, from their headers to their answers. A watch counts until its first event, and a worker's poll with its wait.",
    attributes: { route: [] as readonly string[] },
  },
  "hawser.server.http.requests.within": {
    kind: "counter",
    unit: "{request}",
    description: "Those requests that took at most this many seconds.",
    attributes: {
      route: [] as readonly string[],
      seconds: ["0.001", "0.005", "0.025", "0.1", "0.5", "2.5", "10", "60"],
    },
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
    description: "Time until the certificate of HTTP_CERT, ADMIN_CERT or ETCD_CERT expires.",
    attributes: { use: ["http", "admin", "etcd"] },
  },
  "hawser.server.http.unsent": {
    kind: "updowncounter",
    unit: "By",
    description:
      "Bytes of answers and events that callers of the HTTP API have not read yet. Each counts 16 KiB more than its length, or 48 KiB if it waits behind others.",
    attributes: {},
  },
} as const;
