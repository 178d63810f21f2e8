import type { ClientEffect, ClientEvent } from "../../runtime/protocol/client/client-events.ts";
import type { ClientSession } from "../../runtime/protocol/client/client-session.ts";
import { check } from "./violation.ts";

/** Runs the steps of one `ClientSession`, and checks after each invariants 1 to 4 of its head, and that it does not spin. */
export class ClientInvariants {
  readonly core: ClientSession;
  readonly #name: string;
  /** `version` is that of the server's last frame before the grant, or of the grant. */
  #connection: { version: number; isGranted: boolean } | undefined;

  constructor(core: ClientSession, name: string) {
    this.core = core;
    this.#name = name;
  }

  step(event: ClientEvent, now: number): readonly ClientEffect[] {
    const { core } = this;
    const wasOver = core.state === "over";
    if (event.type === "received" && this.#connection?.isGranted === false) this.#connection.version = event.version;
    const effects = core.step(event, now);
    for (const effect of effects) this.#follow(effect);
    const lacksConnection = core.state === "connecting" || core.state === "waiting";
    this.#check(!lacksConnection || core.nextDeadline !== undefined, "would wait for a connection for ever");
    this.#check(!wasOver || core.state === "over", "goes on after its end");
    this.#check(core.state !== "over" || core.figures.pendingCount === 0, "leaves calls waiting at its end");
    const isStillDue = event.type === "deadline" && effects.length === 0 && (core.nextDeadline ?? Infinity) <= now;
    check(!isStillDue, "quiescence", () => `${this.#name} does nothing at its deadline, and keeps it (${core.state})`);
    return effects;
  }

  #follow(effect: ClientEffect): void {
    const connection = this.#connection;
    if (effect.type === "dial") {
      this.#check(connection === undefined, "opens a second connection");
      this.#connection = { version: 1, isGranted: false };
    } else if (effect.type === "hangUp") {
      this.#connection = undefined;
    } else if (effect.type === "report" && effect.status.type === "connected" && connection !== undefined) {
      connection.isGranted = true;
    } else if (effect.type === "send") {
      this.#check(connection !== undefined, "sends without a connection");
      this.#check(
        connection?.isGranted || WITHOUT_GRANT.has(effect.message.type),
        "sends before its session is granted",
      );
      this.#check(effect.version === connection?.version, "sends in another version than its connection has");
    }
  }

  #check(holds: boolean, problem: string): void {
    check(holds, "client invariants", () => `${this.#name} ${problem}`);
  }
}

/** A client closes a session that it cannot use, without accepting the grant. */
const WITHOUT_GRANT = new Set(["CreateSession", "ContinueSession", "CloseSession"]);
