import { type Calls, type Flow, gapBefore, idOf, isEnd, type TypedMessage } from "./flows.ts";
import { IdTable } from "./id-table.ts";
import { PeerError } from "./peer-error.ts";
import type { Request, Upload } from "./request.ts";

/** The calls of a server's connection that a later frame can cancel or continue, and their unread requests. */
export class OpenCalls {
  /** Bytes of further requests whose calls wait for a handler. */
  waitingBytes = 0;
  /** Bytes of further requests that running handlers have not taken. */
  unreadBytes = 0;
  readonly #byId = new IdTable<Request>();
  /** A flow for each message that cancels or continues calls. All of its flows have the same `match`. */
  readonly #flowsByFollowUp = new Map<string, Flow>();

  constructor({ flows }: Calls) {
    for (const flow of flows) {
      for (const type of flow.more?.types ?? []) this.#flowsByFollowUp.set(type, flow);
      if (flow.cancel !== undefined) this.#flowsByFollowUp.set(flow.cancel.ask, flow);
    }
  }

  isFollowUp({ type }: TypedMessage): boolean {
    return this.#flowsByFollowUp.has(type);
  }

  callOf(followUp: TypedMessage): Request | undefined {
    const flow = this.#flowsByFollowUp.get(followUp.type);
    return flow && this.#byId.get(flow, idOf(followUp, flow));
  }

  /** A client that repeats an id can no longer reach the earlier call. */
  open(request: Request): void {
    const { flow, id } = request;
    if (!hasFollowUps(flow)) return;
    this.#byId.release(flow, id);
    this.#byId.reserve(flow, id, request);
  }

  /** The call's handler starts. */
  start({ upload }: Request): void {
    this.waitingBytes -= upload?.unreadBytes ?? 0;
    this.unreadBytes += upload?.unreadBytes ?? 0;
  }

  /** Takes a further request, or returns the error that fails its call. */
  add(request: Request, message: TypedMessage, bytes: number): PeerError | undefined {
    const { upload, flow } = request;
    const call = `the call of ${request.message.type}`;
    if (upload?.isComplete !== false || !flow?.more?.types.includes(message.type)) {
      return new PeerError("ERR_PEER_MESSAGE", `${call} does not expect ${message.type}`);
    }
    const gap = flow.counter && gapBefore(message, upload.count++, flow.counter);
    if (gap !== undefined) return new PeerError("ERR_PEER_DROPPED", `${call} fails, because ${gap}`);
    upload.isComplete = isEnd(message, flow.more);
    upload.unread.push({ message, bytes });
    this.#count(request, upload, bytes);
    return undefined;
  }

  /** Answers the handler's reader, if it waits and there is news. Returns whether the reader has taken a request. */
  serveReader(request: Request): boolean {
    const upload = request.upload as Upload;
    const { reader, error } = upload;
    if (reader === undefined || (error === undefined && upload.unread.size === 0 && !upload.isComplete)) return false;
    upload.reader = undefined;
    const next = upload.unread.shift();
    if (next !== undefined) this.#count(request, upload, -next.bytes);
    if (error === undefined) reader.resolve(next?.message);
    else reader.reject(error);
    return next !== undefined;
  }

  /** Later frames no longer reach the call, and its unread requests are discarded. A reader gets `reason`. */
  close(request: Request, reason?: Error): void {
    const { flow, id, upload } = request;
    if (!hasFollowUps(flow)) return;
    if (this.#byId.get(flow, id) === request) this.#byId.release(flow, id);
    if (upload === undefined || (upload.isComplete && upload.unread.size === 0 && reason === undefined)) return;
    upload.error ??= reason ?? new Error(`the call of ${request.message.type} is over`);
    upload.unread.clear();
    this.#count(request, upload, -upload.unreadBytes);
    this.serveReader(request);
  }

  #count({ running }: Request, upload: Upload, bytes: number): void {
    upload.unreadBytes += bytes;
    if (running === undefined) this.waitingBytes += bytes;
    else this.unreadBytes += bytes;
  }
}

export function hasFollowUps(flow: Flow | undefined): flow is Flow {
  return flow?.cancel !== undefined || flow?.more !== undefined;
}
