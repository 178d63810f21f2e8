import type { FailedJob, FailedTimer } from "../answers.ts";
import type { Connection } from "./connection.ts";
import { element, setText, showChanged } from "./element.ts";
import { formatDate, formatNumber } from "./format.ts";
import { valueView } from "./value-view.ts";

/** The failed jobs and timers of a service, with their errors and buttons to retry them. */
export class StoredFailures {
  readonly element: HTMLElement;
  readonly #connection: Connection;
  readonly #failed: (error: unknown) => string;
  readonly #places = { jobs: element("div"), timers: element("div") };
  readonly #outcome: HTMLElement = element("p", { class: "outcome", role: "status", tabindex: -1 });

  /** `failed` gets each error of a request, and returns its text. */
  constructor(connection: Connection, failed: (error: unknown) => string) {
    this.#connection = connection;
    this.#failed = failed;
    const lists = element("div", { class: "service-details" }, this.#places.jobs, this.#places.timers);
    this.element = element("div", {}, lists, this.#outcome);
  }

  /** Rejects with the errors of the connection. */
  async refresh(): Promise<void> {
    const [jobs, timers] = await Promise.all([
      this.#connection.get<{ jobs: FailedJob[]; hasMore: boolean }>(`/api/jobs?failed&iso-times&limit=${ITEMS_MAX}`),
      this.#connection.get<{ timers: FailedTimer[]; hasMore: boolean }>(`/api/timers?failed&limit=${ITEMS_MAX}`),
    ]);
    this.#show("jobs", jobs.jobs.map(ofJob), jobs.hasMore);
    this.#show("timers", timers.timers.map(ofTimer), timers.hasMore);
  }

  #show(kind: Kind, failures: readonly Failure[], hasMore: boolean): void {
    showChanged(this.#places[kind], [failures, hasMore], () => {
      const id = `failed-${kind}`;
      const heading = element("h3", { id }, `Failed ${kind}`);
      if (failures.length === 0) return [heading, element("p", { class: "hint" }, "None")];
      const items = failures.map((failure) => this.#item(kind, failure));
      const list = element("ul", { class: "failures kept", tabindex: 0, "aria-labelledby": id }, ...items);
      if (!hasMore) return [heading, list];
      const command = element("code", {}, `hawser ${kind} --failed`);
      return [heading, list, element("p", { class: "hint" }, "These are the first. ", command, " lists all.")];
    });
  }

  #item(kind: Kind, { title, id, facts, data, errors }: Failure): HTMLElement {
    const retry = { type: "button", "aria-label": `Retry ${title}`, onclick: () => void this.#retry(kind, id, title) };
    return element(
      "li",
      {},
      element(
        "div",
        { class: "subject" },
        element("b", {}, title),
        id === undefined ? "" : element("button", retry, "Retry"),
      ),
      element("p", { class: "when" }, facts.filter(Boolean).join(" · ")),
      ...data.filter(Boolean).map((value) => element("div", { class: "data" }, valueView(value))),
      ...errors.filter(Boolean).map((text) => element("div", { class: "error" }, valueView(text))),
    );
  }

  async #retry(kind: Kind, id: Failure["id"], title: string): Promise<void> {
    // Moves the focus, because the button may disappear together with its failure.
    this.#outcome.focus({ preventScroll: true });
    try {
      const path = `/api/${kind}/retry?operator=admin+page`;
      const { changed } = await this.#connection.post<{ changed: number }>(path, JSON.stringify(id));
      setText(this.#outcome, changed > 0 ? `${title} is tried again.` : `${title} no longer waits for a retry.`);
    } catch (error) {
      setText(this.#outcome, `The retry of ${title} is not confirmed: ${this.#failed(error)}`);
    }
    await this.refresh().catch(this.#failed);
  }
}

type Kind = "jobs" | "timers";

interface Failure {
  readonly title: string;
  /** Identifies the job or timer in an admin command; `undefined` if it cannot be retried. */
  readonly id: number | string | undefined;
  readonly facts: readonly (string | false)[];
  readonly data: readonly unknown[];
  readonly errors: readonly (string | undefined)[];
}

function ofJob(job: FailedJob): Failure {
  const { type = "Job", ...fields } = job.piece ?? {};
  const isOver = job.state === "handled";
  return {
    title: `${type} ${job.workId}`,
    id: isOver ? undefined : job.workId,
    facts: [
      formatDate(job.failedAtUnixMs),
      `attempt ${formatNumber(job.attempts)}`,
      job.line !== undefined && `blocks the ordered queue ${job.line}`,
      ...(isOver ? ["its handler has dealt with it"] : tries(job.throws, job.untilUnixMs)),
    ],
    data: [Object.keys(fields).length > 0 && fields, job.result],
    errors: [job.problem, job.error],
  };
}

function ofTimer(timer: FailedTimer): Failure {
  return {
    title: `${timer.kind} ${JSON.stringify(timer.key) ?? timer.name}`,
    id: timer.name,
    facts: [formatDate(timer.failedAtUnixMs), ...tries(timer.throws, timer.retryAtUnixMs)],
    data: [],
    errors: [timer.error ?? "The error was not stored, because there are too many failures."],
  };
}

function tries(throws: number | undefined, nextUnixMs: number | undefined): Failure["facts"] {
  return [
    throws !== undefined && `its handler has thrown ${throws === 1 ? "once" : `${formatNumber(throws)} times`}`,
    nextUnixMs === undefined ? "waits for an operator" : `next try ${formatDate(nextUnixMs)}`,
  ];
}

const ITEMS_MAX = 25;
