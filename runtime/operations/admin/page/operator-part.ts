import type { TableRow } from "../answers.ts";
import { Connection, Refusal, TokenNeeded } from "./connection.ts";
import { element, setText } from "./element.ts";
import { JobsAndTimers } from "./jobs-and-timers.ts";
import { RowBrowser } from "./row-browser.ts";

/** Asks for the operator's token, and then shows the parts that contain users' data: the jobs, timers and rows. */
export class OperatorPart {
  readonly element: HTMLElement;
  readonly #connection = new Connection("hawser-operator-token");
  readonly #token = element("input", { type: "password", autocomplete: "off", spellcheck: "false", required: true });
  readonly #problem = element("p", { class: "error", role: "alert" });
  readonly #form: HTMLElement;
  readonly #content = element("div");
  #lists: JobsAndTimers | undefined;

  constructor() {
    const onsubmit = (event: Event) => {
      event.preventDefault();
      this.#connection.setToken(this.#token.value.trim());
      this.#token.value = "";
      void this.refresh();
    };
    this.#form = element(
      "form",
      { class: "controls", onsubmit, hidden: this.#connection.hasToken },
      element("label", { class: "wide" }, "Operator's token (HAWSER_OPERATOR_TOKEN)", this.#token),
      element("button", { type: "submit" }, "Show jobs, timers and rows"),
    );
    this.element = element("div", { class: "operator" }, this.#form, this.#problem, this.#content);
  }

  /** Requests the lists again, if there is a token. The token is kept unless the server refuses it. Never rejects. */
  async refresh(): Promise<void> {
    if (!this.#connection.hasToken) return;
    try {
      if (this.#lists === undefined) await this.#open();
      await this.#lists?.refresh();
      setText(this.#problem, "");
    } catch (error) {
      const problem = this.#failed(error);
      if (this.#connection.hasToken) setText(this.#problem, `The jobs and timers could not be loaded: ${problem}.`);
    }
  }

  async #open(): Promise<void> {
    const { tables } = await this.#connection.get<{ tables: TableRow[] }>("/api/tables");
    // Another request may have opened or closed this part meanwhile.
    if (this.#lists !== undefined || !this.#connection.hasToken) return;
    this.#lists = new JobsAndTimers(this.#connection, this.#failed);
    const rows = tables.length === 0 ? "" : new RowBrowser(this.#connection, tables, this.#failed).element;
    const onclick = () => this.#close("");
    const forget = element("button", { type: "button", class: "forget", onclick }, "Forget the operator's token");
    this.#form.hidden = true;
    this.#content.replaceChildren(this.#lists.element, rows, forget);
  }

  #close(problem: string): void {
    this.#connection.forget();
    this.#lists = undefined;
    this.#form.hidden = false;
    this.#content.replaceChildren();
    setText(this.#problem, problem);
  }

  /** Returns the text of a request's error, and closes this part if the server does not accept the token. */
  readonly #failed = (error: unknown): string => {
    const text = error instanceof Error ? error.message : String(error);
    if (error instanceof TokenNeeded) this.#close("This is not the operator's token.");
    if (error instanceof Refusal && error.status === 403) this.#close(`No token is accepted: ${text}.`);
    return text;
  };
}
