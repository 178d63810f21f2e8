import type { CommandKey, Failure, LogRecord } from "../../../generated/log/messages.ts";
import type { RequestId } from "../../../generated/protocol/messages.ts";
import { encodeExtensionMessage } from "../../../generated/work-extension/codec.ts";
import { limits as sharedLimits } from "../shared/limits.ts";
import { isLockedTable } from "../shared/locked-tables.ts";
import { readableError, UnusableResult } from "../shared/refusal.ts";
import { checkedResult } from "./application-bytes.ts";
import type { CurrentEntry } from "./current-entry.ts";
import { hasKeyClaims, hasLeaderScheduling } from "./format-features.ts";
import type { JobAttempts } from "./jobs/job-attempts.ts";
import { extensionIn } from "./jobs/job-extensions.ts";
import type { JobQueue } from "./jobs/job-queue.ts";
import type { IdempotencyKeys } from "./keys/idempotency-keys.ts";
import type { KeyRecord } from "./keys/key-records.ts";
import type { MachineCalls } from "./machine-calls.ts";
import { guardOf, hasSystemTables, migratorOf } from "./migrator.ts";
import type { OutcomeDigest } from "./outcome-digest.ts";
import { fingerprintOfCommand, fingerprintOfJobRequest } from "./request-fingerprints.ts";
import { RunAnswers } from "./run-answers.ts";
import type { ServiceState } from "./service-state.ts";
import type { Session } from "./session.ts";
import type { StateEffect } from "./state-effect.ts";
import type { Guard, SessionInfo, StateMachine } from "./state-machine.ts";
import { entryRefusedError, isBug } from "./state-machine-event.ts";

/** A record whose requests have ids in the session's sequence of commands. */
type NumberedRecord = LogRecord & { readonly type: "Commands" | "FinishWork" | "TakeWork" };

/** What `NumberedRequests` needs from the replicated state. */
export interface RequestParts {
  readonly machine: StateMachine;
  readonly entry: CurrentEntry;
  readonly calls: MachineCalls;
  readonly digest: OutcomeDigest;
  readonly keys: IdempotencyKeys;
  readonly service: ServiceState;
  readonly jobs: JobQueue;
  readonly attempts: JobAttempts;
}

/** Applies each command, job report and request for jobs once, and repeats the stored answer if it comes again. */
export class NumberedRequests {
  readonly #parts: RequestParts;
  readonly #calls: MachineCalls;
  readonly #digest: OutcomeDigest;
  readonly #guard: Guard | undefined;

  constructor(parts: RequestParts) {
    this.#parts = parts;
    this.#calls = parts.calls;
    this.#digest = parts.digest;
    this.#guard = guardOf(parts.machine);
  }

  /**
   * Applies the requests of a record separately, in order. Returns false at the first one that lies beyond the session's
   * window; the session must end then.
   */
  apply(session: Session, record: NumberedRecord): boolean {
    const { index, effects } = this.#parts.entry;
    const { lowestPendingRequestId } = record;
    session.advance(lowestPendingRequestId);
    const windowEnd = (session.lowestPendingRequestId ?? lowestPendingRequestId) + sharedLimits.requestWindow;
    const firstId = record.type === "Commands" ? record.firstRequestId : record.requestId;
    const count = record.type === "Commands" ? record.payloads.length : 1;
    const answers = new RunAnswers(
      session,
      index,
      effects,
      firstId + count,
      record.type === "Commands" && record.canPostpone === true,
    );
    const asker = session.infoFor(record.type === "TakeWork" ? undefined : record.caller);
    for (let position = 0; position < count; position++) {
      const requestId = firstId + position;
      const known = session.lookup(requestId);
      if (known.state !== "new") answers.repeated(requestId, known);
      else if (requestId >= windowEnd) return false;
      else if (record.type !== "Commands") this.#aboutJob(asker, record, answers);
      else if (session.postponedIndex === index) answers.postponed(requestId);
      else {
        const payload = record.payloads[position] as Uint8Array;
        answers.fingerprint = fingerprintOfCommand(payload, asker.owner, record.key?.name);
        if (record.key === undefined) this.#command(asker, requestId, payload, answers);
        else this.#keyedCommand(asker, requestId, payload, record.key, answers);
      }
    }
    session.remember(answers.kept);
    return true;
  }

