import type { Duplex } from "node:stream";
import { MessageReader } from "hawser/wire";
import { encodeHostMessage } from "./generated/codec.ts";
import type { DeviceMessage, HostMessage, Status } from "./generated/messages.ts";
import { deviceMessageStream, toLine } from "./generated/stream.ts";

/** Talks to the device over a port that can damage bytes. Make one call at a time. */
export class Host {
  /** How many bytes have arrived in damaged frames. */
  skippedBytes = 0;
  repeatedRequests = 0;
  readonly #port: Duplex;
  readonly #reader: MessageReader<DeviceMessage>;

  constructor(port: Duplex) {
    this.#port = port;
    this.#reader = new MessageReader(port, deviceMessageStream, { onSkip: (count) => (this.skippedBytes += count) });
  }

  status(): Promise<Status> {
    return this.#ask({ type: "GetStatus" }, (answer) => (answer.type === "Status" ? answer : undefined));
  }

  /** Returns all temperatures, in hundredths of a degree. */
  async readLog(): Promise<readonly number[]> {
    const log: number[] = [];
    for (;;) {
      const temperatures = await this.#ask({ type: "ReadPage", first: log.length }, (answer) =>
        answer.type === "Page" && answer.first === log.length ? answer.temperatures : undefined,
      );
      if (temperatures.length === 0) return log;
      log.push(...temperatures);
    }
  }

  /** Repeats a request until `pick` takes an answer. `pick` passes over late answers to earlier requests. */
  async #ask<Result>(request: HostMessage, pick: (answer: DeviceMessage) => Result | undefined): Promise<Result> {
    for (let attempt = 0; attempt < attemptsMax; attempt++) {
      if (attempt > 0) this.repeatedRequests++;
      this.#port.write(toLine(encodeHostMessage(request)));
      const timeout = AbortSignal.timeout(repeatAfterMs);
      try {
        for (let answer = await this.#reader.read(timeout); answer; answer = await this.#reader.read(timeout)) {
          const result = pick(answer);
          if (result !== undefined) return result;
        }
        throw new Error("the port has closed");
      } catch (error) {
        if (error !== timeout.reason) throw error;
      }
    }
    throw new Error(`the device has not answered ${request.type} in ${attemptsMax} attempts`);
  }
}

const repeatAfterMs = 50;
const attemptsMax = 200;
