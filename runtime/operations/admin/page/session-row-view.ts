import type { SessionRow } from "../answers.ts";
import { COLUMNS, type Column } from "./columns.ts";
import { element, setText } from "./element.ts";

/** One session in the table. Its row opens to show all details in full. */
export class SessionRowView {
  readonly element: HTMLTableSectionElement;
  readonly #row: HTMLTableRowElement = element("tr", { role: "row" });
  readonly #toggle: HTMLButtonElement;
  readonly #cells: readonly ((row: SessionRow) => void)[];
  #shown: SessionRow | undefined;
  readonly #details: HTMLTableRowElement;
  /** Every detail by its name. Long ones are shown in full, with a button that copies them. */
  readonly #facts: readonly { readonly value: HTMLElement; readonly text: (row: SessionRow) => string }[];

  constructor(sessionId: string) {
    const detailsId = `session-${sessionId}`;
    const toggle = { type: "button", class: "toggle", "aria-expanded": "false", "aria-controls": detailsId };
    this.#toggle = element("button", { ...toggle, onclick: () => this.#open(this.#details.hidden !== false) });
    this.#cells = COLUMNS.map((column, index) => (index === 0 ? this.#heading(column) : this.#cell(column)));
    const facts = COLUMNS.map((column) => factOf(column));
    this.#facts = facts;
    const list = element("dl", {}, ...facts.map(({ entry }) => entry));
    const cell = element("td", { role: "cell", colspan: COLUMNS.length }, list);
    this.#details = element("tr", { role: "row", class: "whole", id: detailsId, hidden: true }, cell);
    this.element = element("tbody", { role: "rowgroup" }, this.#row, this.#details);
  }

  show(row: SessionRow): void {
    this.#shown = row;
    for (const fill of this.#cells) fill(row);
    for (const { value, text } of this.#facts) setText(value, text(row));
    this.#row.classList.toggle("full", row.isFull);
    this.#row.classList.toggle("owned", row.owner !== null);
  }

  /** Shows that the page no longer knows the session's state. */
  gone(): void {
    if (this.#shown !== undefined) this.show({ ...this.#shown, state: "unknown", leaseLeftMs: null });
  }

  #open(isOpen: boolean): void {
    this.#details.hidden = !isOpen;
    this.#toggle.setAttribute("aria-expanded", String(isOpen));
  }

  #heading({ text }: Column): (row: SessionRow) => void {
    this.#row.append(element("th", { role: "rowheader", scope: "row" }, this.#toggle));
    return (row) => setText(this.#toggle, text(row));
  }

  #cell(column: Column): (row: SessionRow) => void {
    const { title, text } = column;
    const value = element("span");
    this.#row.append(element("td", { role: "cell", class: classOf(column) }, value));
    return (row) => {
      const shown = text(row);
      setText(value, shown);
      if (title === "State") value.className = `state ${shown}`;
    };
  }
}

/** The CSS class of a column. */
export function classOf({ title, isNumber }: Column): string {
  const name = `of-${title.toLowerCase().replace(" ", "-")}`;
  return isNumber === true ? `${name} number` : name;
}

interface Fact {
  readonly entry: HTMLElement;
  readonly value: HTMLElement;
  readonly text: (row: SessionRow) => string;
}

function factOf({ title, text }: Column): Fact {
  const whole = WHOLE[title];
  if (whole === undefined) {
    const value = element("dd");
    return { entry: element("div", { class: "short" }, element("dt", {}, title), value), value, text };
  }
  const value = element("code");
  const entry = element("div", {}, element("dt", {}, title), element("dd", {}, value, " ", copyButton(title, value)));
  return { entry, value, text: whole };
}

function copyButton(title: string, value: HTMLElement): HTMLElement {
  const copy = element(
    "button",
    { type: "button", class: "copy", "aria-label": `Copy ${title.toLowerCase()}` },
    "copy",
  );
  copy.addEventListener("click", async () => {
    try {
      await navigator.clipboard.writeText(value.textContent ?? "");
      setText(copy, "copied");
      setTimeout(() => setText(copy, "copy"), COPIED_MS);
    } catch {
      // A page that was loaded over plain HTTP from another machine cannot use the clipboard. The text is selected
      // instead, so that the user can copy it.
      getSelection()?.selectAllChildren(value);
    }
  });
  return copy;
}

/** The complete texts of details that the row cuts off. */
const WHOLE: Readonly<Record<string, (row: SessionRow) => string>> = {
  Session: ({ sessionId }) => sessionId,
  Capabilities: ({ capabilities }) => capabilities,
  Owner: ({ owner }) => owner ?? "",
};

const COPIED_MS = 1_500;
