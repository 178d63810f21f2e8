/** The recorded figures as Markdown, and as a chart. The words hold whichever stack is the faster one. */
import type { BarChart } from "../charts/bar-chart.ts";
import { factor, table } from "../markdown.ts";
import type { Contest } from "../show/contests.ts";
import type { Cell, StoresFigures } from "./figures.ts";
import { type Stack, type WorkloadName, workloads } from "./plan.ts";

/**
 * The README's comparisons. They are about tables, which is the usual kind of service and the slower one. The worst loss
 * is always among them.
 */
export function storesHeadline(figures: StoresFigures): readonly Contest[] {
  const chosen = [
    ...contest(figures, ["transfers", "64x1"], "postgres"),
    ...contest(figures, ["jobs", "1x1000"], "bullmq"),
    ...contest(figures, ["transfers", "1x1000"], "valkey"),
    ...contest(figures, ["transfers", "64x1"], "valkey"),
  ];
  const lead = ({ ours, theirs }: Contest) => theirs / ours;
  const [worst] = allContests(figures).toSorted((a, b) => lead(b) - lead(a));
  const isNew = worst !== undefined && lead(worst) > Math.max(1, ...chosen.map(lead));
  return isNew ? [...chosen, worst] : chosen;
}

/** The rates of all stacks. */
export function storesResults(figures: StoresFigures): string {
  return `${rateTable(figures, "transfers")}\n\n${rateTable(figures, "jobs")}`;
}

/** The rates of a service with tables, for the guide on growth. */
export function storesCeilings(figures: StoresFigures): string {
  const { shapes, stacks } = workloads.transfers;
  const rows = stacks
    .filter((stack) => isOurs(stack) && stack.name !== "hawser-map")
    .map(({ name, title }) => [
      title,
      ...shapes.map((shape) => figure(cellOf(figures, "transfers", name, shape.name)?.perSecond)),
    ]);
  return table(["Commands a second", ...shapes.map(({ title }) => title)], rows);
}

/** The chief ratios, a table for each shape, the idle cluster, and the versions. */
export function storesDetails(figures: StoresFigures): string {
  const tables = (["transfers", "jobs", "floor"] as const).flatMap((workload) =>
    workloads[workload].shapes.map((shape) =>
      workloads[workload].stacks.flatMap((stack) => cellOf(figures, workload, stack.name, shape.name) ?? []),
    ),
  );
  const versions = Object.entries(figures.versions).map((entry) => entry.join(" "));
  return [
    ratioTable(figures),
    `Each stack had ${figures.rounds} turns of ${figures.turnMs} ms in each shape. Processor times and flushes are those of one operation.`,
    ...tables.filter((cells) => cells.length > 0).map(detailTable),
    ...(figures.idle ? [idleLine(figures)] : []),
    ...(versions.length > 0 ? [`Versions: ${versions.join(", ")}.`] : []),
  ].join("\n\n");
}

export function storesChart(figures: StoresFigures): BarChart {
  const { shapes, stacks } = workloads.transfers;
  const groups = shapes
    .filter(({ name }) => ["1x1", "64x1", "1x1000"].includes(name))
    .map((shape) => ({
      label: shape.title,
      bars: stacks
        .flatMap((stack) => {
          const value = cellOf(figures, "transfers", stack.name, shape.name)?.perSecond;
          const label = stack.title.replaceAll("`", "");
          return value === undefined ? [] : { label, value, text: figure(value), isOurs: isOurs(stack) };
        })
        .toSorted((a, b) => b.value - a.value),
    }));
  return {
    title: "Durable transfers, exactly once",
    subtitle: "Transfers a second, on a logarithmic scale. More is better.",
    description: "Bars with the rates of hawser, Valkey, Redis, PostgreSQL, SQLite and NATS, in three shapes of load.",
    groups,
    note: "",
  };
}

/** All figures of some cells, which have the same workload and shape. */
export function detailTable(cells: readonly Cell[]): string {
  const [{ workload, shape }] = cells as [Cell];
  const { shapes, stacks } = workloads[workload];
  const title = `${TITLES[workload]}: ${shapes.find(({ name }) => name === shape)?.title}`;
  return table(
    [title, "a second", "slowest to fastest turn", "p50 ms", "p99 ms", "server µs", "client µs", "flushes"],
    cells.map((cell) => [
      stacks.find(({ name }) => name === cell.stack)?.title ?? cell.stack,
      figure(cell.perSecond),
      `${figure(cell.perSecondMin)} to ${figure(cell.perSecondMax)}`,
      ...[cell.p50Ms, cell.p99Ms, cell.serverUs, cell.clientUs, cell.flushes].map(figure),
    ]),
  );
}

export function idleLine({ idle }: Pick<StoresFigures, "idle">): string {
  if (idle === undefined) return "";
  const [hawser, etcd] = [idle.hawser, idle.etcd].map((share) => (share * 100).toFixed(1));
  return `Without clients, the three servers of a cluster together use ${hawser} % of a core, and the three members of etcd ${etcd} %.`;
}

