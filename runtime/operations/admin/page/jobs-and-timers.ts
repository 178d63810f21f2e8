import type { ListStart, OverviewAnswer } from "../answers.ts";
import type { Connection } from "./connection.ts";
import { element, setText, showChanged } from "./element.ts";
import { formatNumber } from "./format.ts";
import { type Item, jobItem, timerItem } from "./list-items.ts";
import { valueView } from "./value-view.ts";

/** The jobs and timers of a service. Failed ones have their errors, and buttons to retry them. */
export class JobsAndTimers {
  readonly element: HTMLElement;
  readonly #connection: Connection;
  readonly #failed: (error: unknown) => string;
  readonly #lists = {
    failedJobs: newList("Failed jobs", "hawser jobs --failed"),
    failedTimers: newList("Failed timers", "hawser timers --failed"),
    unfinishedJobs: newList("Unfinished jobs", "hawser jobs"),
    pendingTimers: newList("Pending timers", "hawser timers"),
    handledJobs: newList("Failures that a handler has dealt with", "hawser jobs --failed"),
  };
  readonly #outcome: HTMLElement = element("p", { class: "outcome", role: "status", tabindex: -1 });

  /** `failed` gets each error of a request, and returns its text. */
  constructor(connection: Connection, failed: (error: unknown) => string) {
    this.#connection = connection;
    this.#failed = failed;
    const lists = Object.values(this.#lists).map(({ place }) => place);
    this.element = element("div", {}, element("div", { class: "service-details" }, ...lists), this.#outcome);
  }

  /** Rejects with the errors of the connection. */
  async refresh(): Promise<void> {
    const answer = await this.#connection.get<OverviewAnswer>("/api/overview");
    for (const name of ["failedJobs", "unfinishedJobs", "handledJobs"] as const)
      this.#show(this.#lists[name], { ...answer[name], items: answer[name].items.map(jobItem) });
    for (const name of ["failedTimers", "pendingTimers"] as const)
      this.#show(this.#lists[name], { ...answer[name], items: answer[name].items.map(timerItem) });
  }

  #show({ list, hint, command }: List, { items, count }: ListStart<Item>): void {
    list.hidden = items.length === 0;
    showChanged(list, items, () => items.map((item) => this.#item(item)));
    const part = `${formatNumber(items.length)} of ${formatNumber(count)}. ${command} lists all.`;
    hint.hidden = count > 0 && count === items.length;
    setText(hint, count === 0 ? "None" : part);
  }

  #item({ title, retry, facts, data, errors }: Item): HTMLElement {
    const subject = element("div", { class: "subject" }, element("b", {}, title));
    if (retry !== undefined) {
      const onclick = () => void this.#retry(retry, title);
      subject.append(element("button", { type: "button", "aria-label": `Retry ${title}`, onclick }, "Retry"));
    }
    return element(
      "li",
      {},
      subject,
      element("p", { class: "when" }, facts.filter(Boolean).join(" · ")),
      ...data.filter(Boolean).map((value) => element("div", { class: "data" }, valueView(value))),
      ...errors.filter(Boolean).map((text) => element("div", { class: "error" }, valueView(text))),
    );
  }

  async #retry({ kind, id }: NonNullable<Item["retry"]>, title: string): Promise<void> {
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

interface List {
  readonly place: HTMLElement;
  /** It stays while its items change, so that it keeps its scroll position. */
  readonly list: HTMLElement;
  readonly hint: HTMLElement;
  /** The command that prints the complete list. */
  readonly command: string;
}

function newList(title: string, command: string): List {
  const list = element("ul", { class: "failures kept", tabindex: 0, "aria-label": title, hidden: true });
  const hint = element("p", { class: "hint" });
  return { place: element("div", {}, element("h3", {}, title), list, hint), list, hint, command };
}
