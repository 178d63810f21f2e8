import { runbookLink } from "../../monitoring/runbook.ts";
import type { AdminStatus, Readiness } from "../answers.ts";
import type { SeriesId } from "../series.ts";
import type { Charts } from "./charts.ts";
import { element, showChanged } from "./element.ts";
import { formatDuration, formatNumber, formatTime } from "./format.ts";

export type Problems = NonNullable<AdminStatus["problems"]>;

/** Lists the problems within the time that the charts show, in words. */
export class ProblemList {
  readonly #charts: Charts;
  readonly #showFull: () => void;
  readonly #list: HTMLElement = element("ul", { class: "troubles" });

  /** `showFull`: called when the user wants to see the full sessions. */
  constructor(section: HTMLElement, charts: Charts, showFull: () => void) {
    this.#charts = charts;
    this.#showFull = showFull;
    section.append(element("h2", { id: "trouble-heading" }, "Problems"), this.#list);
  }

  /** `full`: number of full sessions. */
  show({ reason }: Readiness, full: number, problems: Problems): void {
    const signs = this.#signs();
    // The readiness gives the reason why the member is not ready.
    const others = problems.filter(({ severity }) => severity !== "unready");
    if (reason === null && full === 0 && others.length === 0 && signs.length === 0) {
      const calm = this.#calm();
      showChanged(this.#list, calm, () => [element("li", { class: "none" }, calm)]);
      return;
    }
    showChanged(this.#list, [reason, full, problems, signs], () => {
      const unready = problems.find(({ severity }) => severity === "unready")?.name ?? "unready";
      return [
        ...(reason === null ? [] : [element("li", {}, `Not ready: ${reason}.`, this.#row(unready))]),
        ...(full === 0 ? [] : [this.#fullSessions(full)]),
        ...others.map((problem) => element("li", {}, sentenceOf(problem), this.#row(problem.name))),
        ...signs.map(({ text, when, row }) =>
          element("li", {}, `${text} `, element("span", { class: "when" }, when), this.#row(row)),
        ),
      ];
    });
  }

  #fullSessions(full: number): HTMLLIElement {
    const [who, whom] = full === 1 ? ["1 session has", "it"] : [`${formatNumber(full)} sessions have`, "them"];
    const text = `${who} reached the limit of unacknowledged requests: one more ends ${whom}. `;
    return element(
      "li",
      {},
      text,
      element("button", { type: "button", onclick: this.#showFull }, "Show"),
      this.#row("clients"),
    );
  }

  /** A row stays unfolded when the text of its problem changes. */
  #row(anchor: string): HTMLElement {
    const row = runbookRow(anchor);
    row.dataset["anchor"] = anchor;
    row.toggleAttribute("open", this.#list.querySelector(`[data-anchor="${anchor}"][open]`) !== null);
    return row;
  }

  #signs(): readonly { readonly text: string; readonly when: string; readonly row: string }[] {
    const { unixMs } = this.#charts;
    return SIGNS.flatMap(({ series, above, text, row }) => {
      const last = this.#charts.valuesOf(series).findLastIndex((value) => value !== null && value > above);
      if (last < 0) return [];
      const isNow = this.#charts.isCurrent && last === unixMs.length - 1;
      return [{ text, row, when: isNow ? "now" : `last at ${formatTime(unixMs[last] ?? 0)}` }];
    });
  }

  #calm(): string {
    const { unixMs, isCurrent } = this.#charts;
    if (!isCurrent) return "Unknown: the page has no current status";
    if (unixMs.length === 0) return "Unknown: there are no metrics";
    const spanMs = (unixMs.at(-1) ?? 0) - (unixMs[0] ?? 0);
    // The time is rounded to whole minutes, so that the text does not change too often.
    return spanMs < 60_000 ? "None" : `None in the last ${formatDuration(Math.floor(spanMs / 60_000) * 60_000)}`;
  }
}

function sentenceOf({ severity, text }: Problems[number]): string {
  return severity === "warning" ? `Warning: ${text}.` : `${text.charAt(0).toUpperCase()}${text.slice(1)}.`;
}

interface Sign {
  readonly series: SeriesId;
  /** A greater value is a problem. */
  readonly above: number;
  readonly text: string;
  /** An anchor on the page for on call. */
  readonly row: string;
}

/** The bundler fills this in from the manual, whose files a browser cannot reach. */
declare const RUNBOOK_ROWS: readonly {
  readonly anchors: readonly string[];
  readonly risk: string;
  readonly avoid: string;
  readonly action: string;
}[];

/** The manual's advice for a problem, which the user can unfold. */
function runbookRow(anchor: string): HTMLElement {
  // After an upgrade of the server, a page that is still open may get a problem that it does not know.
  const { risk, avoid, action } = RUNBOOK_ROWS.find(({ anchors }) => anchors.includes(anchor)) ?? {};
  const parts = Object.entries({ "Data at risk": risk, "Do not": avoid, Do: action, Manual: runbookLink(anchor) });
  const lines = parts.flatMap(([label, text]) => (text ? element("p", {}, element("b", {}, `${label}: `), text) : []));
  return element("details", {}, element("summary", {}, "What to do"), ...lines);
}

const SIGNS: readonly Sign[] = [
  {
    series: "snapshotsFailed",
    row: "snapshots_fail",
    above: 0,
    text: "A snapshot could not be stored. The log grows until the next one succeeds.",
  },
  {
    series: "stateMachineFaults",
    row: "bug",
    above: 0,
    text: "The state machine has a bug. The server's log says where.",
  },
  { series: "attemptsFailed", row: "jobs_failed", above: 0, text: "The last attempt at a job has failed." },
  { series: "deadlinesOverdue", row: "slow", above: 10, text: "A timer or a job's deadline is more than 10 s late." },
  { series: "logLag", row: "lagging", above: 1_000, text: "More than 1,000 log entries wait to be applied." },
  { series: "eventLoopP99", row: "slow", above: 0.1, text: "The process repeatedly stalled for more than 100 ms." },
  { series: "overloads", row: "slow", above: 0, text: "A limit was reached. Clients were told to try again later." },
  {
    series: "connectionsThrottled",
    row: "clients",
    above: 0,
    text: "A client does not read its answers, so the server reads nothing more from it.",
  },
  { series: "rateLimits", row: "clients", above: 0, text: "One client, or all clients together, exceeded their rate." },
  { series: "unauthorized", row: "clients", above: 0, text: "A client was refused a session." },
  { series: "malformedFrames", row: "clients", above: 0, text: "A peer sent a frame that is not a message." },
  {
    series: "protocolViolations",
    row: "clients",
    above: 0,
    text: "A message from or to a client breaks the protocol.",
  },
];
