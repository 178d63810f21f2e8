import type { SessionRow, SessionsAnswer, SortKey } from "../answers.ts";
import { COLUMNS, type Column } from "./columns.ts";
import { type Connection, Refusal } from "./connection.ts";
import { element, setText } from "./element.ts";
import { explained } from "./explanation.ts";
import { formatNumber } from "./format.ts";
import { isNarrow } from "./narrow.ts";
import { classOf, SessionRowView } from "./session-row-view.ts";

/** The table of sessions, one page at a time. The server, which has all sessions, sorts and filters them. */
export class SessionsTable {
  readonly #connection: Connection;
  readonly #summary: HTMLElement = element("p", { class: "summary", role: "status" });
  readonly #filter: HTMLInputElement;
  readonly #state: HTMLSelectElement;
  readonly #sortChoice: HTMLSelectElement;
  readonly #table: HTMLTableElement;
  readonly #emptiness: HTMLElement = element("p", { class: "empty", hidden: true });
  readonly #former: HTMLButtonElement;
  readonly #next: HTMLButtonElement;
  readonly #heads = new Map<SortKey, HTMLTableCellElement>();
  readonly #rows = new Map<string, SessionRowView>();
  #sort: SortKey = "age";
  #descending = true;
  #offset = 0;
  #full = 0;
  /** Narrow screens show fewer rows, because each takes more room. */
  readonly #pageRows = isNarrow() ? 10 : 25;
  /** Number of requests so far. An answer is ignored if a later request was sent. */
  #questions = 0;

