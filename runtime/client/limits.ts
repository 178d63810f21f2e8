/** Limits of the client's shell: how long its callers wait, and what is kept for readers. */
export class ClientLimits {
  /** Default of the client's `requestTimeoutMs`, after which a command or query fails. */
  readonly requestTimeoutMs: number = 60_000;
  /** Default of the client's `connectTimeoutMs`, for `connect` as a whole. */
  readonly connectTimeoutMs: number = 30_000;
  /** Default of `sessionTimeoutMs` in a web page, which browsers may freeze for minutes while it is hidden. */
  readonly pageSessionTimeoutMs: number = 300_000;
  /** Greatest `jobConcurrency`. The reports of so many jobs still fit among a client's calls. */
  readonly workConcurrencyMax: number = 9_999;
  /**
   * Number of statuses kept for a slow reader. The oldest are dropped, so that the newest one still tells the current
   * state.
   */
  readonly statusEventsBufferedMax: number = 100;
  /** Number of events kept for a slow reader of `client.events()`. A busy client produces them in a few seconds. */
  readonly clientEventsBufferedMax: number = 1_000;
}

export const limits: ClientLimits = new ClientLimits();
