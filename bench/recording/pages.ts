import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { benchmarks, type Measurements, type Name, names } from "../benchmarks.ts";
import { drawBars } from "../charts/bar-chart.ts";
import { MISSING, table } from "../markdown.ts";
import { callsHeadline } from "../show/calls.ts";
import { codecHeadline } from "../show/codec.ts";
import { contestTable } from "../show/contests.ts";
import { largestLedgers, ledgerHeadline } from "../show/ledger.ts";
import { storesHeadline } from "../stores/headline.ts";
import { storesCeilings, storesChart } from "../stores/tables.ts";
import { type Recording, readRecording } from "./recording-file.ts";

/** Brings every file that shows results up to date with bench/figures.json. */
export function writePages(root: string): void {
  for (const [file, text] of pagesOf(root, readRecording(root))) writeFileSync(join(root, file), text);
}

/** The files that show results, each with the text that it has for this recording. */
export function pagesOf(root: string, recording: Recording): ReadonlyMap<string, string> {
  const filled = (file: string, parts: Parts) =>
    [file, fill(file, readFileSync(join(root, file), "utf8"), parts)] as const;
  const pages = new Map([
    filled("README.md", { headline: headline(recording) }),
    filled("bench/README.md", benchParts(recording)),
    ["bench/TABLES.md", tablesPage(recording)],
    filled("docs/operating/capacity.md", { growth: growth(recording), ledger: ledgers(recording) }),
  ]);
  const { stores } = recording.figures;
  if (stores !== undefined)
    pages.set(`bench/${CHART}`, drawBars({ ...storesChart(stores), note: `On ${machineText(recording)}` }));
  return pages;
}

/** The text between `<!-- bench:NAME -->` and `<!-- /bench:NAME -->`, by name. */
type Parts = Readonly<Record<string, string>>;

function headline(recording: Recording): string {
  const { codec, calls, stores, ledger } = recording.figures;
  const contests = [
    codec && codecHeadline(codec),
    calls && callsHeadline(calls),
    stores && storesHeadline(stores),
    ledger && ledgerHeadline(ledger),
  ].flatMap((rows) => rows ?? []);
  return `${contestTable(contests)}\n\n[Measured side by side](bench/README.md#results) on ${machineText(recording)}.`;
}

function growth(recording: Recording): string {
  const { stores } = recording.figures;
  if (stores === undefined) return MISSING;
  return `${storesCeilings(stores)}\n\n[Measured](../../bench/README.md#stores) on ${machineText(recording)}.`;
}

function ledgers({ figures: { ledger } }: Recording): string {
  return ledger === undefined ? MISSING : largestLedgers(ledger);
}

function benchParts(recording: Recording): Parts {
  const { figures } = recording;
  const others = names.filter((name) => !FIRST.includes(name));
  const rows = others.map((name) => [`[${name}](#${name})`, shown(figures, name, "result")]);
  return {
    run: `All figures on this page were measured on ${machineText(recording)}.\n\n${commitTable(recording)}`,
    ...Object.fromEntries(FIRST.map((name) => [`${name}-result`, shown(figures, name, "result")])),
    chart: figures.stores === undefined ? MISSING : `![${storesChart(figures.stores).title}](${CHART})`,
    others: table(["benchmark", "result"], rows, 2),
  };
}

function tablesPage(recording: Recording): string {
  const sections = names.map(
    (name) => `## ${name}\n\n[Method](README.md#${name}).\n\n${shown(recording.figures, name, "details")}\n`,
  );
  const source = `\`npm run bench -- pages\` writes this page from \`figures.json\`, which was measured on ${machineText(recording)}.`;
  return [`# All figures of the benchmarks\n\n${source}\n`, ...sections].join("\n");
}

function commitTable({ commits }: Recording): string {
  const rows = [...new Set(Object.values(commits))].map((commit) => {
    const measured = Object.keys(commits).filter((name) => commits[name] === commit);
    return [`\`${commit}\``, measured.length === names.length ? "all" : measured.join(", ")];
  });
  return table(["on the commit", "benchmarks"], rows, 2);
}

function shown<Each extends Name>(figures: Partial<Measurements>, name: Each, part: "result" | "details"): string {
  const own: Measurements[Each] | undefined = figures[name];
  return own === undefined ? MISSING : benchmarks[name].show[part](own);
}

function machineText({ machine: { cpu, cores, memoryGibibytes, system, node } }: Recording): string {
  return `one machine (${cpu}, ${cores} cores, ${memoryGibibytes} GiB, ${system}, Node ${node})`;
}

function fill(file: string, text: string, parts: Parts): string {
  const unused = new Set(Object.keys(parts));
  const filled = text.replace(/<!-- bench:([\w-]+) -->\n[\s\S]*?<!-- \/bench:\1 -->/g, (_, name: string) => {
    if (!unused.delete(name)) throw new Error(`${file} has a <!-- bench:${name} --> that no figures belong to`);
    return `<!-- bench:${name} -->\n\n${parts[name]}\n\n<!-- /bench:${name} -->`;
  });
  for (const name of unused) throw new Error(`${file} has no <!-- bench:${name} --> to put the figures into`);
  return filled;
}

/** The benchmarks whose results have their own place on the page. The others share a table. */
const FIRST: readonly Name[] = ["stores", "codec", "calls"];
const CHART = "charts/stores.svg";
