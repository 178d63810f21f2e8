import type { ServiceAnswer, TableRow } from "../answers.ts";
import { Connection, TokenNeeded } from "./connection.ts";
import { element, setText } from "./element.ts";
import { RowBrowser } from "./row-browser.ts";
import { StoredFailures } from "./stored-failures.ts";

/**
 * Asks for the operator's token, and then shows the parts that contain users' data: the rows, and the failures with
 * their errors.
 */
export class OperatorPart {
  readonly element: HTMLElement = element("div", { class: "operator" });
  readonly #connection = new Connection("hawser-operator-token");
  readonly #keepsFailures: boolean;
  readonly #token = element("input", { type: "password", autocomplete: "off", spellcheck: "false", required: true });
  readonly #problem = element("p", { class: "error", role: "alert" });
  readonly #form: HTMLElement;
  #failures: StoredFailures | undefined;
  #isOpen = false;

  constructor({ systemTables }: ServiceAnswer) {
    this.#keepsFailures = systemTables !== undefined;
    const onsubmit = (event: Event) => {
      event.preventDefault();
      this.#connection.setToken(this.#token.value.trim());
      this.#token.value = "";
      void this.#open();
    };
    this.#form = element(
      "form",
      { class: "controls", onsubmit },
      element("label", { class: "wide" }, "Operator's token", this.#token),
      element("button", { type: "submit" }, this.#keepsFailures ? "Show rows and errors" : "Show rows"),
    );
    this.element.append(this.#form, this.#problem);
    if (this.#connection.hasToken) void this.#open();
  }

  /** Requests the failures again. Never rejects. */
  async refresh(): Promise<void> {
    const problem = await this.#failures?.refresh().catch(this.#failed);
    if (this.#isOpen) setText(this.#problem, problem ?? "");
  }

  async #open(): Promise<void> {
    try {
      const { tables } = await this.#connection.get<{ tables: TableRow[] }>("/api/tables");
      const rows = tables.length === 0 ? "" : new RowBrowser(this.#connection, tables, this.#failed).element;
      const forget = element(
        "button",
        { type: "button", onclick: () => this.#close("") },
        "Forget the operator's token",
      );
      this.#failures = this.#keepsFailures ? new StoredFailures(this.#connection, this.#failed) : undefined;
      this.#isOpen = true;
      this.element.replaceChildren(this.#problem, this.#failures?.element ?? "", rows, forget);
      await this.refresh();
    } catch (error) {
      this.#close(this.#failed(error));
    }
  }

  #close(problem: string): void {
    this.#connection.forget();
    this.#failures = undefined;
    this.#isOpen = false;
    if (!this.#form.isConnected) this.element.replaceChildren(this.#form, this.#problem);
    setText(this.#problem, problem);
  }

  readonly #failed = (error: unknown): string => {
    if (!(error instanceof TokenNeeded)) return error instanceof Error ? error.message : String(error);
    this.#close(WRONG_TOKEN);
    return WRONG_TOKEN;
  };
}

const WRONG_TOKEN = "This is not the operator's token.";
