import type { ServerReport } from "../../protocol/server/server-events.ts";

/** Keeps events back while a handler runs. The program's logger could change what the handler sees, such as `RegExp.$1`. */
export class HeldEvents {
  isHolding = false;
  readonly held: ServerReport[] = [];
  readonly #deliver: (event: ServerReport) => void;

  constructor(deliver: (event: ServerReport) => void) {
    this.#deliver = deliver;
  }

  readonly report = (event: ServerReport): void => {
    if (this.isHolding) this.held.push(event);
    else this.#deliver(event);
  };

  release(): void {
    this.isHolding = false;
    for (const event of this.held.splice(0)) this.#deliver(event);
  }
}
