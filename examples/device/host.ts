import type { Duplex } from "node:stream";
import { connectStream, RequestError } from "hawser/calls";
import { type HostClient, hostCalls } from "./generated/calls.ts";
import type { Status } from "./generated/messages.ts";

/** Talks to the device over a port that can damage bytes. */
export class Host {
  /** How many bytes have arrived in damaged frames. */
  skippedBytes = 0;
  repeatedRequests = 0;
  readonly #device: HostClient;

  constructor(port: Duplex) {
    this.#device = connectStream(hostCalls, port, {
      timeoutMs: repeatAfterMs,
      // A lost answer never comes. A late one does no harm, because it also answers the repeated request.
      lateAnswerMs: 1,
      // The second answer to a repeated request is not needed.
      onMessage: () => {},
      onSkip: (count) => (this.skippedBytes += count),
    });
  }

  status(): Promise<Status> {
    return this.#repeat(() => this.#device.status());
  }

  /** Returns all temperatures, in hundredths of a degree. */
  async readLog(): Promise<readonly number[]> {
    const log: number[] = [];
    for (;;) {
      const { temperatures } = await this.#repeat(() => this.#device.page({ first: log.length }));
      if (temperatures.length === 0) return log;
      log.push(...temperatures);
    }
  }

  async #repeat<Answer>(call: () => Promise<Answer>): Promise<Answer> {
    for (let attempt = 1; ; attempt++) {
      try {
        return await call();
      } catch (error) {
        const isLost = error instanceof RequestError && error.code === "ERR_TIMEOUT";
        if (!isLost || attempt === attemptsMax) throw error;
        this.repeatedRequests++;
      }
    }
  }
}

const repeatAfterMs = 50;
const attemptsMax = 200;
