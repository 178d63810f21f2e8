import { randomUUID } from "node:crypto";
import { setTimeout as delay } from "node:timers/promises";
import { EngineError, UnavailableError } from "../consensus.ts";
import type { RequestFailure } from "./client/etcd-api.ts";
import type { EndpointStatus, EtcdClient, EtcdStatus } from "./client/etcd-client.ts";
import { EtcdRequestError, neverSent } from "./client/etcd-failure.ts";
import { limits } from "./limits.ts";
import { testGuard } from "./self-test.ts";
import { StoreKeys } from "./store/store-keys.ts";
import { pageOf, StoreTransactions, viewOf } from "./store/store-transactions.ts";
import { noSpaceAdvice } from "./store/unavailable.ts";

/** Options of `checkStore`. */
export interface StoreCheck {
  readonly client: EtcdClient;
  readonly prefix: string;
  /** How long to wait for an etcd that does not answer or has no majority. */
  readonly timeoutMs: number;
  /** Ends the check, which then rejects with `UnavailableError`. */
  readonly signal: AbortSignal;
  /** Creates a missing store with this entry, before the check writes anything else. */
  readonly firstPayload?: Uint8Array | undefined;
}

/** The results of the check. */
export interface CheckedStore {
  /** The value for `EtcdCoreOptions.barrier`. */
  readonly barrier: "write" | "read";
  readonly statuses: readonly EndpointStatus[];
  /** The cluster of etcd in which a member last started on this store. */
  readonly home: "this" | "other" | "none";
}

/**
 * Checks the endpoints, and tests that etcd is suitable for a log, before the log is read or written.
 *
 * One endpoint that answers is enough, and from then on the client trusts only its cluster. But if the store was copied
 * into that cluster, most endpoints must answer, because the silent ones may still have the original.
 *
 * Errors: `EngineError` with `ERR_STORE_UNAVAILABLE`, `ERR_STORE_DENIED` or `ERR_STORE_UNSUITABLE`.
 */
export async function checkStore(check: StoreCheck): Promise<CheckedStore> {
  const { client, prefix } = check;
  return untilItAnswers(check, async () => {
    client.cluster.id = undefined;
    const answers = await client.statuses();
    const statuses = answers.flatMap(({ endpoint, status }) => (status instanceof Error ? [] : [{ endpoint, status }]));
    const errors = answers.flatMap(({ status }) => (status instanceof Error ? [status] : []));
    if (statuses.length === 0) throw errors.find(isFinal) ?? new NoEndpointAnswers(errors);
    for (const { endpoint, status } of statuses) assertVersion(endpoint, status);
    client.cluster.id = clusterOf(answers);
    // Otherwise every other attempt would fail at a silent endpoint, and the error text comes from the last attempt.
    client.preferLeader(answers);
    if (check.firstPayload !== undefined) await createStore(check);
    await testGuard(client, prefix);
    const home = await homeOf(check);
    if (home === "other" && statuses.length <= errors.length) throw new TooFewAnswer(errors);
    // A member that does not answer may run an older version.
    const isTrusted = errors.length === 0 && statuses.every(({ status }) => hasTrueReads(status.version));
    return { barrier: isTrusted ? "read" : "write", statuses: answers, home };
  });
}

/** The cluster of all endpoints that have answered. Throws `ERR_STORE_UNSUITABLE` if they name several. */
export function clusterOf(answers: readonly EndpointStatus[]): number | undefined {
  const ids = answers.flatMap(({ endpoint, status }) =>
    status instanceof Error ? [] : [{ endpoint, id: status.clusterId }],
  );
  const [first] = ids;
  const foreign = ids.find(({ id }) => id !== first?.id);
  if (first === undefined || foreign === undefined) return first?.id;
  const problem = `the endpoints ${first.endpoint} and ${foreign.endpoint} belong to different etcd clusters`;
  throw new EngineError("ERR_STORE_UNSUITABLE", `${problem}: name members of one cluster only`);
}

/** Reads first, because etcd's transaction conditions are not tested yet, and must not be a store's only protection. */
async function createStore({ client, prefix, firstPayload }: StoreCheck): Promise<void> {
  const transactions = new StoreTransactions(new StoreKeys(prefix));
  const storeId = randomUUID();
  const found = await client.transact(transactions.readView(storeId), limits.etcdRequestTimeoutMs);
  if (found.succeeded || viewOf(found).storeId !== undefined) return;
  await client.transact(transactions.create(storeId, undefined, firstPayload), limits.etcdRequestTimeoutMs);
}

async function homeOf({ client, prefix }: Pick<StoreCheck, "client" | "prefix">): Promise<CheckedStore["home"]> {
  const transactions = new StoreTransactions(new StoreKeys(prefix));
  const [home] = pageOf(await client.transact(transactions.readHome(), limits.etcdRequestTimeoutMs));
  if (home === undefined) return "none";
  return home.key === transactions.keys.cluster(client.cluster.id ?? 0) ? "this" : "other";
}

