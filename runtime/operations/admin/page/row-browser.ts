import type { RowsAnswer, TableRow } from "../answers.ts";
import type { Connection } from "./connection.ts";
import { element, setText } from "./element.ts";
import { formatNumber, formatTime } from "./format.ts";
import { valueView } from "./value-view.ts";

/** The rows of one table, a page at a time, in the order of its key or of an index. They change only when the user asks. */
export class RowBrowser {
  readonly element: HTMLElement;
  readonly #connection: Connection;
  readonly #failed: (error: unknown) => string;
  readonly #tables: readonly TableRow[];
  readonly #table = element("select", { onchange: () => this.#tableChosen() });
  readonly #order = element("select", { onchange: () => this.#orderChosen() });
  readonly #match = element("select", {}, new Option("equal", "prefix"), new Option("equal or later", "from"));
  readonly #parts = element("div", { class: "key-parts" });
  readonly #rows = element("div", {
    class: "scroll rows",
    role: "group",
    "aria-labelledby": "rows-heading",
    tabindex: 0,
  });
  readonly #summary = element("p", { class: "summary", role: "status" });
  readonly #former = element(
    "button",
    { type: "button", onclick: () => this.#turn(this.#pages.slice(0, -1)) },
    "Previous",
  );
  readonly #next = element(
    "button",
    { type: "button", onclick: () => this.#turn([...this.#pages, this.#following]) },
    "Next",
  );
  /** The search that is shown, whatever the user has typed since. */
  #search = new URLSearchParams();
  /** The pages up to the one that is shown. */
  #pages: readonly Page[] = [];
  #following: Page = FIRST;
  /** Number of requests so far. An answer is ignored if a later request was sent. */
  #questions = 0;

  /** `tables` has at least one. `failed` gets each error of a request, and returns its text. */
  constructor(connection: Connection, tables: readonly TableRow[], failed: (error: unknown) => string) {
    this.#connection = connection;
    this.#tables = tables;
    this.#failed = failed;
    this.#table.append(...tables.map(({ name }) => new Option(name, name)));
    const onsubmit = (event: Event) => {
      event.preventDefault();
      this.#find();
    };
    const form = element(
      "form",
      { class: "controls", onsubmit },
      element("label", {}, "Table", this.#table),
      element("label", {}, "Search by", this.#order),
      this.#parts,
      element("label", {}, "Match", this.#match),
      element("button", { type: "submit" }, "Search"),
    );
    const pages = element("div", { class: "pages" }, this.#summary, this.#former, this.#next);
    this.element = element(
      "div",
      { id: "rows" },
      element("h3", { id: "rows-heading" }, "Rows"),
      form,
      this.#rows,
      pages,
    );
    this.#tableChosen();
  }

  get #chosen(): TableRow {
    return this.#tables[this.#table.selectedIndex] as TableRow;
  }

  /** The fields of the chosen key or index. */
  get #fields(): readonly string[] {
    return this.#chosen.indexes[this.#order.value] ?? this.#chosen.key;
  }

  #tableChosen(): void {
    const indexes = Object.keys(this.#chosen.indexes).map((name) => new Option(`index ${name}`, name));
    this.#order.replaceChildren(new Option("key", ""), ...indexes);
    this.#orderChosen();
  }

  #orderChosen(): void {
    const input = () => element("input", { type: "search", spellcheck: "false", autocomplete: "off" });
    this.#parts.replaceChildren(...this.#fields.map((name) => element("label", {}, name, input())));
    this.#find();
  }

  #find(): void {
    const parts = Array.from(this.#parts.querySelectorAll("input"), ({ value }) => value);
    while (parts.at(-1) === "") parts.pop();
    const missing = this.#fields.filter((_, at) => parts[at] === "");
    if (missing.length > 0) {
      this.#questions += 1;
      const last = this.#fields[parts.length - 1];
      this.#show(
        [FIRST],
        `To search by ${last}, fill in ${missing.join(" and ")} too: the rows are sorted in that order.`,
      );
      return;
    }
    this.#search = new URLSearchParams({ table: this.#chosen.name, limit: String(PAGE_ROWS), "iso-times": "" });
    if (this.#order.value !== "") this.#search.set("index", this.#order.value);
    if (parts.length > 0) this.#search.set(this.#match.value, JSON.stringify(parts));
    void this.#turn([FIRST]);
  }

  /** Shows the last of these pages. */
  async #turn(pages: readonly Page[]): Promise<void> {
    const question = ++this.#questions;
    const { after } = pages.at(-1) ?? FIRST;
    const parameters = new URLSearchParams(this.#search);
    if (after !== undefined) {
      parameters.delete("from");
      parameters.set("after", JSON.stringify(after));
    }
    const answer = await this.#connection.get<RowsAnswer>(`/api/rows?${parameters}`).catch(this.#failed);
    if (question === this.#questions) this.#show(pages, answer);
  }

  /** `answer`: the rows of the last of these pages, or why there are none. */
  #show(pages: readonly Page[], answer: RowsAnswer | string): void {
    const { offset } = pages.at(-1) ?? FIRST;
    const { rows = [], keys = [], hasMore = false } = typeof answer === "string" ? {} : answer;
    this.#pages = pages;
    this.#following = { after: keys.at(-1), offset: offset + rows.length };
    this.#former.disabled = pages.length <= 1;
    this.#next.disabled = !hasMore;
    this.#rows.hidden = rows.length === 0;
    this.#rows.replaceChildren(tableOf(rows, this.#chosen.key));
    this.#rows.scrollTop = 0;
    const range =
      rows.length === 0 ? "No rows" : `Rows ${formatNumber(offset + 1)}–${formatNumber(offset + rows.length)}`;
    this.#summary.classList.toggle("error", typeof answer === "string");
    setText(this.#summary, typeof answer === "string" ? answer : `${range}, as of ${formatTime(Date.now())}`);
  }
}

interface Page {
  /** The key of the last row before it. */
  readonly after: unknown;
  readonly offset: number;
}

function tableOf(rows: RowsAnswer["rows"], key: readonly string[]): HTMLElement {
  const fields = rows.flatMap((row) => Object.keys(row));
  // Until the upgrade, rows have the former name of a renamed key.
  const columns = [...new Set([...key.filter((name) => fields.includes(name)), ...fields])];
  const heads = columns.map((name) => element("th", { scope: "col" }, name));
  const lines = rows.map((row) => {
    const cells = columns.map((name) => element("td", {}, valueView(Object.hasOwn(row, name) ? row[name] : undefined)));
    return element("tr", {}, ...cells);
  });
  return element("table", {}, element("thead", {}, element("tr", {}, ...heads)), element("tbody", {}, ...lines));
}

const FIRST: Page = { after: undefined, offset: 0 };
const PAGE_ROWS = 25;
