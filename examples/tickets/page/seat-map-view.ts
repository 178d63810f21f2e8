import type { Claim, SeatState, TakenSeat } from "../generated/types.ts";
import { priceText, ROWS, SEATS_PER_ROW } from "../hall.ts";
import { found, setText } from "./elements.ts";
import type { Command } from "./waiting-clicks.ts";

/**
 * The hall, with a button for each seat. Arrow keys move between the seats. A click only holds a seat and never releases it,
 * so a double click does the same as a single one.
 */
export class SeatMapView {
  readonly #buttons = new Map<string, HTMLButtonElement>();
  /** The seats that are not free; `undefined` until the server has said which they are. */
  #taken: ReadonlyMap<string, SeatState> | undefined;
  #own: ReadonlySet<string> = new Set();
  #waiting: ReadonlySet<string> = new Set();

  constructor(submit: (command: Command) => void) {
    const rows = found("rows", HTMLElement);
    rows.append(...ROWS.map((row) => this.#row(row, submit)));
    rows.addEventListener("keydown", (event) => this.#move(event));
    this.#makeTabStop(rows.querySelector("button"));
    this.#draw();
    // A phone shows only a part of the hall, and begins with its middle.
    const plan = found("plan", HTMLElement);
    plan.scrollLeft = (plan.scrollWidth - plan.clientWidth) / 2;
  }

  get freeSeats(): readonly string[] {
    return [...this.#buttons.keys()].filter((seat) => this.#stateOf(seat) === "Free");
  }

  showTaken(taken: readonly TakenSeat[] | undefined): void {
    this.#taken = taken && new Map(taken.map(({ seat, state }) => [seat, state]));
    this.#draw();
  }

  showOwn(claims: readonly Claim[]): void {
    this.#own = new Set(claims.map(({ seat }) => seat));
    this.#draw();
  }

  /** Marks the seats whose commands have no answer yet. */
  showWaiting(seats: ReadonlySet<string>): void {
    this.#waiting = seats;
    this.#draw();
  }

  #stateOf(seat: string): SeatState | "Free" | "Unknown" {
    return this.#taken === undefined ? "Unknown" : (this.#taken.get(seat) ?? "Free");
  }

  #row(row: string, submit: (command: Command) => void): HTMLElement {
    const element = document.createElement("div");
    element.className = "row";
    element.dataset["row"] = row;
    for (let number = 1; number <= SEATS_PER_ROW; number++) {
      const seat = `${row}${number}`;
      const button = document.createElement("button");
      button.id = `seat-${seat}`;
      button.textContent = String(number);
      button.tabIndex = -1;
      // The rows curve around the stage.
      button.style.setProperty("--place", String(number - (SEATS_PER_ROW + 1) / 2));
      button.addEventListener("click", () => {
        this.#makeTabStop(button);
        if (button.ariaDisabled !== "true") submit({ type: "Hold", seat });
      });
      this.#buttons.set(seat, button);
      element.append(button);
    }
    return element;
  }

  #draw(): void {
    for (const [seat, button] of this.#buttons) {
      const state = this.#stateOf(seat);
      const isOwn = this.#taken?.has(seat) === true && this.#own.has(seat);
      button.dataset["state"] = state;
      button.toggleAttribute("data-mine", isOwn);
      button.toggleAttribute("data-waiting", this.#waiting.has(seat));
      button.ariaDisabled = String(state !== "Free" || this.#waiting.has(seat));
      const place = `Row ${seat[0]}, seat ${seat.slice(1)}`;
      button.title = `${place}, ${priceText(seat)}, ${state.toLowerCase()}${isOwn ? ", yours" : ""}`;
      button.ariaLabel = button.title;
    }
    for (const state of ["Free", "Held", "Paying", "Sold"]) {
      const { length } = [...this.#buttons.keys()].filter((seat) => this.#stateOf(seat) === state);
      setText(found(`count-${state}`, HTMLElement), this.#taken === undefined ? "–" : String(length));
    }
  }

  #move(event: KeyboardEvent): void {
    const step = STEPS[event.key];
    if (step === undefined || !(event.target instanceof HTMLButtonElement)) return;
    event.preventDefault();
    const buttons = [...this.#buttons.values()];
    const next = buttons[buttons.indexOf(event.target) + step];
    if (next === undefined) return;
    this.#makeTabStop(next);
    next.focus();
  }

  /** The Tab key stops at one seat, so that it need not pass all of them. */
  #makeTabStop(stop: Element | null): void {
    for (const button of this.#buttons.values()) button.tabIndex = button === stop ? 0 : -1;
  }
}

const STEPS: Readonly<Record<string, number>> = {
  ArrowLeft: -1,
  ArrowRight: 1,
  ArrowUp: -SEATS_PER_ROW,
  ArrowDown: SEATS_PER_ROW,
};