async function untilItAnswers<Value>(check: StoreCheck, attempt: () => Promise<Value>): Promise<Value> {
  const { client, timeoutMs, signal } = check;
  let isOver = false;
  let end = () => {};
  const over = new Promise<never>((_resolve, reject) => {
    end = () => {
      isOver = true;
      reject(new Error("the time for the check is over"));
    };
  });
  const timer = setTimeout(end, timeoutMs);
  signal.addEventListener("abort", end, { once: true });
  let reason: unknown = neverSent("it answers too slowly to be tested");
  try {
    for (;;) {
      try {
        return await Promise.race([attempt(), over]);
      } catch (error) {
        // If an attempt was cut short, the error of the previous one is more useful.
        if (!isOver) reason = error;
      }
      if (signal.aborted) throw new UnavailableError("the engine was stopped before it had started");
      if (isFinal(reason) || isOver) throw engineErrorOf(reason, timeoutMs);
      client.rotate("calls");
      await Promise.race([delay(PAUSE_MS), over]).catch(() => {});
    }
  } finally {
    clearTimeout(timer);
    signal.removeEventListener("abort", end);
  }
}

/** Whether another attempt would end in the same way. */
function isFinal(error: unknown): boolean {
  if (error instanceof NoEndpointAnswers) return false;
  return !(error instanceof EtcdRequestError) || !passing.includes(error.failure.reason);
}

function engineErrorOf(error: unknown, timeoutMs: number): unknown {
  if (error instanceof TooFewAnswer) {
    const problem = `the store was copied from another cluster of etcd, and the endpoints that may have the original have not answered within ${timeoutMs} ms: ${error.message}`;
    const advice = "Start them. If the copy is to replace the original, name only its endpoints";
    return new EngineError("ERR_STORE_UNAVAILABLE", `${problem}. ${advice}`, { cause: error });
  }
  if (error instanceof NoEndpointAnswers) {
    const problem = `no endpoint has answered within ${timeoutMs} ms: ${error.message}`;
    const isDistrust = error.message.includes("certificate");
    const advice = isDistrust
      ? "Correct the certificates, or the clocks by which they are valid"
      : "Start etcd, or correct the endpoints";
    return new EngineError("ERR_STORE_UNAVAILABLE", `${problem}. ${advice}`, { cause: error });
  }
  if (!(error instanceof EtcdRequestError)) return error;
  switch (error.failure.reason) {
    case "denied":
      return new EngineError(
        "ERR_STORE_DENIED",
        `${error.message}. Correct username and password, or grant the user readwrite on the prefix`,
        { cause: error },
      );
    case "noSpace":
      return new EngineError("ERR_STORE_UNAVAILABLE", noSpaceAdvice, { cause: error });
    case "unavailable": {
      const problem = `etcd has taken no write within ${timeoutMs} ms: ${error.message}`;
      const advice = error.message.includes("corrupt cluster")
        ? "Its members have found that their data differs (etcdctl alarm list): replace those that are wrong"
        : "A majority of its members must run";
      return new EngineError("ERR_STORE_UNAVAILABLE", `${problem}. ${advice}`, { cause: error });
    }
    default:
      return new EngineError("ERR_STORE_UNSUITABLE", error.message, { cause: error });
  }
}

/** No endpoint has answered. The message contains the reason for each. */
class NoEndpointAnswers extends Error {
  constructor(errors: readonly Error[]) {
    super(errors.map(({ message }) => message).join("; "));
  }
}

/** Too few endpoints have answered to trust a copy of the store. */
class TooFewAnswer extends NoEndpointAnswers {}

function assertVersion(endpoint: string, { version }: EtcdStatus): void {
  // Only recent versions hide their version number.
  if (version === undefined) return;
  const [major = 0, minor = 0] = numbersOf(version);
  if (major > 3 || (major === 3 && minor >= 4)) return;
  const problem = `etcd at ${endpoint} has version ${version === "" ? "unknown" : version}`;
  throw new EngineError("ERR_STORE_UNSUITABLE", `${problem}, at least 3.4 is needed: upgrade etcd`);
}

/** Whether a read-only transaction of this version never gets a stale answer. Earlier versions have a bug there. */
function hasTrueReads(version: string | undefined): boolean {
  if (version === undefined) return false;
  const [major = 0, minor = 0, patch = 0] = numbersOf(version);
  if (major !== 3) return major > 3;
  return minor >= 7 || (minor === 6 && patch >= 9) || (minor === 5 && patch >= 28);
}

function numbersOf(version: string): readonly number[] {
  return version.split(/[.-]/).slice(0, 3).map(Number);
}

/** Failures after which another attempt may succeed. */
const passing: readonly RequestFailure["reason"][] = ["unavailable", "noSpace"];

const PAUSE_MS = 200;
