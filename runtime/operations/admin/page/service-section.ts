import type { AdminStatus, FailureRow, JobTypeRow, ServiceAnswer } from "../answers.ts";
import { element, showChanged } from "./element.ts";
import { formatDuration, formatNumber, formatTime, formatValue } from "./format.ts";
import { OperatorPart } from "./operator-part.ts";

/**
 * The service's tables and handlers, its timers, idempotency keys and watches, its unfinished jobs, and the latest
 * failed attempts.
 */
export class ServiceSection {
  readonly #facts: HTMLElement = element("dl", { class: "facts" });
  readonly #jobs: HTMLElement = element("div");
  readonly #failures: HTMLElement = element("div");
  readonly #tables: HTMLElement = element("div");
  readonly #handlers = element("div", { class: "scroll", role: "group", "aria-label": "Calls", tabindex: 0 });
  readonly #details = element(
    "div",
    { class: "service-details" },
    this.#tables,
    this.#handlers,
    this.#jobs,
    this.#failures,
  );
  #operator: OperatorPart | undefined;

  constructor(section: HTMLElement) {
    section.append(element("h2", { id: "service-heading" }, "Service"), this.#facts, this.#details);
  }

  show(status: AdminStatus): void {
    const { service, member } = status;
    const { work, workKinds, failedAttempts } = service;
    const facts = Object.entries(factsOf(status));
    showChanged(this.#facts, facts, () =>
      facts.map(([name, text]) => element("div", {}, element("dt", {}, name), element("dd", {}, text))),
    );
    showChanged(this.#jobs, [work, workKinds], () => jobTable(work, workKinds));
    showChanged(this.#failures, failedAttempts, () => failureList(failedAttempts));
    const { tableSizes, systemTables, handlers } = service;
    showChanged(this.#tables, [tableSizes, systemTables, member.stateOnDisk], () => tableList(service, member));
    showChanged(this.#handlers, [handlers], () => handlerTable(service));
    if (tableSizes === undefined || this.#operator !== undefined) return;
    this.#operator = new OperatorPart();
    this.#details.after(this.#operator.element);
  }

  /** Never rejects. */
  async refreshOperatorPart(): Promise<void> {
    await this.#operator?.refresh();
  }

  /** Call this when another process answers, because its schema may have other tables. */
  reset(): void {
    this.#operator?.element.remove();
    this.#operator = undefined;
  }
}

/**
 * Only system tables keep failures, so without them there is just the count of failed jobs since the store began. With
 * them the next deadline may be one of hawser's internal timers, and the operator's lists have the times instead.
 */
function factsOf({ service, nowUnixMs, member }: AdminStatus): Readonly<Record<string, string>> {
  const { systemTables: system } = service;
  return {
    Timers: formatNumber(service.timers),
    ...(system === undefined
      ? { "Next deadline": deadlineText(service, nowUnixMs) }
      : { "Failed timers": formatNumber(system.failedTimers) }),
    "Unfinished jobs": formatNumber(service.workUnfinished),
    "Failed jobs":
      system === undefined ? `${formatNumber(service.workFailed)} so far` : formatNumber(system.failedJobs),
    "Idempotency keys": formatNumber(service.keys),
    Watches: member.role === "leader" ? formatNumber(service.watches) : "–",
  };
}

function deadlineText({ nextDeadlineUnixMs }: ServiceAnswer, nowUnixMs: number): string {
  if (nextDeadlineUnixMs === null) return "none";
  const leftMs = nextDeadlineUnixMs - nowUnixMs;
  if (Math.abs(leftMs) < 1_000) return "now";
  return leftMs > 0 ? `in ${formatDuration(leftMs)}` : `${formatDuration(-leftMs)} late`;
}

function tableList(
  { tableSizes = [], systemTables: system }: ServiceAnswer,
  member: AdminStatus["member"],
): readonly HTMLElement[] {
  const rows = tableSizes.map(({ name, rows, bytes }) => [name, formatNumber(rows), formatValue(bytes, "bytes")]);
  const disk = member.stateOnDisk;
  const table = [...figureTable("tables", "Tables", ["Table", "Rows", disk ? "Size" : "Memory"], rows)];
  if (disk !== undefined) {
    const files = `${formatValue(disk.bytes, "bytes")} in ${disk.directory}`;
    table.push(element("p", { class: "hint" }, `Rows, indexes and idempotency keys are on disk: ${files}`));
  }
  if (system === undefined) return table;
  const counts = {
    "Ordered queues": system.lines,
    "Queued jobs": system.queuedJobs,
    "Repeating timers": system.repeatingTimers,
  };
  const texts = Object.entries(counts).map(([name, count]) => `${name}: ${formatNumber(count)}`);
  return [...table, element("p", { class: "hint" }, texts.join(" · "))];
}

function handlerTable({ handlers = [], otherHandlers = [] }: ServiceAnswer): readonly HTMLElement[] {
  const named = [...handlers.map((request) => ({ ...request, handler: request.message })), ...otherHandlers];
  const rows = named.map(({ handler, answered, refused, threw, totalMs, longestMs, rowsRead, rowsReadMax }) => {
    const calls = answered + refused + threw;
    const times = [totalMs / calls, longestMs].map((ms) => formatValue(calls === 0 ? null : ms / 1e3, "seconds"));
    return [
      handler,
      ...[calls, refused, threw].map(formatNumber),
      ...times,
      ...[rowsRead, rowsReadMax].map(formatNumber),
    ];
  });
  const heads = ["Name", "Calls", "Refused", "Threw", "Mean", "Longest", "Rows read", "Most in a call"];
  return figureTable("handlers", "Handler calls in this process, including its replay of the log", heads, rows);
}

function jobTable(jobs: readonly JobTypeRow[], kinds: number): readonly HTMLElement[] {
  const rows = jobs.map(({ capability, delayed, waiting, running }) => [
    capability,
    ...[delayed, waiting, running].map(formatNumber),
  ]);
  const part = kinds > jobs.length ? `: the largest ${jobs.length} of ${formatNumber(kinds)} job types` : "";
  return figureTable("work", `Jobs by type${part}`, ["Job type", "Delayed", "Waiting", "Running"], rows);
}

/** A heading and a table whose first column has names, and whose others have numbers; nothing if there are no rows. */
function figureTable(
  id: string,
  title: string,
  heads: readonly string[],
  rows: readonly (readonly string[])[],
): readonly HTMLElement[] {
  if (rows.length === 0) return [];
  const head = element("tr", {}, ...heads.map((text, at) => element("th", { class: at > 0 && "number" }, text)));
  const lines = rows.map(([name = "", ...figures]) => {
    const cells = figures.map((text) => element("td", { class: "number" }, text));
    return element("tr", {}, element("th", { scope: "row" }, name), ...cells);
  });
  return [
    element("h3", { id: `${id}-heading` }, title),
    element(
      "table",
      { "aria-labelledby": `${id}-heading` },
      element("thead", {}, head),
      element("tbody", {}, ...lines),
    ),
  ];
}

function failureList(failures: readonly FailureRow[]): readonly HTMLElement[] {
  if (failures.length === 0) return [];
  const items = failures.map(({ atUnixMs, capability, workId, attempt, isLast, problem }) => {
    const what = `${formatTime(atUnixMs)} · ${capability} ${workId} · attempt ${attempt}`;
    const end = isLast ? element("strong", {}, "the last") : "not the last";
    return element("li", {}, element("p", { class: "when" }, `${what}, `, end), element("p", {}, problem));
  });
  return [
    element("h3", { id: "failures-heading" }, "Latest failed attempts"),
    element("ul", { class: "failures", tabindex: 0, "aria-labelledby": "failures-heading" }, ...items),
  ];
}
