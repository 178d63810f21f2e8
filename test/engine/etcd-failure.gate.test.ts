import { status } from "@grpc/grpc-js";
import { describe, expect, test } from "vitest";
import { requestErrorOf } from "../../runtime/storage/engine/etcd/client/etcd-failure.ts";

const { DEADLINE_EXCEEDED, FAILED_PRECONDITION, INVALID_ARGUMENT, OUT_OF_RANGE, PERMISSION_DENIED } = status;
const { CANCELLED, DATA_LOSS, INTERNAL, RESOURCE_EXHAUSTED, UNAUTHENTICATED, UNAVAILABLE, UNKNOWN } = status;

/**
 * etcd's messages, with the status of each version: first 3.4 and 3.5, then 3.6 and 3.7 if theirs differs. They come
 * from each version's rpctypes/error.go.
 */
const said: readonly [string, readonly status[], string][] = [
  ["etcdserver: rpc not supported for learner", [UNAVAILABLE, FAILED_PRECONDITION], "refused: unavailable"],
  ["etcdserver: not capable", [UNAVAILABLE, FAILED_PRECONDITION], "refused: unavailable"],
  ["etcdserver: no leader", [UNAVAILABLE], "refused: unavailable"],
  // etcd returns its client's own error here, which has no gRPC status.
  ["etcdserver: too many requests", [UNKNOWN, RESOURCE_EXHAUSTED], "refused: unavailable"],
  ["etcdserver: mvcc: database space exceeded", [RESOURCE_EXHAUSTED], "unknown: noSpace"],
  ["etcdserver: mvcc: required revision has been compacted", [OUT_OF_RANGE], "refused: compacted"],
  ["etcdserver: request is too large", [INVALID_ARGUMENT], "refused: invalid"],
  ["grpc: received message larger than max (4000064 vs. 2097152)", [RESOURCE_EXHAUSTED], "refused: invalid"],
  ["etcdserver: too many operations in txn request", [INVALID_ARGUMENT], "refused: invalid"],
  ["etcdserver: duplicate key given in txn request", [INVALID_ARGUMENT], "refused: invalid"],
  ["etcdserver: user name is empty", [INVALID_ARGUMENT], "refused: denied"],
  ["etcdserver: authentication failed, invalid user ID or password", [INVALID_ARGUMENT], "refused: denied"],
  ["etcdserver: revision of auth store is old", [INVALID_ARGUMENT], "refused: denied"],
  ["etcdserver: invalid auth token", [UNAUTHENTICATED], "refused: denied"],
  ["etcdserver: permission denied", [PERMISSION_DENIED], "refused: denied"],
  // Raft may still commit it.
  ["etcdserver: leader changed", [UNAVAILABLE], "unknown: unavailable"],
  ["etcdserver: server stopped", [UNAVAILABLE], "unknown: unavailable"],
  ["etcdserver: request timed out", [UNAVAILABLE], "unknown: unavailable"],
  ["etcdserver: request timed out, possibly due to connection lost", [UNAVAILABLE], "unknown: unavailable"],
  ["etcdserver: corrupt cluster", [DATA_LOSS], "unknown: unavailable"],
  ["context canceled", [CANCELLED], "unknown: unavailable"],
  ["context deadline exceeded", [DEADLINE_EXCEEDED], "unknown: unavailable"],
  ["raft proposal dropped", [UNKNOWN], "unknown: unavailable"],
];

/** Errors of gRPC on the client's side. */
const found: readonly [string, status, string][] = [
  ["No connection established. Last error: connect ECONNREFUSED", UNAVAILABLE, "refused: unavailable"],
  ["Connection dropped", UNAVAILABLE, "unknown: unavailable"],
  ["Deadline exceeded after 0.500s", DEADLINE_EXCEEDED, "unknown: unavailable"],
  ["Received message larger than max (80000000 vs 67108864)", RESOURCE_EXHAUSTED, "unknown: unavailable"],
  ["Received RST_STREAM with code 2", INTERNAL, "unknown: unavailable"],
];

describe("what became of a request that failed", () => {
  test.each([
    ...said.flatMap(([details, codes, meaning]) => codes.map((code) => [details, code, meaning] as const)),
    ...found,
  ])("%s (%i) is %s", (details, code, meaning) => {
    const { failure } = requestErrorOf({ code, details }, "http://a:1");
    expect(`${failure.outcome}: ${failure.reason}`).toBe(meaning);
    expect(failure.message).toBe(`etcd at http://a:1: ${details} (${status[code]})`);
  });

  test.each([
    ["etcdserver: invalid auth token", UNAUTHENTICATED, true],
    ["etcdserver: revision of auth store is old", INVALID_ARGUMENT, true],
    ["etcdserver: user name is empty", INVALID_ARGUMENT, true],
    ["etcdserver: permission denied", PERMISSION_DENIED, false],
  ])("%s: a new token helps: %3$s", (details, code, wantsNewToken) => {
    expect(requestErrorOf({ code, details }, "http://a:1").wantsNewToken).toBe(wantsNewToken);
  });
});
