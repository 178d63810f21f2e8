import { win32 } from "node:path";
import { roughDuration } from "../../runtime/protocol/shared/rough-duration.ts";
import { type Command, parseOptions } from "../command.ts";
import { sizeOf } from "../describe.ts";
import { discreet } from "../discreet-command.ts";
import { escaped } from "../store/log-lines.ts";
import { endpointsOf, getJson, noEndpoint, operatorOptions, timeoutOf, tokenOf } from "./admin-client.ts";
import {
  type Asked,
  type KeptStateReport,
  type LinkedFinding,
  reportOf,
  type ServiceReport,
  type StatusAnswer,
} from "./service-report.ts";

export const statusCommand: Command = discreet({
  name: "status",
  summary: "show the members of a running service, and its problems",
  usage: `Shows the leader, the versions, each member's lag, the store's identity, the clock, failed jobs, the age of the
continuous backup, and the states from before upgrades. Give the admin endpoints of all members.

Usage:
  hawser status URL... [--json] [--strict]

Options:
  --json              print one JSON object, in which each problem has a code
  --strict            count warnings as problems, such as a backup on the disk of the data
  --token-file FILE   the file with the admin token or the operator's, if the endpoints need one. Default: the variable
                      HAWSER_ADMIN_TOKEN, or HAWSER_OPERATOR_TOKEN
  --timeout SECONDS   how long a member may take to answer. Default: 5

Exit codes: 0 there are at most warnings; 1 there is a problem; 2 no endpoint has given its status.

Example:
  hawser status https://10.0.0.1:7001 https://10.0.0.2:7001 https://10.0.0.3:7001`,

  async run(args, output) {
    const { values, positionals } = parseOptions("status", args, {
      ...operatorOptions,
      json: { type: "boolean" },
      strict: { type: "boolean" },
    });
    const endpoints = endpointsOf("status", positionals);
    const token = tokenOf(values, "adminToken") ?? tokenOf(values, "operatorToken");
    const timeoutMs = timeoutOf({ timeout: "5", ...values });
    const asked = await Promise.all(endpoints.map((endpoint) => askStatus(endpoint, token, timeoutMs)));
    const report = reportOf(asked, values.strict);
    const hasAnswers = asked.some((each) => "answer" in each);
    if (values.json) output.print(escaped(JSON.stringify(report)));
    else if (hasAnswers) for (const line of linesOf(report)) output.print(escaped(line));
    else for (const problem of report.problems) output.printError(escaped(withLink(problem)));
    if (!hasAnswers) return 2;
    return report.problems.length === 0 ? 0 : 1;
  },
});

async function askStatus(endpoint: URL, token: string | undefined, timeoutMs: number): Promise<Asked> {
  const url = (endpoint.origin + endpoint.pathname).replace(/\/$/, "");
  // The signal also ends an answer that trickles.
  const asking = { endpoint, token, timeoutMs, signal: AbortSignal.timeout(timeoutMs + 1_000) };
  try {
    const answer = (await getJson(asking, WITHOUT_SAMPLES)) as Partial<StatusAnswer>;
    if (typeof answer.member?.appliedIndex !== "number" || typeof answer.readiness?.ready !== "boolean")
      throw noEndpoint(endpoint);
    return { url, answer: answer as StatusAnswer };
  } catch (error) {
    return { url, error: (error as Error).message };
  }
}

function linesOf(report: ServiceReport): readonly string[] {
  const { members, problems, failedJobs, failedTimers, backupAgeMs } = report;
  const hasLeader = members.some(({ role }) => role === "leader");
  const noBackup = report.hasBackup ? "not started" : "no continuous backup";
  const facts = [
    ["service", report.service],
    ["store", report.storeId],
    ["leader", report.leader],
    ["version", report.version],
    ["time", timeOf(report)],
    ["failed jobs", failedJobs],
    ["failed timers", failedTimers],
    ["backup", backupAgeMs === null ? (hasLeader ? noBackup : null) : `${(backupAgeMs / 1_000).toFixed(1)} s behind`],
    ...members.flatMap(({ member, stateOnDisk: state }) =>
      state === undefined ? [] : [[`state of ${member}`, `on disk, ${sizeOf(state.bytes)} in ${state.directory}`]],
    ),
    ...report.keptStates.map((state) => ["kept state", keptText(state)]),
  ];
  const rows = members.map(({ member, url, role, ready, hawserVersion, newestVersion, appliedIndex, lagEntries }) => {
    return [member, url, role, ready ? "yes" : "no", hawserVersion, newestVersion, appliedIndex, lagEntries];
  });
  return [
    ...aligned(facts),
    "",
    ...aligned([["MEMBER", "ENDPOINT", "ROLE", "READY", "HAWSER", "NEWEST VERSION", "ENTRY", "LAG"], ...rows]),
    "",
    ...report.warnings.map((warning) => `warning: ${withLink(warning)}`),
    ...(problems.length === 0 ? ["no problems"] : problems.map((problem) => `problem: ${withLink(problem)}`)),
  ];
}

function keptText({ fromVersion, toVersion, index, expiresAtUnixMs, place, members }: KeptStateReport): string {
  const change = `${toVersion > fromVersion ? "upgrade" : "rollback"} to ${toVersion}`;
  const until = new Date(expiresAtUnixMs).toISOString().replace(/\.\d+/, "");
  // The path is one of the member's machine, whose system may differ from this one.
  const member = win32.isAbsolute(place) ? ` on ${members.join(" and ")}` : "";
  return `version ${fromVersion} at entry ${index}, before the ${change}, until ${until} in ${place}${member}`;
}

function withLink({ text, runbook }: LinkedFinding): string {
  return `${text} (${runbook})`;
}

function timeOf({ timeAheadMs }: ServiceReport): string | null {
  if (timeAheadMs === null) return null;
  if (timeAheadMs === 0) return "follows the clock";
  return `${roughDuration(timeAheadMs)} ${timeAheadMs > 0 ? "ahead of" : "behind"} the clock`;
}

function aligned(rows: readonly (readonly (string | number | null)[])[]): readonly string[] {
  const texts = rows.map((row) => row.map((cell) => `${cell ?? "-"}`));
  const widthOf = (column: number) => Math.max(...texts.map((row) => row[column]?.length ?? 0));
  return texts.map((row) =>
    row
      .map((text, column) => text.padEnd(widthOf(column)))
      .join("  ")
      .trimEnd(),
  );
}

/** No sample of the page's charts has a later number. */
const WITHOUT_SAMPLES = "api/status?after=999999999999999";
