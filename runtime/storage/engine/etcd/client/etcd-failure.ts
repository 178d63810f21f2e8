import type { status } from "@grpc/grpc-js";
import type { RequestFailure } from "./etcd-api.ts";
import { grpc } from "./etcd-packages.ts";

/** gRPC's description of a failed call. */
export interface CallError {
  readonly code: status;
  readonly details: string;
}

/** A request to etcd failed. */
export class EtcdRequestError extends Error {
  override readonly name = "EtcdRequestError";
  readonly failure: RequestFailure;
  /** Whether the request was refused because of its token. It may be repeated with a new one. */
  readonly wantsNewToken: boolean;

  constructor(failure: RequestFailure, wantsNewToken = false) {
    super(failure.message);
    this.failure = failure;
    this.wantsNewToken = wantsNewToken;
  }
}

/**
 * Converts an error of gRPC. The outcome is `refused` only if that is certain. Every other failed request may have
 * taken effect or may still do so, because etcd can commit a proposal after its caller has given up.
 */
export function requestErrorOf({ code, details }: CallError, endpoint: string): EtcdRequestError {
  const message = `etcd at ${endpoint}: ${details.replace(/ Resolution note: *$/, "")} (${grpc.status[code] ?? code})`;
  return new EtcdRequestError({ ...meaningOf(code, details), message }, isTokenRefused(code, details));
}

/** An error for a request that was refused here, before anything was sent. */
export function neverSent(message: string): EtcdRequestError {
  return new EtcdRequestError({ outcome: "refused", reason: "unavailable", message });
}

/**
 * Whether a new token would help: the old one was deleted or is outdated, or there is none because etcd had no users
 * when it was requested. When etcd ends a watch, it gives the reason only as text and not as a code.
 */
export function isTokenRefusal(sentence: string): boolean {
  return /invalid auth token|revision of auth store is old|user name is empty/.test(sentence);
}

export function isPermissionRefusal(sentence: string): boolean {
  return sentence.includes("permission denied") || sentence.includes("PermissionDenied");
}

type Meaning = Pick<RequestFailure, "outcome" | "reason">;

function meaningOf(code: status, details: string): Meaning {
  const said = sentences.find(({ words }) => details.includes(words));
  return said?.meaning ?? meaningOfStatus.get(code) ?? { outcome: "unknown", reason: "unavailable" };
}

function isTokenRefused(code: status, details: string): boolean {
  return (code === grpc.status.UNAUTHENTICATED || code === grpc.status.INVALID_ARGUMENT) && isTokenRefusal(details);
}

/** This member has not handled the request, so another member of etcd may accept it. */
const ELSEWHERE: Meaning = { outcome: "refused", reason: "unavailable" };
const DENIED: Meaning = { outcome: "refused", reason: "denied" };
const INVALID: Meaning = { outcome: "refused", reason: "invalid" };

/**
 * Meanings of error messages from etcd, and from gRPC on etcd's behalf. The texts are the same in all versions from 3.4
 * on, but their status codes are not. So the status code counts only for texts that are not in this list.
 */
const sentences: readonly { readonly words: string; readonly meaning: Meaning }[] = [
  // etcd returns these errors before it handles the request.
  { words: "etcdserver: rpc not supported for learner", meaning: ELSEWHERE },
  { words: "etcdserver: not capable", meaning: ELSEWHERE },
  { words: "etcdserver: no leader", meaning: ELSEWHERE },
  { words: "etcdserver: too many requests", meaning: ELSEWHERE },
  // gRPC sends nothing of a call without a connection.
  { words: "No connection established", meaning: ELSEWHERE },
  // etcd applies the transaction that crosses the quota, and still returns this error.
  { words: "database space exceeded", meaning: { outcome: "unknown", reason: "noSpace" } },
  { words: "has been compacted", meaning: { outcome: "refused", reason: "compacted" } },
  { words: "request is too large", meaning: INVALID },
  // This error comes from etcd's side. If an answer is too large for this side, the outcome of the request is unknown.
  { words: "grpc: received message larger than max", meaning: INVALID },
  // A missing user name or a wrong password. etcd reports both as invalid arguments.
  { words: "user name is empty", meaning: DENIED },
  { words: "authentication failed", meaning: DENIED },
  { words: "auth store is old", meaning: DENIED },
];

const meaningOfStatus: ReadonlyMap<status, Meaning> = new Map([
  [grpc.status.INVALID_ARGUMENT, INVALID],
  [grpc.status.FAILED_PRECONDITION, INVALID],
  [grpc.status.PERMISSION_DENIED, DENIED],
  [grpc.status.UNAUTHENTICATED, DENIED],
]);
