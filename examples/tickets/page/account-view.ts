import type { Account, Claim, Order, OrderState } from "../generated/types.ts";
import { HOLD_MS, priceText } from "../hall.ts";
import type { Command } from "./connection.ts";
import { copyOf, found, part, setText } from "./elements.ts";

/** The customer's held seats with their remaining time, and the orders. */
export class AccountView {
  readonly #submit: (command: Command) => void;
  /** An element stays while its seat is held, so that it keeps the focus. */
  readonly #holds = new Map<string, { readonly element: HTMLElement; readonly until: number }>();

  constructor(submit: (command: Command) => void) {
    this.#submit = submit;
    setInterval(() => this.#countDown(), 250);
  }

  show({ claims, orders }: Account): void {
    const held = claims.filter(({ state }) => state === "Held");
    for (const [seat, { element, until }] of this.#holds) {
      if (held.some((claim) => claim.seat === seat && claim.heldUntil === until)) continue;
      element.remove();
      this.#holds.delete(seat);
    }
    for (const claim of held) if (!this.#holds.has(claim.seat)) this.#addHold(claim);
    this.#countDown();
    found("orders", HTMLElement).replaceChildren(...orders.map(orderElement));
    found("nothing-held", HTMLElement).hidden = held.length > 0;
    found("no-orders", HTMLElement).hidden = orders.length > 0;
  }

  #addHold({ seat, heldUntil }: Claim): void {
    const element = copyOf("hold");
    setText(part(element, ".seat-name"), seat);
    setText(part(element, ".buy"), `Buy for ${priceText(seat)}`);
    part(element, ".buy").addEventListener("click", () => this.#submit({ type: "Buy", seat }));
    part(element, ".release").addEventListener("click", () => this.#submit({ type: "Release", seat }));
    found("held", HTMLElement).append(element);
    this.#holds.set(seat, { element, until: heldUntil });
  }

  /** This only shows the time. The service's timer ends the hold, also if the tab is closed. */
  #countDown(): void {
    for (const { element, until } of this.#holds.values()) {
      const leftMs = Math.min(Math.max(until - Date.now(), 0), HOLD_MS);
      setText(part(element, ".left"), `${Math.ceil(leftMs / 1000)} s`);
      part(element, ".time").style.scale = `${leftMs / HOLD_MS} 1`;
    }
  }
}

function orderElement({ seat, state, note }: Order): HTMLElement {
  const element = copyOf("order");
  setText(part(element, ".seat-name"), seat);
  setText(part(element, ".note"), note ?? "with the provider");
  setText(part(element, ".state"), state);
  part(element, ".state").dataset["tone"] = TONES[state];
  return element;
}

const TONES: Readonly<Record<OrderState, string>> = { Charging: "warn", Paid: "good", Failed: "bad" };
