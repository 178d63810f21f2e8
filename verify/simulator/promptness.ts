import { limits } from "../../runtime/limits.ts";
import type { ClientEffect, ClientEvent } from "../../runtime/protocol/client/client-events.ts";
import type { ClientStateName } from "../../runtime/protocol/client/client-observation.ts";
import { check } from "./violation.ts";

/** One step of a client's core. `now` is the client's time. */
interface Step {
  readonly event: ClientEvent;
  readonly effects: readonly ClientEffect[];
  readonly before: ClientStateName;
  readonly after: ClientStateName;
  readonly hasCalls: boolean;
  readonly now: number;
}

/** Checks that a client acts in time for a call that waits, and that it never leaves a server that is only slow. */
export class Promptness {
  readonly #name: string;
  readonly #knowsOthers: boolean;
  /** What the client must do next for a waiting call, and by when. */
  #owed: { readonly effect: "ask" | "dial"; readonly sinceMs: number; readonly dueMs: number } | undefined;
  #hasAsked = false;
  #hasMoved = false;
  #progressedAtMs = Number.NEGATIVE_INFINITY;

  constructor(name: string, knowsOthers: boolean) {
    this.#name = name;
    this.#knowsOthers = knowsOthers;
  }

  /**
   * `noHandshakeBeforeMs` is the end of the pause that a server has set. `stoodStill` says whether the process has been
   * paused since a time.
   */
  stepped(step: Step, noHandshakeBeforeMs: number, stoodStill: (sinceMs: number) => boolean): void {
    const { event, effects, before, after, hasCalls, now } = step;
    const does = (type: ClientEffect["type"]): boolean => effects.some((effect) => effect.type === type);
    const owed = this.#owed;
    if (owed !== undefined && now > owed.dueMs) {
      check(stoodStill(owed.sinceMs), "prompt", () => `${this.#name} does not ${owed.effect} for a call that waits`);
    }
    this.#keeps(step, does("hangUp"));
    if (does("resolve")) this.#hasMoved = false;
    const isHeard = event.type === "received" || event.type === "progressed";
    if (isHeard || before !== after) this.#hasAsked = false;
    if (does("ask")) this.#hasAsked = true;
    if (isHeard || before !== after || does("ask") || does("dial")) this.#owed = undefined;
    if (after === "waiting" && (event.type === "submit" || event.type === "query")) {
      const dueMs = Math.max(now + 1.25 * limits.callBackoffMaxMs, noHandshakeBeforeMs) + ROUNDING_MS;
      this.#owed ??= { effect: "dial", sinceMs: now, dueMs };
    } else if (after === "connected" && hasCalls && this.#knowsOthers && !this.#hasAsked && !this.#hasMoved) {
      this.#owed ??= { effect: "ask", sinceMs: now, dueMs: now + SILENCE_MAX_MS };
    }
  }

  #keeps({ event, before, now }: Step, hangsUp: boolean): void {
    if (event.type === "progressed" && before === "connected") this.#progressedAtMs = now;
    if (!hangsUp) return;
    const isArriving = event.type === "deadline" && before === "connected" && now < this.#progressedAtMs + RECENT_MS;
    check(!isArriving, "slow server kept", () => `${this.#name} hangs up while a long frame arrives`);
    if (event.type !== "asked") return;
    this.#hasMoved = true;
    const leads = event.answer?.type === "SessionRejected" && event.answer.reason === "SessionExpired";
    check(leads, "slow server kept", () => `${this.#name} leaves its server, and no other one has said that it leads`);
  }
}

/** A client asks another member within this time. */
const SILENCE_MAX_MS = 4_000;
/** Shorter than every `connectionTimeoutMs` of the worlds. */
const RECENT_MS = 300;
const ROUNDING_MS = 2;