  constructor(section: HTMLElement, connection: Connection) {
    this.#connection = connection;
    this.#filter = element("input", {
      id: "filter",
      type: "search",
      maxlength: FILTER_CHARACTERS_MAX,
      spellcheck: "false",
      autocomplete: "off",
      placeholder: "id, owner, address or capability",
      oninput: () => this.#from(0),
    });
    this.#state = element("select", { id: "state", onchange: () => this.#from(0) }, ...STATES.map(optionOf));
    this.#sortChoice = element("select", { id: "sort", onchange: () => this.#sortAsChosen() });
    this.#sortChoice.append(
      ...COLUMNS.flatMap(({ sort, title }) => (sort === undefined ? [] : sortOptions(sort, title))),
    );
    this.#former = element(
      "button",
      { type: "button", onclick: () => this.#from(this.#offset - this.#pageRows) },
      "Previous",
    );
    this.#next = element(
      "button",
      { type: "button", onclick: () => this.#from(this.#offset + this.#pageRows) },
      "Next",
    );
    const head = element(
      "thead",
      { role: "rowgroup" },
      element("tr", { role: "row" }, ...COLUMNS.map((column) => this.#headOf(column))),
    );
    this.#table = element("table", { role: "table" }, element("caption", { class: "unseen" }, "Sessions"), head);
    section.append(
      element("h2", { id: "sessions-heading" }, "Sessions"),
      element(
        "div",
        { class: "controls" },
        element("label", { class: "wide" }, "Filter", this.#filter),
        element("label", {}, "State", this.#state),
        element("label", { class: "narrow-only" }, "Sort by", this.#sortChoice),
      ),
      explained(element("span", {}, "What the columns mean"), meaningOfColumns()),
      element("div", { class: "scroll" }, this.#table),
      this.#emptiness,
      element("div", { class: "pages" }, this.#summary, this.#former, this.#next),
    );
    this.#showSort();
  }

  /** Number of full sessions in the last answer. */
  get full(): number {
    return this.#full;
  }

  /** Shows the sessions with the most unacknowledged server requests first. */
  showFull(): void {
    this.#filter.value = "";
    this.#state.value = "all";
    this.#sort = "serverRequestsPending";
    this.#descending = true;
    this.#showSort();
    this.#from(0);
    this.#table.scrollIntoView({ block: "center" });
  }

  /** Shows that the rows are out of date. */
  gone(): void {
    for (const view of this.#rows.values()) view.gone();
  }

  /** Requests the present page again. Rejects with the errors of the connection, except for a refusal, which it shows. */
  async refresh(): Promise<void> {
    this.#questions += 1;
    const question = this.#questions;
    const parameters = new URLSearchParams({
      sort: this.#sort,
      order: this.#descending ? "desc" : "asc",
      filter: this.#filter.value.trim(),
      state: this.#state.value,
      offset: String(this.#offset),
      limit: String(this.#pageRows),
    });
    const answer = await this.#connection.get<SessionsAnswer>(`/api/sessions?${parameters}`).catch((error: unknown) => {
      if (error instanceof Refusal) return error;
      throw error;
    });
    if (question !== this.#questions) return;
    if (answer instanceof Refusal) {
      this.gone();
      setText(this.#summary, `The list is out of date: ${answer.message}`);
      return;
    }
    if (answer.rows.length === 0 && this.#offset > 0) {
      // The sessions of this page have ended, so the last existing page is shown.
      this.#offset = Math.max(0, Math.floor((answer.matching - 1) / this.#pageRows) * this.#pageRows);
      await this.refresh();
      return;
    }
    this.#show(answer);
  }

  /**
   * Requests another page, order or filter. Errors are ignored here, because the next regular request will show them.
   */
  #from(offset: number): void {
    this.#offset = Math.max(0, offset);
    this.refresh().catch(() => {});
  }

  #headOf(column: Column): HTMLTableCellElement {
    const { sort, title, meaning } = column;
    const properties = { role: "columnheader", scope: "col", title: meaning, class: classOf(column) };
    if (sort === undefined) return element("th", properties, element("span", {}, title));
    const sorting = element("button", { type: "button", onclick: () => this.#sortBy(sort) }, title);
    const cell = element("th", properties, sorting);
    this.#heads.set(sort, cell);
    return cell;
  }

  #sortBy(sort: SortKey): void {
    this.#descending = this.#sort === sort ? !this.#descending : !TEXTS.has(sort);
    this.#sort = sort;
    this.#showSort();
    this.#from(0);
  }

  #sortAsChosen(): void {
    const [sort, order] = this.#sortChoice.value.split(" ");
    this.#sort = sort as SortKey;
    this.#descending = order === "desc";
    this.#showSort();
    this.#from(0);
  }

  #showSort(): void {
    for (const [sort, cell] of this.#heads) {
      if (sort === this.#sort) cell.setAttribute("aria-sort", this.#descending ? "descending" : "ascending");
      else cell.removeAttribute("aria-sort");
    }
    this.#sortChoice.value = `${this.#sort} ${this.#descending ? "desc" : "asc"}`;
  }

  #show({ rows, matching, total, offset, full }: SessionsAnswer): void {
    this.#full = full;
    this.#showRows(rows);
    this.#table.hidden = rows.length === 0;
    this.#emptiness.hidden = rows.length > 0;
    const nothing =
      total === 0 ? "No sessions. A client that connects gets one, and is shown here." : "No session matches.";
    setText(this.#emptiness, nothing);
    const range = rows.length === 0 ? "0" : `${formatNumber(offset + 1)}–${formatNumber(offset + rows.length)}`;
    const all = matching === total ? "" : `, ${formatNumber(total)} in all`;
    setText(this.#summary, `${range} of ${formatNumber(matching)}${all}`);
    this.#former.disabled = offset === 0;
    this.#next.disabled = offset + rows.length >= Math.min(matching, DEPTH_MAX);
  }

  /** Rows keep their elements while their sessions are shown, so that the user's selection and focus are kept. */
  #showRows(rows: readonly SessionRow[]): void {
    const wanted = rows.map((row) => {
      const view = this.#rows.get(row.sessionId) ?? new SessionRowView(row.sessionId);
      this.#rows.set(row.sessionId, view);
      view.show(row);
      return view.element;
    });
    const shown = new Set(rows.map(({ sessionId }) => sessionId));
    for (const sessionId of this.#rows.keys()) if (!shown.has(sessionId)) this.#rows.delete(sessionId);
    const { tBodies } = this.#table;
    const isSame = wanted.length === tBodies.length && wanted.every((row, at) => row === tBodies[at]);
    if (isSame) return;
    const focused = document.activeElement;
    for (const body of [...tBodies]) body.remove();
    this.#table.append(...wanted);
    if (focused instanceof HTMLElement && this.#table.contains(focused)) focused.focus();
  }
}

function meaningOfColumns(): HTMLElement {
  const entries = COLUMNS.flatMap(({ title, meaning }) => [element("dt", {}, title), element("dd", {}, meaning)]);
  return element("dl", { class: "meaning columns" }, ...entries);
}

function optionOf([value, label]: readonly [string, string]): HTMLOptionElement {
  return element("option", { value }, label);
}

function sortOptions(sort: SortKey, title: string): readonly HTMLOptionElement[] {
  const [up, down] = TEXTS.has(sort) ? ["A to Z", "Z to A"] : ["least first", "most first"];
  return [optionOf([`${sort} desc`, `${title}, ${down}`]), optionOf([`${sort} asc`, `${title}, ${up}`])];
}

const STATES: readonly (readonly [string, string])[] = [
  ["all", "all"],
  ["connected", "connected"],
  ["detached", "detached"],
  ["ending", "ending"],
];

/** Columns with text. They are first sorted in ascending order, numbers in descending order. */
const TEXTS: ReadonlySet<SortKey> = new Set<SortKey>(["sessionId", "state", "owner", "address"]);
/** The server's limits `adminSessionsDepthMax` and `adminFilterCharactersMax`. */
const DEPTH_MAX = 10_000;
const FILTER_CHARACTERS_MAX = 128;
