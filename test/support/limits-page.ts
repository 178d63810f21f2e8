import { readdirSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { type Limits, limits } from "hawser/server";
import { Project } from "ts-morph";

const root = join(import.meta.dirname, "../..");

/** A property of a class in a `limits.ts`. */
export interface DeclaredLimit {
  readonly name: string;
  /** What editors and the API reference show. Empty if the limit has no comment. */
  readonly comment: string;
  /** Whether the public types lack it. */
  readonly isInternal: boolean;
}

/** docs/reference/limits.md as it must be: its own text, and then tables with the comments and values of `COMMON_LIMITS`. */
export function limitsPage(): { readonly path: string; readonly text: string } {
  const path = join(root, "docs/reference/limits.md");
  const [introduction] = readFileSync(path, "utf8").split(MARK);
  const meanings = new Map(
    declaredLimits().map(({ name, comment }) => [name, summaryOf(comment).replaceAll("|", "\\|")]),
  );
  const tables = Object.entries(COMMON_LIMITS).map(([heading, names]) => {
    const rows = names.map((name) => `| \`${name}\` | ${valueText(name)} | ${meanings.get(name)} |\n`);
    return `\n### ${heading}\n\n| Limit | Value | Meaning |\n| --- | ---: | --- |\n${rows.join("")}`;
  });
  return { path, text: `${introduction}${MARK}\n${tables.join("")}` };
}

/** The limits of all parts of the runtime. */
export function declaredLimits(): readonly DeclaredLimit[] {
  const project = new Project({ skipLoadingLibFiles: true });
  return readdirSync(join(root, "runtime"), { recursive: true, encoding: "utf8" })
    .filter((file) => basename(file) === "limits.ts")
    .flatMap((file) => project.addSourceFileAtPath(join(root, "runtime", file)).getClasses())
    .flatMap((declaration) => declaration.getProperties())
    .map((property) => ({
      name: property.getName(),
      comment: property.getJsDocs()[0]?.getDescription() ?? "",
      isInternal: property.getJsDocs().some((comment) => comment.getText().includes("@internal")),
    }));
}

/** The first sentence of a comment, and those that say what happens beyond the limit. The reasons for the value stay in the code. */
function summaryOf(comment: string): string {
  const sentences = comment
    .trim()
    .replace(/\s+/g, " ")
    .split(/(?<=\.) /);
  return sentences.filter((sentence, index) => index === 0 || /^(Beyond|Further) /.test(sentence)).join(" ");
}

/** The value in the largest unit in which it is whole. */
function valueText(name: string): string {
  const value: number = Reflect.get(limits, name);
  const units = /Bytes/.test(name) ? BYTE_UNITS : /Ms$/.test(name) ? TIME_UNITS : [];
  const [unit = "", size = 1] = units.find(([, size]) => value >= size && value % size === 0) ?? [];
  return `${(value / size).toLocaleString("en-US")} ${unit}`.trim();
}

const MARK = "<!-- The rest of this page is written by `npm run docs`. -->";

/** The limits that users meet, by the heading of their table. The type `Limits` documents the others. */
const COMMON_LIMITS: Readonly<Record<string, readonly (keyof Limits)[]>> = {
  "Calls and sessions": [
    "payloadBytesMax",
    "refusalBytesMax",
    "requestsInFlightMax",
    "requestBytesInFlightMax",
    "requestTimeoutMs",
    "connectTimeoutMs",
    "connectionTimeoutMs",
    "resendAfterMs",
    "sessionTimeoutMs",
    "pageSessionTimeoutMs",
    "sessionTimeoutMaxMs",
    "workExtensionMaxMs",
  ],
  "Replicated state": [
    "tablesBytesMax",
    "timersBytesMax",
    "timerNameBytesMax",
    "workPendingMax",
    "workPendingBytesMax",
    "workHeldMax",
    "idempotencyKeysBytesMax",
    "cachedResponseBytesMax",
    "serverRequestsPendingMax",
    "rowsRewrittenPerEntryMax",
  ],
  Member: [
    "sessionsMax",
    "sessionWatchesMax",
    "watchBytesMax",
    "sessionProposalsMax",
    "proposalQueueBytesMax",
    "queriesPendingMax",
    "idempotencyKeptMs",
    "snapshotEntries",
    "snapshotBytes",
    "snapshotStretchBytes",
    "snapshotStretchMax",
    "clockStepMaxMs",
    "clockCatchUpMaxMs",
    "clockStopMaxMs",
    "drainTimeoutMs",
  ],
  Storage: ["entryBytesMax", "etcdSnapshotBytesMax", "etcdStorageQuotaBytes"],
  Transport: ["frameBytesMax", "connectionQueueBytesMax", "connectionsMax"],
  "HTTP API": [
    "httpBodyBytesMax",
    "httpBodiesBytesMax",
    "httpRequestsMax",
    "httpCallerRequestsMax",
    "httpWatchesMax",
    "httpCallerWatchesMax",
    "httpRequestsPerSecond",
    "httpWrongTokensPerSecond",
    "httpBatchItemsMax",
    "httpCallTimeoutMs",
    "httpPollMaxMs",
    "httpKeepAliveMs",
  ],
};

type Units = readonly (readonly [name: string, size: number])[];
const BYTE_UNITS: Units = [
  ["GiB", 2 ** 30],
  ["MiB", 2 ** 20],
  ["KiB", 2 ** 10],
];
const TIME_UNITS: Units = [
  ["h", 3_600_000],
  ["min", 60_000],
  ["s", 1_000],
];
