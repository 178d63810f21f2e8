/** The recorded figures as Markdown, and as a chart. The words hold whichever stack is the faster one. */
import type { BarChart } from "../charts/bar-chart.ts";
import { MISSING, table } from "../markdown.ts";
import type { Cell, StoresFigures, Tail } from "./figures.ts";
import { CONTESTED, cellOf, fastest, isOurs, shapeTitle, stackTitle } from "./lookup.ts";
import { type Stack, type WorkloadName, workloads } from "./plan.ts";
import { costTable, ratioTable } from "./ratio-tables.ts";

/** The rates of all stacks. */
export function storesResults(figures: StoresFigures): string {
  return CONTESTED.map((workload) => rateTable(figures, workload) || missing(workloads[workload].title)).join("\n\n");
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

/** The chief ratios, the open loop, the costs of features, a table for each shape, the idle cluster, and the versions. */
export function storesDetails(figures: StoresFigures): string {
  const { tails = [], ratios = [], rounds, turnMs } = figures;
  const tables = ([...CONTESTED, "floor", "features", "backup"] as const).flatMap((workload) =>
    workloads[workload].shapes.map((shape) =>
      workloads[workload].stacks.flatMap((stack) => cellOf(figures, workload, stack.name, shape.name) ?? []),
    ),
  );
  const versions = Object.entries(figures.versions).map((entry) => entry.join(" "));
  return [
    ratioTable(ratios) || missing("Ratios"),
    tailTable(tails) || missing(workloads.open.title),
    costTable(ratios) || missing("The costs of features"),
    `In most shapes each stack had ${rounds} turns of ${turnMs} ms. Processor times and flushes are those of one operation.`,
    ...tables.map(detailTable),
    idleLine(figures),
    versions.length > 0 ? `Versions: ${versions.join(", ")}.` : "",
  ]
    .filter(Boolean)
    .join("\n\n");
}

export function storesChart(figures: StoresFigures): BarChart {
  const { shapes, stacks } = workloads.transfers;
  const groups = shapes
    .filter(({ name }) => ["1x1", "64x1", "1x1000"].includes(name))
    .map((shape) => ({
      label: shape.title,
      bars: stacks
        .filter(({ isEmpty }) => !isEmpty)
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

/** What one shape of one workload has given. */
export function shapeTables({
  cells,
  tails,
  ratios,
}: Required<Pick<StoresFigures, "cells" | "tails" | "ratios">>): string {
  return [detailTable(cells), tailTable(tails), ratioTable(ratios), costTable(ratios)].filter(Boolean).join("\n\n");
}

/** All figures of some cells, which have the same workload and shape. */
function detailTable(cells: readonly Cell[]): string {
  const [first] = cells;
  if (first === undefined) return "";
  const title = `${workloads[first.workload].title}: ${shapeTitle(first)}`;
  return table(
    [title, "a second", "slowest to fastest turn", "p50 ms", "p99 ms", "server µs", "client µs", "flushes"],
    cells.map((cell) => [
      cell.poolSize === undefined ? stackTitle(cell) : `${stackTitle(cell)}, a pool of ${cell.poolSize}`,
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

/** The fastest store of each column is bold. Empty if the workload was not measured. */
function rateTable(figures: StoresFigures, workload: WorkloadName): string {
  const { title, shapes } = workloads[workload];
  const isMeasured = ({ name }: Stack) =>
    figures.cells.some((cell) => cell.workload === workload && cell.stack === name);
  const stacks = workloads[workload].stacks.filter(isMeasured);
  const stores = stacks.filter(({ isEmpty }) => !isEmpty);
  const rows = stacks.map((stack) => [
    stack.title,
    ...shapes.map(({ name }) => {
      const rate = cellOf(figures, workload, stack.name, name)?.perSecond;
      const isFastest = rate !== undefined && rate === fastest(figures, workload, name, stores)?.perSecond;
      return isFastest ? `**${figure(rate)}**` : figure(rate);
    }),
    latency(cellOf(figures, workload, stack.name, "1x1")),
  ]);
  const heads = [`${title}, a second`, ...shapes.map((shape) => shape.title), "alone: p50 / p99 in ms"];
  return rows.length === 0 ? "" : table(heads, rows);
}

/** Empty without an open loop. */
function tailTable(tails: readonly Tail[]): string {
  const rows = tails.map((tail) => [
    shapeTitle(tail),
    stackTitle(tail),
    ...[tail.p50Ms, tail.p99Ms, tail.p999Ms].map(figure),
    `${figure(tail.p99MinMs)} to ${figure(tail.p99MaxMs)}`,
    `${figure(tail.lateP50Ms)} / ${figure(tail.lateP99Ms)}`,
    ...[tail.serverUs, tail.seconds, tail.snapshots].map(figure),
    figure(tail.snapshotBytes && tail.snapshotBytes / 2 ** 20),
  ]);
  const times = ["p50 ms", "p99 ms", "p99.9 ms", "p99 of the turns", "generator late: p50 / p99 ms", "server µs"];
  const heads = [workloads.open.title, "store", ...times, "seconds", "snapshots", "MiB of the last"];
  return rows.length === 0 ? "" : table(heads, rows, 2);
}

function missing(what: string): string {
  return `${what}: ${MISSING}`;
}

function latency(cell: Cell | undefined): string {
  return cell === undefined ? NONE : `${figure(cell.p50Ms)} / ${figure(cell.p99Ms)}`;
}

function figure(value: number | undefined): string {
  return value?.toLocaleString("en", { maximumSignificantDigits: 3 }) ?? NONE;
}

const NONE = "–";
