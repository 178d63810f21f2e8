import type { Failure } from "../../../generated/log/messages.ts";
import type { SessionId } from "../../../generated/protocol/messages.ts";
import { continuedCrc32 } from "../../wire/index.ts";
import type { JobPlan } from "./jobs/job.ts";
import type { AttemptEnded } from "./state-effect.ts";
import type { WorkId } from "./state-machine.ts";

/** Continues a CRC-32 with more bytes. It is never called with an empty array. */
export type Crc32 = (bytes: Uint8Array, soFar: number) => number;

/**
 * Computes the CRC-32 of one entry's outcomes, as `EntryOutcome` in the schema of the log describes it. It guards against
 * accidents, not against attacks.
 *
 * The bytes are collected first, because a call of a native CRC takes as long as forty bytes take in JavaScript.
 */
export class OutcomeDigest {
  readonly #native: Crc32;
  readonly #buffer = new Uint8Array(BUFFER_BYTES);
  #used = 0;
  #value = 0;
  #isOn = false;
  #hasOutcome = false;

  constructor(native: Crc32 = continuedCrc32) {
    this.#native = native;
  }

  /** Starts the digest of an entry. In format 1 of the log the digest is off. */
  begin(isOn: boolean): void {
    this.#isOn = isOn;
    this.#hasOutcome = false;
    this.#used = 0;
    this.#value = 0;
  }

  /** The digest of the entry; `undefined` if it has no outcome. */
  end(): number | undefined {
    this.#flush();
    return this.#hasOutcome ? this.#value : undefined;
  }

  result(bytes: Uint8Array): void {
    if (this.#isOn) this.#addBytes(RESULT, bytes);
  }

  /** The reason is left out, because the texts of errors differ between versions of Node. */
  refusal(): void {
    if (this.#isOn) this.#add(REFUSAL, 0);
  }

  noResult(): void {
    if (this.#isOn) this.#add(NO_RESULT, 0);
  }

  sent(sessionId: SessionId, payload: Uint8Array): void {
    if (!this.#isOn) return;
    const { written } = encoder.encodeInto(sessionId, textBytes);
    this.#add(SENT, continuedCrc32(textBytes.subarray(0, written), 0));
    this.#addBytes(SENT, payload);
  }

  /** Notes that a session has ended because a server request did not fit. */
  overflowed(sessionId: SessionId): void {
    this.#addText(OVERFLOWED, sessionId);
  }

  jobAdded(capability: string, payload: Uint8Array, plan: JobPlan | undefined): void {
    this.#addText(JOB_ADDED, capability);
    this.#addBytes(JOB_ADDED, payload);
    if (plan === undefined) return;
    const { attemptsMax, timeoutMs, retryAfterMs, retryAfterMaxMs } = plan.policy;
    for (const number of [attemptsMax, timeoutMs, retryAfterMs, retryAfterMaxMs, plan.delayMs]) this.#add(PLAN, number);
  }

  jobEnded(workId: WorkId): void {
    this.#add(JOB_ENDED, workId);
  }

  attemptEnded(workId: WorkId, attempt: number, outcome: AttemptEnded["outcome"]): void {
    this.#add(ATTEMPT_ENDED, workId);
    this.#add(ATTEMPT_ENDED, outcome === "done" ? 0 : attempt);
  }

  timerSet(name: string, atUnixMs: number): void {
    this.#addText(TIMER_SET, name);
    this.#add(TIMER_SET, atUnixMs);
  }

  timerCancelled(name: string): void {
    this.#addText(TIMER_CANCELLED, name);
  }

  timerFired(name: string): void {
    this.#addText(TIMER_FIRED, name);
  }

  /** Notes that an idempotency key was stored or repeated. `index`: the entry of its first command. */
  key(index: number): void {
    this.#add(KEY, index);
  }

  failure(failure: Failure): void {
    this.#add(FAILURE, FAILURE_TAGS[failure]);
  }

  /** Adds bytes of the state machine. */
  added(bytes: Uint8Array): void {
    if (this.#isOn) this.#addBytes(ADDED, bytes);
  }

  /** Adds a kind and the low 32 bits of a number. */
  #add(kind: number, number: number): void {
    if (this.#used > BUFFER_BYTES - 5) this.#flush();
    const buffer = this.#buffer;
    const at = this.#used;
    buffer[at] = kind;
    buffer[at + 1] = number >>> 24;
    buffer[at + 2] = number >>> 16;
    buffer[at + 3] = number >>> 8;
    buffer[at + 4] = number;
    this.#used = at + 5;
    this.#hasOutcome = true;
  }

  #addBytes(kind: number, bytes: Uint8Array): void {
    const { length } = bytes;
    this.#add(kind, length);
    if (length >= UNCOPIED_BYTES || this.#used + length > BUFFER_BYTES) this.#flush();
    if (length >= UNCOPIED_BYTES) {
      this.#value = this.#native(bytes, this.#value);
      return;
    }
    const buffer = this.#buffer;
    const at = this.#used;
    if (length > 16) buffer.set(bytes, at);
    else for (let offset = 0; offset < length; offset++) buffer[at + offset] = bytes[offset] as number;
    this.#used = at + length;
  }

  #addText(kind: number, text: string): void {
    const fits = text.length * 3 <= textBytes.length;
    this.#addBytes(
      kind,
      fits ? textBytes.subarray(0, encoder.encodeInto(text, textBytes).written) : encoder.encode(text),
    );
  }

  #flush(): void {
    if (this.#used === 0) return;
    const crc32 = this.#used > 48 ? this.#native : continuedCrc32;
    this.#value = crc32(this.#buffer.subarray(0, this.#used), this.#value);
    this.#used = 0;
  }
}

const [RESULT, REFUSAL, NO_RESULT, SENT, JOB_ADDED, JOB_ENDED] = [1, 2, 3, 4, 5, 6] as const;
const [TIMER_SET, TIMER_CANCELLED, TIMER_FIRED, PLAN, ATTEMPT_ENDED, KEY, FAILURE, ADDED] = [
  7, 8, 9, 10, 11, 12, 13, 14,
] as const;
const OVERFLOWED = 15;
const FAILURE_TAGS: Readonly<Record<Failure, number>> = { KeyReused: 1, KeysFull: 2, AttemptOver: 3 };
const BUFFER_BYTES = 16 * 1024;
/** From this length on a copy costs more than a call of the CRC function. */
const UNCOPIED_BYTES = 4 * 1024;
const encoder = new TextEncoder();
/** A buffer for a session's id, which has at most 255 bytes, and for other short texts. */
const textBytes = new Uint8Array(255);
