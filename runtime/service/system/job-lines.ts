import { copyOfPayload, refusePromise } from "../../protocol/replicated/application-bytes.ts";
import { planOf } from "../../protocol/replicated/job.ts";
import type { WorkId } from "../../protocol/replicated/state-machine.ts";
import { systemCallsOf } from "../../protocol/replicated/system-calls.ts";
import { limits as sharedLimits } from "../../protocol/shared/limits.ts";
import { ownError } from "../../protocol/shared/own-errors.ts";
import type { Message } from "../definition.ts";
import type { Transactor } from "../transactor.ts";
import type { SystemRow, SystemTables } from "./system-tables.ts";

/** The job that becomes the head of a line, and the queued ones that it stands for. */
interface NextHead {
  readonly capability: string;
  readonly payload: Uint8Array;
  readonly workIds: readonly WorkId[];
}

/** Jobs that run one after the other. Only the head of a line is a job of the replicated state, so a line may be very long. */
export class JobLines {
  readonly #calls: Transactor;
  readonly #tables: SystemTables;
  readonly #checkRoom: (byteLength: number) => void;

  /** `checkRoom` throws if the replicated state has no room for another job. */
  constructor(calls: Transactor, tables: SystemTables, checkRoom: (byteLength: number) => void) {
    this.#calls = calls;
    this.#tables = tables;
    this.#checkRoom = checkRoom;
  }

  add(line: string, capability: string, payload: Uint8Array): WorkId {
    if (typeof line !== "string" || line.length > LINE_LENGTH_MAX || !line.isWellFormed())
      throw ownError(new TypeError(`the name of a line must be a text of at most ${LINE_LENGTH_MAX} characters`));
    const isBusy = this.#tables.heads.get(line) !== undefined;
    if (!isBusy) this.#checkRoom(payload.length);
    const workId = systemCallsOf(this.#calls.context).reserveWorkId();
    if (isBusy) this.#tables.queued.put({ line, workId, piece: payload });
    else this.#begin(line, workId, capability, payload);
    return workId;
  }

  /** Removes a job that waits behind a head. Returns false if there is none. */
  remove(workId: WorkId): boolean {
    const job = this.#tables.queued.firstInIndex(workId);
    return job !== undefined && this.#tables.queued.delete(job.line, workId);
  }

  /**
   * Lets the next job of a line begin, if this one was its head. `freesRoom`: whether it leaves the replicated state in this call.
   * Otherwise the next one needs room, and nothing has changed if there is none.
   */
  release(workId: WorkId, freesRoom: boolean): void {
    const { heads, queued } = this.#tables;
    const line = heads.firstInIndex(workId)?.line;
    if (line === undefined) return;
    const first = queued.first({ prefix: [line] });
    if (first === undefined) {
      heads.delete(line);
      return;
    }
    const { capability, payload, workIds } = this.#nextHead(first);
    if (!freesRoom) this.#checkRoom(payload.length);
    for (const taken of workIds) queued.delete(line, taken);
    // Under the id of a part, a cancel of that part would end the others too.
    const id = workIds.length > 1 ? systemCallsOf(this.#calls.context).reserveWorkId() : first.workId;
    this.#begin(line, id, capability, payload);
  }

  #begin(line: string, workId: WorkId, capability: string, payload: Uint8Array): void {
    const { code, context } = this.#calls;
    this.#tables.heads.put({ line, workId });
    systemCallsOf(context).resume({
      workId,
      capability,
      payload,
      begun: 0,
      ...planOf(code.workOptions.get(capability) ?? {}),
    });
  }

  #nextHead(first: SystemRow<"Queued">): NextHead {
    const { code, schemaVersion, context } = this.#calls;
    const { line, workId } = first;
    const codec = code.messages.codec("work");
    const payload = code.messages.nearest("work", first.piece, schemaVersion);
    const piece = codec.decode(payload.slice()).message;
    const alone = { capability: piece.type, payload, workIds: [workId] };
    const handler = code.handlers.work?.[piece.type];
    if (handler?.combine === undefined) return alone;
    const [pieces, workIds] = [[piece], [workId]];
    for (let bytes = payload.length; pieces.length < (handler.combineMax ?? 100); ) {
      const next = this.#tables.queued.first({ prefix: [line], after: [line, workIds.at(-1)] });
      bytes += next?.piece.length ?? 0;
      if (next === undefined || bytes > sharedLimits.payloadBytesMax / 2) break;
      const { message } = codec.decode(next.piece);
      if (message.type !== piece.type) break;
      pieces.push(message);
      workIds.push(next.workId);
    }
    if (pieces.length === 1) return alone;
    try {
      const combined: Message = handler.combine(pieces);
      refusePromise(combined, "a handler");
      const bytes = copyOfPayload(codec.encode(combined, schemaVersion), "the combined job");
      return { capability: combined.type, payload: bytes, workIds };
    } catch (cause) {
      // The line goes on, only slower.
      const error = new Error(`work.${piece.type}.combine has failed, so job ${workId} runs alone`, { cause });
      systemCallsOf(context).report({ event: "workDone", workId, capability: piece.type, isKept: true }, error);
      return alone;
    }
  }
}

const LINE_LENGTH_MAX = 1_024;
