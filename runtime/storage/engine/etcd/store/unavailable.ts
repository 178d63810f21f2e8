import { UnavailableError } from "../../consensus.ts";
import type { RequestFailure } from "../client/etcd-api.ts";

/** Creates the error for a failed request, with advice for the operator. */
export function unavailable({ reason, message }: RequestFailure): UnavailableError {
  if (reason !== "noSpace") return new UnavailableError(message);
  const cause = Object.assign(new Error(message), { code: "ENOSPC" });
  return new UnavailableError(`${noSpaceAdvice} (${message})`, { cause });
}

/** Tells an operator how to clear the alarm. */
export const noSpaceAdvice: string =
  "etcd takes no writes, its store has reached its quota (alarm NOSPACE): make space with etcdctl compact and " +
  "etcdctl defrag, or raise --quota-backend-bytes, then etcdctl alarm disarm";
