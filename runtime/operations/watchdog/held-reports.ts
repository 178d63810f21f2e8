import type { ServerReport } from "../../protocol/server/server-events.ts";

/** Keeps reports back while a handler runs. The program's logger could change what the handler sees, such as `RegExp.$1`. */
export class HeldReports {
  isHolding = false;
  readonly held: ServerReport[] = [];
  readonly #deliver: (report: ServerReport) => void;

  constructor(deliver: (report: ServerReport) => void) {
    this.#deliver = deliver;
  }

  readonly report = (report: ServerReport): void => {
    if (this.isHolding) this.held.push(report);
    else this.#deliver(report);
  };

  release(): void {
    this.isHolding = false;
    for (const report of this.held.splice(0)) this.#deliver(report);
  }
}
