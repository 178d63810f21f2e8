import type { JobPart, WorkRequest } from "../../../generated/protocol/messages.ts";
import { reservedPrefix } from "./negotiation.ts";

/**
 * Job notices: what leaders and workers tell each other about jobs, beyond the messages of version 3. A notice is a
 * `WorkRequest` or a `TakeWork` with a reserved `capability`. Each is designed so that a peer that does not know it
 * does the right thing, or nothing.
 */

/**
 * Asks a worker to return an attempt, unless the worker has started the attempt. A worker that knows the attempt drops the
 * notice as a duplicate. A worker that does not know the notice fails for lack of a handler, and the leader reads that
 * report as `Returned`.
 */
export const recallNotice: string = `${reservedPrefix}recall`;

/**
 * Says that a job was cancelled. Its `timeout` is 0, so workers that do not know the notice treat it as an expired
 * attempt.
 */
export const cancelNotice: string = `${reservedPrefix}cancel`;

/** Names the store, before the first job on a connection. Its `timeout` is 0 too. */
export function storeNotice(storeId: string): string {
  return STORE + storeId;
}

/** The store that a capability names; `undefined` if it is no such notice. */
export function storeIn(capability: string): string | undefined {
  return capability.startsWith(STORE) ? capability.slice(STORE.length) : undefined;
}

/** The idempotency key of a job, for other services. Programs store it, so its form never changes. */
export function workKeyOf(prefix: string, workId: number): string {
  return `${prefix}-${workId}`;
}

/** Whether a part has no key, or one of the default form. A leader sends those that do not begin with the store's id. */
export function hasDefaultKey({ workId, key }: JobPart): boolean {
  return (
    key === undefined || /^[\da-f]{8}-[\da-f]{4}-80[\da-f]{2}-8000-[\da-f]{12}-(\d+)$/.exec(key)?.[1] === `${workId}`
  );
}

/** A UUID, a hyphen, and a safe integer. */
export const DEFAULT_KEY_BYTES_MAX = 53;

/** The keys that a worker gets with a job. They are missing only if the store has no identity. */
export function keysOf(
  { workId, key, parts }: Pick<WorkRequest, "workId" | "key" | "parts">,
  storeId: string | undefined,
): { readonly workKey: string | undefined; readonly partKeys?: readonly string[] } {
  if (storeId === undefined) return { workKey: key };
  const workKey = key ?? workKeyOf(storeId, workId);
  return parts ? { workKey, partKeys: parts.map((part) => part.key ?? workKeyOf(storeId, part.workId)) } : { workKey };
}

/**
 * No job has this id. A report on it is a request to extend a timeout. A member that does not know extensions refuses such a
 * report.
 */
export const extensionWorkId = 0;

const STORE = `${reservedPrefix}store `;