  /** Applies a command that was not seen before. */
  #command(
    session: SessionInfo,
    requestId: RequestId,
    payload: Uint8Array,
    answers: RunAnswers,
    key?: CommandKey,
  ): void {
    const { skipped } = this.#calls;
    const context = this.#calls.beginCommand(session, requestId);
    let result: unknown;
    try {
      if (skipped.isEntryRefused) throw entryRefusedError(context.index);
      result = this.#parts.machine.apply(payload, context);
    } catch (thrown) {
      const error = readableError(thrown);
      if (error instanceof UnusableResult) {
        this.#calls.commit();
        this.#digest.noResult();
        answers.withoutResult(requestId, error);
      } else {
        this.#calls.drop();
        this.#digest.refusal();
        if (answers.canPostpone && isLockedTable(error)) answers.postponed(requestId);
        else answers.refused(requestId, error, this.#parts.machine);
      }
      return;
    } finally {
      if (skipped.planned !== undefined)
        skipped.store({ command: payload, owner: session.owner ?? "", key }, context.atUnixMs);
    }
    this.#calls.commit();
    try {
      const bytes = checkedResult(result);
      answers.applied(requestId, bytes);
      this.#digest.result(bytes);
    } catch (error) {
      this.#digest.noResult();
      answers.withoutResult(requestId, readableError(error));
    }
  }

  /** Applies a command unless its key has an answer. A command that throws has changed nothing, and leaves the key free. */
  #keyedCommand(
    session: SessionInfo,
    requestId: RequestId,
    payload: Uint8Array,
    key: CommandKey,
    answers: RunAnswers,
  ): void {
    const { name, keptFor, tenant } = key;
    const { keys, entry, service } = this.#parts;
    const { index, atUnixMs } = entry;
    const owner = session.owner ?? "";
    // The state machine may change the bytes, so they are read first.
    const fingerprint = keys.fingerprintOf(payload);
    const { claims } = session;
    const claimsDigest = claims && hasKeyClaims(service.format) ? this.#guard?.digestOf?.(claims) : undefined;
    const first = keys.firstAnswer(owner, name, tenant, atUnixMs);
    const skipFault = this.#calls.skipped.faultOfKey(owner, key);
    if (first === "ambiguous") {
      this.#fail(requestId, "KeyReused", answers);
    } else if (first?.claimsDigest !== undefined && first.claimsDigest !== claimsDigest) {
      if (this.#hadClaims(session, first)) this.#otherBytes(requestId, payload, first, answers);
      else this.#fail(requestId, "KeyReused", answers);
    } else if (first?.fingerprint === fingerprint) {
      this.#digest.key(first.index);
      answers.fromKey(requestId, this.#storedAnswer(payload, first), first.index);
    } else if (first !== undefined) {
      this.#otherBytes(requestId, payload, first, answers);
    } else if (skipFault !== undefined) {
      this.#digest.refusal();
      answers.refused(requestId, skipFault, this.#parts.machine);
    } else if (!keys.freeCapacity(owner, atUnixMs, tenant)) {
      this.#fail(requestId, "KeysFull", answers);
    } else {
      this.#command(session, requestId, payload, answers, key);
      const answer = answers.kept.at(-1);
      if (answer?.requestId !== requestId || answer.refusal !== undefined) return;
      const expiresAt = Math.min(atUnixMs + keptFor, Number.MAX_SAFE_INTEGER);
      this.#digest.key(index);
      keys.add({ owner, name, tenant, fingerprint, claimsDigest, index, result: answer.result, expiresAt });
    }
  }

  /** Whether the key's first command had the caller's claims, in another version of the schema. */
  #hadClaims({ claims }: SessionInfo, { claimsDigest }: KeyRecord): boolean {
    const guard = this.#guard;
    if (claims === undefined || guard?.otherTextsOf === undefined) return false;
    return guard.otherTextsOf(claims).some((text) => guard.digestOf?.(text) === claimsDigest);
  }

  #storedAnswer(command: Uint8Array, { result }: KeyRecord): Uint8Array | undefined {
    const migrator = migratorOf(this.#parts.machine);
    // A service that another copy of the package has made may be older than this method.
    return result && migrator?.storedAnswer ? migrator.storedAnswer(command, result) : result;
  }

  /**
   * Answers a command whose key was first used with other bytes, of the command or of the claims. Those bytes may mean the
   * same in another version of the schema, which members with other code cannot all tell. Neither answer changes the state, so
   * both cases add the digest of a refusal, as earlier releases do.
   */
  #otherBytes(requestId: RequestId, payload: Uint8Array, first: KeyRecord, answers: RunAnswers): void {
    const { machine, keys, service } = this.#parts;
    const neededVersion = service.versionForKey(first.index);
    const hadBytes = (bytes: Uint8Array) => keys.fingerprintOf(bytes) === first.fingerprint;
    const result = hadBytes(payload)
      ? { bytes: this.#storedAnswer(payload, first) }
      : migratorOf(machine)?.repetition(payload, { result: first.result, neededVersion, hadBytes });
    this.#digest.failure("KeyReused");
    if (result === undefined) answers.failed(requestId, "KeyReused");
    else answers.fromKey(requestId, result.bytes, first.index);
  }

  /**
   * Applies a job report or a request for jobs. The answer comes first, so that a worker learns that one attempt has
   * ended before the next one reaches it.
   */
  #aboutJob(session: SessionInfo, record: Exclude<NumberedRecord, { type: "Commands" }>, answers: RunAnswers): void {
    const { jobs, attempts } = this.#parts;
    answers.fingerprint = fingerprintOfJobRequest(record);
    if (record.type === "FinishWork" && this.#extension(record, answers)) return;
    if (record.type === "FinishWork" && !attempts.counts(record)) {
      this.#fail(record.requestId, "AttemptOver", answers);
      attempts.lateReport(record);
      return;
    }
    if (record.type === "FinishWork" && record.isGateway) {
      this.#reportOfGateway(session, record, answers);
      return;
    }
    answers.applied(record.requestId, NO_RESULT);
    if (record.type === "FinishWork") attempts.finish(record, session);
    // In format 3 only the leader tracks how many jobs gateways want.
    else if (!hasLeaderScheduling(this.#parts.service.format))
      jobs.routes.demand(session, record.capability, record.count);
  }

  /**
   * Tells the gateway of a bug in the handler of the result. This answer is left out of the digest, as it is in earlier
   * releases.
   */
  #reportOfGateway(session: SessionInfo, report: LogRecord & { type: "FinishWork" }, answers: RunAnswers): void {
    const { attempts, entry } = this.#parts;
    const countBefore = entry.effects.length;
    attempts.finish(report, session);
    const caused = entry.effects.splice(countBefore);
    const hasMistake = caused.some(isBugInDone);
    answers.applied(report.requestId, hasMistake ? encodeExtensionMessage({ type: "Mistake" }, 1) : NO_RESULT);
    for (const effect of caused) entry.effects.push(effect);
  }

  /**
   * Applies a request to extend a timeout. Returns false for other reports, and if the active version has no
   * extensions.
   */
  #extension(report: LogRecord & { type: "FinishWork" }, answers: RunAnswers): boolean {
    const { machine, service, attempts } = this.#parts;
    const extension = extensionIn(report);
    // Without system tables there may be members that do not support extensions.
    if (extension === undefined || !hasSystemTables(machine, service.version, service.format)) return false;
    const answer = encodeExtensionMessage(attempts.extend(report, extension), 1);
    this.#digest.result(answer);
    answers.applied(report.requestId, answer);
    return true;
  }

  #fail(requestId: RequestId, failure: Failure, answers: RunAnswers): void {
    this.#digest.failure(failure);
    answers.failed(requestId, failure);
  }
}

/** Whether `done` failed because of a bug. A service with system tables also reports deliberate errors and limits, which are not bugs. */
function isBugInDone(effect: StateEffect): boolean {
  return effect.type === "stateMachineError" && effect.event === "workDone" && isBug(effect.error);
}

const NO_RESULT = new Uint8Array(0);
