import type { Account, Claim, Order, OrderState } from "../generated/types.ts";
import { HOLD_MS, priceText } from "../hall.ts";
import { copyOf, found, part, setText } from "./elements.ts";
import type { Command } from "./waiting-clicks.ts";

/**
 * The customer's held seats with their remaining time, and the orders. The row of an ended hold stays until a new hold
 * takes its place. If it were removed, the next row's button would move under the second half of a double click.
 */
export class AccountView {
  readonly #submit: (command: Command) => void;
  readonly #rows: HoldRow[] = [];
  #waiting: ReadonlySet<string> = new Set();

  constructor(submit: (command: Command) => void) {
    this.#submit = submit;
    setInterval(() => this.#draw(), 250);
  }

  show({ claims, orders }: Account): void {
    for (const row of this.#rows.filter(({ isOver }) => !isOver)) {
      const claim = claims.find(({ seat }) => seat === row.claim.seat);
      if (claim?.state === "Held") row.claim = claim;
      else endHold(row, claim === undefined ? "Your hold has ended." : "Ordered.");
    }
    for (const claim of claims) {
      const isShown = this.#rows.some((row) => !row.isOver && row.claim.seat === claim.seat);
      if (claim.state === "Held" && !isShown) this.#addHold(claim);
    }
    this.#draw();
    found("orders", HTMLElement).replaceChildren(...orders.map(orderElement));
    found("no-orders", HTMLElement).hidden = orders.length > 0;
  }

  /** Disables the buttons of the seats whose commands have no answer yet. */
  showWaiting(seats: ReadonlySet<string>): void {
    this.#waiting = seats;
    this.#draw();
  }

  #addHold(claim: Claim): void {
    const { seat } = claim;
    const element = copyOf("hold");
    setText(part(element, ".seat-name"), seat);
    setText(part(element, ".buy"), `Buy for ${priceText(seat)}`);
    part(element, ".buy").addEventListener("click", () => this.#submit({ type: "Buy", seat }));
    part(element, ".release").addEventListener("click", () => this.#submit({ type: "Release", seat }));
    const row = { element, claim, isOver: false };
    const ended = this.#rows.find((old) => old.claim.seat === seat) ?? this.#rows.find(({ isOver }) => isOver);
    if (ended === undefined) {
      found("held", HTMLElement).append(element);
      this.#rows.push(row);
    } else {
      ended.element.replaceWith(element);
      Object.assign(ended, row);
    }
  }

  /** This only shows the time. The service's timer ends the hold, also if the tab is closed. */
  #draw(): void {
    for (const { element, claim } of this.#rows) {
      const leftMs = Math.min(Math.max(claim.heldUntil - Date.now(), 0), HOLD_MS);
      setText(part(element, ".left"), `${Math.ceil(leftMs / 1000)} s`);
      part(element, ".time").style.scale = `${leftMs / HOLD_MS} 1`;
      for (const button of element.querySelectorAll("button"))
        button.ariaDisabled = String(this.#waiting.has(claim.seat));
    }
  }
}

interface HoldRow {
  readonly element: HTMLElement;
  claim: Claim;
  isOver: boolean;
}

function endHold(row: HoldRow, text: string): void {
  row.isOver = true;
  row.element.classList.add("over");
  setText(part(row.element, ".outcome"), text);
}

function orderElement({ seat, state, receipt }: Order): HTMLElement {
  const element = copyOf("order");
  const { tone, note } = LOOKS[state];
  setText(part(element, ".seat-name"), seat);
  setText(part(element, ".note"), receipt ?? note);
  setText(part(element, ".state"), state);
  part(element, ".state").dataset["tone"] = tone;
  return element;
}

const LOOKS: Readonly<Record<OrderState, { readonly tone: string; readonly note: string }>> = {
  Charging: { tone: "warn", note: "with the provider" },
  Paid: { tone: "good", note: "" },
  Declined: { tone: "bad", note: "your card was not charged" },
};
