import type { Claim, SeatState, TakenSeat } from "../generated/types.ts";
import { priceText, ROWS, SEATS_PER_ROW } from "../hall.ts";
import type { Command } from "./connection.ts";
import { found, setText } from "./elements.ts";

/** The hall, with a button for each seat. Arrow keys move between the seats. */
export class SeatMapView {
  readonly #buttons = new Map<string, HTMLButtonElement>();
  #states: ReadonlyMap<string, SeatState> = new Map();
  #own: ReadonlySet<string> = new Set();

  constructor(submit: (command: Command) => void) {
    const rows = found("rows", HTMLElement);
    rows.append(...ROWS.map((row) => this.#row(row, submit)));
    rows.addEventListener("keydown", (event) => this.#move(event));
    this.#makeTabStop(rows.querySelector("button"));
    this.#draw();
  }

  get freeSeats(): readonly string[] {
    return [...this.#buttons.keys()].filter((seat) => !this.#states.has(seat));
  }

  showTaken(taken: readonly TakenSeat[]): void {
    this.#states = new Map(taken.map(({ seat, state }) => [seat, state]));
    this.#draw();
  }

  showOwn(claims: readonly Claim[]): void {
    this.#own = new Set(claims.map(({ seat }) => seat));
    this.#draw();
  }

  /** Marks a seat whose command has no answer yet. */
  showWaiting(seat: string, isWaiting: boolean): void {
    this.#buttons.get(seat)?.toggleAttribute("data-waiting", isWaiting);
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
        if (button.ariaDisabled !== "true") submit({ type: this.#own.has(seat) ? "Release" : "Hold", seat });
      });
      this.#buttons.set(seat, button);
      element.append(button);
    }
    return element;
  }

  #draw(): void {
    const counts = { Free: 0, Held: 0, Paying: 0, Sold: 0 };
    for (const [seat, button] of this.#buttons) {
      const state = this.#states.get(seat) ?? "Free";
      const isOwn = state !== "Free" && this.#own.has(seat);
      counts[state] += 1;
      button.dataset["state"] = state;
      button.toggleAttribute("data-mine", isOwn);
      button.ariaDisabled = String(state !== "Free" && !(isOwn && state === "Held"));
      const place = `Row ${seat[0]}, seat ${seat.slice(1)}`;
      button.title = `${place}, ${priceText(seat)}, ${state.toLowerCase()}${isOwn ? ", yours" : ""}`;
      button.ariaLabel = button.title;
    }
    for (const [state, count] of Object.entries(counts)) setText(found(`count-${state}`, HTMLElement), String(count));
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
