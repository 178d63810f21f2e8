import { expect, test, vi } from "vitest";
import { gatewayClient } from "../../runtime/protocol/shared/negotiation.ts";
import { MemberClaims } from "../../runtime/server/member/member-claims.ts";

test("when the log begins to need proofs, a gateway without one is closed, and reported only if it comes again", () => {
  const [onReport, close] = [vi.fn(), vi.fn()];
  const gatewayAccess = { needsProof: false };
  const parts = { options: { onReport }, state: { replicated: { sessions: new Map() } }, gatewayAccess };
  const claims = new MemberClaims(parts as never, { restart() {}, close });
  const admits = (id: number) =>
    claims.admits(id as never, { type: "CreateSession", capabilities: { client: gatewayClient } } as never);
  for (const id of [1, 2]) claims.add(id as never, {} as never);

  expect(admits(1)).toBe(true);
  gatewayAccess.needsProof = true;
  expect([admits(1), onReport.mock.calls]).toEqual([false, []]);
  expect([admits(2), onReport.mock.calls]).toMatchObject([false, [[{ type: "connectionRefused" }]]]);
  expect(close.mock.calls).toEqual([[1], [2]]);
});
