import { inNextTurn, type Turn } from "./next-turn.ts";

/**
 * Detects whether a process is behind with incoming data. Each turn of the event loop reads a part of the waiting data.
 * So data is waiting for as long as every turn reads more, and the first turn that reads nothing shows that nothing
 * waits.
 */
export class Backlog {
  readonly #arrivals: () => number;
  #checking: Turn | undefined;
  #arrivalsBefore = 0;

  /** `arrivals`: returns a counter that grows with everything that is read. */
  constructor(arrivals: () => number) {
    this.#arrivals = arrivals;
  }

  /**
   * Whether every turn has read more data since the last call. Call this between two turns, for example from an
   * `Alarm`.
   */
  take(): boolean {
    if (this.#checking !== undefined) return true;
    this.#check();
    return false;
  }

  stop(): void {
    if (this.#checking !== undefined) this.#checking.run = undefined;
    this.#checking = undefined;
  }

  #check(): void {
    this.#arrivalsBefore = this.#arrivals();
    this.#checking = inNextTurn(this.#haveRead);
  }

  readonly #haveRead = (): void => {
    this.#checking = undefined;
    if (this.#arrivals() !== this.#arrivalsBefore) this.#check();
  };
}