/** The fastest stack of each column is bold. */
function rateTable(figures: StoresFigures, workload: WorkloadName): string {
  const { shapes, stacks } = workloads[workload];
  return table(
    [`${TITLES[workload]} a second`, ...shapes.map(({ title }) => title), "alone: p50 / p99 in ms"],
    stacks.map((stack) => [
      stack.title,
      ...shapes.map(({ name }) => {
        const rate = cellOf(figures, workload, stack.name, name)?.perSecond;
        const isFastest = rate !== undefined && rate === fastest(figures, workload, name, stacks)?.perSecond;
        return isFastest ? `**${figure(rate)}**` : figure(rate);
      }),
      latency(cellOf(figures, workload, stack.name, "1x1")),
    ]),
  );
}

function ratioTable(figures: StoresFigures): string {
  const both = (title: string, field: Field, place: Place, rival: string) => [
    title,
    ...["hawser-map", "hawser-tables"].map((ours) => ratio(figures, field, place, ours, rival)),
  ];
  const tables = (title: string, field: Field, place: Place, ours: string, other: string) => [
    title,
    NONE,
    ratio(figures, field, place, ours, other),
  ];
  return table(
    ["hawser's figure, divided by the other", "a `Map`", "tables"],
    [
      both("Rate alone; Valkey", "perSecond", ["transfers", "1x1"], "valkey"),
      both("p99 alone; Valkey (less is better)", "p99Ms", ["transfers", "1x1"], "valkey"),
      both("Rate with 64 connections; Valkey", "perSecond", ["transfers", "64x1"], "valkey"),
      both("Rate with 64 connections; Redis, the barest client", "perSecond", ["transfers", "64x1"], "redis-bare"),
      both("Rate with 1,000 connections; Valkey", "perSecond", ["transfers", "1000x1"], "valkey"),
      both("Rate with 1,000 connections; Redis, the barest client", "perSecond", ["transfers", "1000x1"], "redis-bare"),
      tables("Jobs with 64 open; BullMQ", "perSecond", ["jobs", "1x64"], "hawser-tables", "bullmq"),
      tables("Jobs with 1,000 open; BullMQ", "perSecond", ["jobs", "1x1000"], "hawser-tables", "bullmq"),
      tables(
        "Server's time with 1,000 in flight; a `Map` (less is better)",
        "serverUs",
        ["transfers", "1x1000"],
        "hawser-tables",
        "hawser-map",
      ),
      tables("p50 of a command on three members; a put (less is better)", "p50Ms", ["floor", "1x1"], "command", "put"),
      tables("p50 of a query on three members; a read (less is better)", "p50Ms", ["floor", "1x1"], "query", "read"),
    ],
  );
}

/** Names the cell in which tables are furthest behind another stack. */
function allContests(figures: StoresFigures): readonly Contest[] {
  return (["transfers", "jobs"] as const).flatMap((workload) => {
    const { shapes, stacks } = workloads[workload];
    const rivals = stacks.filter((stack) => !isOurs(stack));
    return shapes.flatMap((shape) => rivals.flatMap((rival) => contest(figures, [workload, shape.name], rival.name)));
  });
}

/** Empty if one of the two was not measured. */
function contest(figures: StoresFigures, [workload, shape]: Place, rival: string): readonly Contest[] {
  const [ours, theirs] = ["hawser-tables", rival].map((stack) => cellOf(figures, workload, stack, shape)?.perSecond);
  if (ours === undefined || theirs === undefined) return [];
  const [clients = 1, calls = 1] = shape.split("x").map(Number);
  const load = clients > 1 ? ` by ${figure(clients)} clients` : `, ${calls > 1 ? figure(calls) : "one"} at a time`;
  const title = workloads[workload].stacks.find(({ name }) => name === rival)?.title ?? rival;
  return [{ task: `${TITLES[workload]}${load}`, ours, rival: title, theirs }];
}

type Field = "perSecond" | "p50Ms" | "p99Ms" | "serverUs";
type Place = readonly [workload: WorkloadName, shape: string];

function ratio(figures: StoresFigures, field: Field, [workload, shape]: Place, ours: string, other: string): string {
  const [above, below] = [ours, other].map((stack) => cellOf(figures, workload, stack, shape)?.[field]);
  return above === undefined || below === undefined ? NONE : factor(above / below);
}

function fastest(figures: StoresFigures, workload: WorkloadName, shape: string, stacks: readonly Stack[]) {
  const cells = stacks.flatMap(({ name }) => cellOf(figures, workload, name, shape) ?? []);
  return cells.toSorted((a, b) => b.perSecond - a.perSecond)[0];
}

function cellOf({ cells }: StoresFigures, workload: WorkloadName, stack: string, shape: string): Cell | undefined {
  return cells.find((cell) => cell.workload === workload && cell.stack === stack && cell.shape === shape);
}

function isOurs({ name }: Stack): boolean {
  return name.startsWith("hawser");
}

function latency(cell: Cell | undefined): string {
  return cell === undefined ? NONE : `${figure(cell.p50Ms)} / ${figure(cell.p99Ms)}`;
}

function figure(value: number | undefined): string {
  return value?.toLocaleString("en", { maximumSignificantDigits: 3 }) ?? NONE;
}

const NONE = "–";
const TITLES: Readonly<Record<WorkloadName, string>> = { transfers: "Transfers", jobs: "Jobs", floor: "Three members" };
