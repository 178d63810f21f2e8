/** The recorded measurements as Markdown, and as a chart. The sentences are true whichever stack is faster. */
import type { BarChart } from "../charts/bar-chart.ts";
import { factor, table } from "../markdown.ts";
import { cellOf, fastest, isOurs, shapeTitle, stackTitle } from "./lookup.ts";
import type { Cell, Ratio, Spread, StoresMeasurements, Tail } from "./measurements.ts";
import { type Stack, type WorkloadName, workloads } from "./plan.ts";

/** The rates of all stacks. */
export function storesResults(measurements: StoresMeasurements): string {
  return paragraphs(CONTESTED.map((workload) => rateTable(measurements, workload)));
}

/** hawser's rates, for the guide on growth. */
export function storesCeilings(measurements: StoresMeasurements): string {
  const { shapes } = workloads.transfers;
  const titles = [
    ["transfers", "commands"],
    ["cluster", "commands on three members"],
    ["service", "nine queries to one command, with users and rules"],
    ["http", "the same over HTTP"],
  ] as const;
  const rows = titles.map(([workload, title]) => [
    title,
    ...shapes.map((shape) => numberText(cellOf(measurements, workload, "hawser", shape.name)?.perSecond)),
  ]);
  return table(["Calls a second", ...shapes.map(({ title }) => title)], rows);
}

/** The ratios, the open loop, a table for each shape, and the versions. */
export function storesDetails({ cells, tails, ratios, versions }: StoresMeasurements): string {
  const groups = Object.entries(workloads).flatMap(([workload, { shapes }]) =>
    shapes.map(({ name }) => cells.filter((cell) => cell.workload === workload && cell.shape === name)),
  );
  const programs = Object.entries(versions).map((entry) => entry.join(" "));
  return paragraphs([
    ratioTable(ratios),
    tailTable(tails),
    "In the following tables, processor times and flushes are those of one operation.",
    ...groups.map(detailTable),
    `Versions: ${programs.join(", ")}.`,
  ]);
}

export function storesChart({ cells }: StoresMeasurements): BarChart {
  const groups = (["service", "http"] as const).map((workload) => ({
    label: workload === "http" ? "Over HTTP" : "Directly",
    bars: cells
      .filter((cell) => cell.workload === workload && cell.shape === "64x1")
      .map((cell) => ({
        label: stackTitle(cell),
        value: cell.perSecond,
        text: numberText(cell.perSecond),
        isOurs: isOurs(cell.stack),
      }))
      .toSorted((a, b) => b.value - a.value),
  }));
  return {
    title: "A service with users and rules: nine queries to one command",
    subtitle: "Calls a second over 64 connections, on a logarithmic scale. More is better.",
    description: "Bars with the rates of hawser, Valkey and PostgreSQL, directly and over HTTP.",
    groups,
    note: "",
  };
}

/** What one shape of one workload has given. */
export function shapeTables({ cells, tails, ratios }: Omit<StoresMeasurements, "versions">): string {
  return paragraphs([detailTable(cells), tailTable(tails), ratioTable(ratios)]);
}

function ratioTable(ratios: readonly Ratio[]): string {
  const spread = ([median, low, high]: Spread) => `${factor(median)} (${factor(low)} to ${factor(high)})`;
  const rows = ratios.map((ratio) => [
    `${workloads[ratio.workload].title}, ${shapeTitle(ratio)}`,
    `${stackTitle(ratio)} / ${stackTitle({ ...ratio, stack: ratio.other })}`,
    spread(ratio.perSecond),
    ratio.serverUs === undefined ? NONE : spread(ratio.serverUs),
  ]);
  const heads = ["Ratios", "stacks", "rate (middle half of the rounds)", "server's time (less is better)"];
  return rows.length === 0 ? "" : table(heads, rows, 2);
}

/** All results of some cells, which have the same workload and shape. */
function detailTable(cells: readonly Cell[]): string {
  const [first] = cells;
  if (first === undefined) return "";
  const title = `${workloads[first.workload].title}: ${shapeTitle(first)}`;
  return table(
    [title, "a second", "slowest to fastest turn", "p50 ms", "p99 ms", "server µs", "client µs", "flushes"],
    cells.map((cell) => [
      stackTitle(cell),
      numberText(cell.perSecond),
      `${numberText(cell.perSecondMin)} to ${numberText(cell.perSecondMax)}`,
      ...[cell.p50Ms, cell.p99Ms, cell.serverUs, cell.clientUs, cell.flushes].map(numberText),
    ]),
  );
}

/** The fastest store of each column is bold. Empty if the workload was not measured. */
function rateTable(measurements: StoresMeasurements, workload: WorkloadName): string {
  const { title, shapes } = workloads[workload];
  const isMeasured = ({ name }: Stack) =>
    measurements.cells.some((cell) => cell.workload === workload && cell.stack === name);
  const stacks = workloads[workload].stacks.filter(isMeasured);
  const rows = stacks.map((stack) => [
    stack.title,
    ...shapes.map(({ name }) => {
      const rate = cellOf(measurements, workload, stack.name, name)?.perSecond;
      const isFastest = rate !== undefined && rate === fastest(measurements, workload, name, stacks)?.perSecond;
      return isFastest ? `**${numberText(rate)}**` : numberText(rate);
    }),
  ]);
  const heads = [`${title}, a second`, ...shapes.map((shape) => shape.title)];
  return rows.length === 0 ? "" : table(heads, rows);
}

/** Empty without an open loop. */
function tailTable(tails: readonly Tail[]): string {
  const rows = tails.map((tail) => [
    shapeTitle(tail),
    stackTitle(tail),
    ...[tail.p50Ms, tail.p99Ms, tail.p999Ms].map(numberText),
    `${numberText(tail.p99MinMs)} to ${numberText(tail.p99MaxMs)}`,
    `${numberText(tail.lateP50Ms)} / ${numberText(tail.lateP99Ms)}`,
    ...[tail.serverUs, tail.seconds, tail.snapshots].map(numberText),
    numberText(tail.snapshotBytes && tail.snapshotBytes / 2 ** 20),
  ]);
  const times = ["p50 ms", "p99 ms", "p99.9 ms", "p99 of the turns", "generator late: p50 / p99 ms", "server µs"];
  const heads = [workloads.open.title, "store", ...times, "seconds", "snapshots", "MiB of the last"];
  return rows.length === 0 ? "" : table(heads, rows, 2);
}

function paragraphs(texts: readonly string[]): string {
  return texts.filter(Boolean).join("\n\n");
}

function numberText(value: number | undefined): string {
  return value?.toLocaleString("en", { maximumSignificantDigits: 3 }) ?? NONE;
}

const NONE = "–";

/** The workloads in which hawser's rate is compared with those of other stores. */
const CONTESTED: readonly WorkloadName[] = ["service", "http", "zipf-0", "zipf-1.5", "transfers", "jobs"];
