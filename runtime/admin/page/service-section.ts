import type { AdminStatus, FailureRow, ServiceAnswer, WorkRow } from "../answers.ts";
import { element, setText, showChanged } from "./element.ts";
import { formatDuration, formatNumber, formatTime, formatValue } from "./format.ts";
import { OperatorPart } from "./operator-part.ts";

/**
 * The service's tables and handlers, its timers, idempotency keys and watches, its unfinished jobs, and the latest
 * failed attempts.
 */
export class ServiceSection {
  readonly #facts = new Map<string, HTMLElement>();
  readonly #work: HTMLElement = element("div");
  readonly #failures: HTMLElement = element("div");
  readonly #tables: HTMLElement = element("div");
  readonly #handlers = element("div", { class: "scroll", role: "group", "aria-label": "Calls", tabindex: 0 });
  readonly #details = element(
    "div",
    { class: "service-details" },
    this.#tables,
    this.#handlers,
    this.#work,
    this.#failures,
  );
  #operator: OperatorPart | undefined;

  constructor(section: HTMLElement) {
    const facts = element("dl", { class: "facts" });
    for (const name of ["Timers", "Next deadline", "Unfinished jobs", "Failed jobs", "Idempotency keys", "Watches"]) {
      const value = element("dd", {}, "–");
      this.#facts.set(name, value);
      facts.append(element("div", {}, element("dt", {}, name), value));
    }
    section.append(element("h2", { id: "service-heading" }, "Service"), facts, this.#details);
  }

  show({ service, nowUnixMs, member }: AdminStatus): void {
    const { work, workKinds, failedAttempts } = service;
    this.#set("Timers", formatNumber(service.timers));
    this.#set("Next deadline", deadlineText(service, nowUnixMs));
    this.#set("Unfinished jobs", formatNumber(service.workUnfinished));
    this.#set("Failed jobs", failedText(service));
    this.#set("Idempotency keys", formatNumber(service.keys));
    this.#set("Watches", member.role === "leader" ? formatNumber(service.watches) : "–");
    showChanged(this.#work, [work, workKinds], () => workTable(work, workKinds));
    showChanged(this.#failures, failedAttempts, () => failureList(failedAttempts));
    const { tableSizes, systemTables, handlers } = service;
    showChanged(this.#tables, [tableSizes, systemTables, member.stateOnDisk], () => tableList(service, member));
    showChanged(this.#handlers, [handlers], () => handlerTable(service));
    if (tableSizes === undefined || this.#operator !== undefined) return;
    this.#operator = new OperatorPart(service);
    this.#details.after(this.#operator.element);
  }

  /** Never rejects. */
  async refreshFailures(): Promise<void> {
    await this.#operator?.refresh();
  }

  /** Call this when another process answers, because its schema may have other tables. */
  reset(): void {
    this.#operator?.element.remove();
    this.#operator = undefined;
  }

  #set(name: string, text: string): void {
    const value = this.#facts.get(name);
    if (value !== undefined) setText(value, text);
  }
}

/** Only system tables keep a failed job. Without them there is just the count since the store began. */
function failedText({ systemTables, workFailed }: ServiceAnswer): string {
  return systemTables === undefined
    ? `${formatNumber(workFailed)} so far`
    : `${formatNumber(systemTables.failedJobs)} now`;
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
  return figureTable("handlers", "Handlers since this member's start", heads, rows);
}

function workTable(work: readonly WorkRow[], kinds: number): readonly HTMLElement[] {
  const rows = work.map(({ capability, delayed, waiting, running }) => [
    capability,
    ...[delayed, waiting, running].map(formatNumber),
  ]);
  const part = kinds > work.length ? `: the largest ${work.length} of ${formatNumber(kinds)} job types` : "";
  return figureTable("work", `Unfinished jobs${part}`, ["Job type", "Delayed", "Waiting", "Running"], rows);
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
    const end = isLast ? element("strong", {}, "the last") : "will be retried";
    return element("li", {}, element("p", { class: "when" }, `${what}, `, end), element("p", {}, problem));
  });
  return [
    element("h3", { id: "failures-heading" }, "Latest failed attempts"),
    element("ul", { class: "failures", tabindex: 0, "aria-labelledby": "failures-heading" }, ...items),
  ];
}
