import { type MetricName, metrics, prometheusName } from "../../runtime/shared/telemetry/metrics.ts";
import { alerts } from "./alerts.ts";

/** A Grafana dashboard with one panel for each metric, ready for import. */
export function dashboard(): Readonly<Record<string, unknown>> & { readonly panels: readonly object[] } {
  let y = 0;
  const panels = groups.flatMap(({ title, names }) => {
    const row = { type: "row", title, collapsed: false, panels: [], gridPos: { x: 0, y, w: WIDTH, h: 1 } };
    const inRow = names().map((name, index) => {
      const x = (index % PANELS_A_LINE) * PANEL.w;
      return panel(name, { x, y: y + 1 + Math.floor(index / PANELS_A_LINE) * PANEL.h, ...PANEL });
    });
    y += 1 + Math.ceil(inRow.length / PANELS_A_LINE) * PANEL.h;
    return [row, ...inRow];
  });
  return {
    title: "hawser",
    uid: "hawser",
    tags: ["hawser"],
    description: "Servers and clients of hawser, from the metrics of hawser/prometheus or hawser/opentelemetry.",
    schemaVersion: 39,
    editable: true,
    timezone: "browser",
    refresh: "10s",
    time: { from: "now-1h", to: "now" },
    templating: {
      list: [
        { name: "datasource", type: "datasource", query: "prometheus", label: "Data source" },
        choice("job", "Service", '{__name__=~"hawser_.+"}'),
        choice("member", "Member", `${prometheusName("hawser.server.leader")}{job=~"$job"}`),
      ],
    },
    panels: panels.map((each, index) => ({ id: index + 1, ...each })),
  };
}

/** Lists every metric once. */
const groups: readonly { readonly title: string; readonly names: () => readonly MetricName[] }[] = [
  { title: "Service", names: () => ofServer(/^(handlers|other_handlers|tables|system_tables)/) },
  { title: "Log and leadership", names: () => ofServer(/^(leader|log|proposal|commit|apply|read_barrier|snapshot)/) },
  { title: "Storage and problems", names: () => ofServer(/^(storage|backup|problems|status|engine|loading)/) },
  { title: "Releases", names: () => ofServer(/^(state_machine|divergence)/) },
  { title: "Sessions", names: () => ofServer(/^(sessions|table\.|handshakes|authorizations|rules)/) },
  {
    title: "Requests and queries",
    names: () => ofServer(/^(requests|queries|server_requests|overloads|shares|rate_limits|faults)/),
  },
  {
    title: "Jobs, timers, keys and watches",
    names: () => ofServer(/^(work|time|deadlines|idempotency|watches|memory)/),
  },
  { title: "HTTP and certificates", names: () => ofServer(/^(http|certificate)/) },
  { title: "Connections", names: () => ofServer(/^(connections|frames|io|send_queue)/) },
  { title: "Clients", names: () => namesOf("hawser.client.") },
  { title: "Process", names: () => namesOf("hawser.process.") },
];

/** A selection list above the panels for the values of a label: one, several or all. */
function choice(label: string, title: string, selector: string): object {
  return {
    name: label,
    type: "query",
    label: title,
    datasource: DATASOURCE,
    query: `label_values(${selector}, ${label})`,
    refresh: 2,
    multi: true,
    includeAll: true,
    allValue: ".*",
  };
}

function namesOf(prefix: string): readonly MetricName[] {
  return (Object.keys(metrics) as MetricName[]).filter((name) => name.startsWith(prefix));
}

function ofServer(rest: RegExp): readonly MetricName[] {
  return namesOf(SERVER).filter((name) => rest.test(name.slice(SERVER.length)));
}

function panel(name: MetricName, gridPos: object): object {
  const { description, kind, unit } = metrics[name];
  const hints = alerts.filter(({ metric }) => metric === name);
  const told = hints.map((alert) => `Alert ${alert.name}: ${alert.expression} for ${alert.for}. ${alert.meaning}`);
  return {
    type: "timeseries",
    title: name.replace(/^hawser\.(server|client|process)\./, ""),
    description: [description, ...told].join("\n\n"),
    datasource: DATASOURCE,
    gridPos,
    fieldConfig: {
      defaults: { unit: grafanaUnit(kind, unit), min: 0, custom: { fillOpacity: 10, showPoints: "never" } },
      overrides: [],
    },
    options: { legend: { displayMode: "list", placement: "bottom" }, tooltip: { mode: "multi", sort: "desc" } },
    targets: queries(name).map((query, index) => ({ refId: "ABC"[index], datasource: DATASOURCE, ...query })),
  };
}

/**
 * Sums metrics that can be summed, for each service, member and the metric's own attributes. For other metrics it shows
 * the maximum. Two services may have members with the same name.
 */
function queries(name: MetricName): readonly { readonly expr: string; readonly legendFormat: string }[] {
  const { kind, attributes } = metrics[name];
  const isOfServer = name.startsWith(SERVER);
  const chosen = isOfServer ? '{job=~"$job", member=~"$member"}' : '{job=~"$job"}';
  const known = prometheusName(name);
  const own = Object.keys(attributes);
  if (kind === "histogram") {
    const by = ["le", "job", ...own].join(", ");
    return [0.5, 0.99].map((quantile) => ({
      expr: `histogram_quantile(${quantile}, sum by (${by}) (rate(${known}_bucket${chosen}[$__rate_interval])))`,
      legendFormat: `p${quantile * 100} ${legendOf(["job", ...own])}`,
    }));
  }
  const labels = isOfServer ? ["job", "member", ...own] : ["job", ...own];
  const shown = kind === "counter" ? `rate(${known}${chosen}[$__rate_interval])` : `${known}${chosen}`;
  const together = kind === "gauge" ? "max" : "sum";
  return [{ expr: `${together} by (${labels.join(", ")}) (${shown})`, legendFormat: legendOf(labels) }];
}

function legendOf(labels: readonly string[]): string {
  return labels.map((label) => `{{${label}}}`).join(" ");
}

function grafanaUnit(kind: string, unit: string): string {
  if (unit === "s") return kind === "counter" ? "percentunit" : "s";
  if (unit === "By") return kind === "counter" ? "Bps" : "bytes";
  return kind === "counter" ? "ops" : "short";
}

const SERVER = "hawser.server.";
const DATASOURCE = { type: "prometheus", uid: "$" + "{datasource}" };
const WIDTH = 24;
const PANELS_A_LINE = 3;
const PANEL = { w: WIDTH / PANELS_A_LINE, h: 8 };
