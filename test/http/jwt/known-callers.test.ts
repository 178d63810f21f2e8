/** What the API remembers of a JWT must never admit or misname a caller. */
import { service } from "hawser/service";
import { expect, test } from "vitest";
import { Gate } from "../../../runtime/security/access/gate.ts";
import { DerivedCallers } from "../../../runtime/service/http/callers/derived-callers.ts";
import { useLimits } from "../../support/use-limits.ts";
import { definition } from "./generated/service.ts";
import { fileWith, Signer, startMirror } from "./stage.ts";

const signer = new Signer();

function mirrorWith(rules: object) {
  return service(definition, {
    ...rules,
    allow: { WhoAmI: () => true },
    queries: { WhoAmI: (_, { session, caller }) => ({ type: "You", user: session.user ?? "", claims: caller }) },
  });
}

test("claims are derived once, and the rules still decide each request", async () => {
  useLimits({ httpRecheckMs: 3_600_000 });
  let derivations = 0;
  let isBanned = false;
  const stateMachine = mirrorWith({
    shareOf: () => void derivations++,
    caller: (claims: object) => (isBanned ? undefined : claims),
  });
  const { ask, statuses } = await startMirror({ httpJwtKeys: fileWith(signer.pem) }, { stateMachine });
  const first = await signer.sign({ groups: ["a"] });
  const second = await signer.sign({ groups: ["b"] });
  for (let round = 0; round < 10; round++) {
    expect(await ask(first)).toMatchObject({ claims: { groups: ["a"] } });
    expect(await ask(second)).toMatchObject({ claims: { groups: ["b"] } });
  }
  expect(derivations).toBeLessThan(10);
  isBanned = true;
  expect(await statuses(first)).toEqual([403]);
});

test("a program's own function may change the object that it returns", async () => {
  useLimits({ httpRecheckMs: 3_600_000 });
  const user = { name: "ann", claims: { roles: [], groups: ["a"] } };
  const { ask } = await startMirror({}, { user: () => user });
  expect(await ask("t")).toMatchObject({ claims: { groups: ["a"] } });
  user.claims.groups = [];
  expect(await ask("t")).toMatchObject({ claims: { groups: [] } });
});

test.for(["user", "address", "origin", "version", "review", "time"] as const)(
  "another %s derives them again",
  (change) => {
    useLimits({ httpRecheckMs: 3_600_000 });
    let version = 1;
    const guard = { encode: () => "claims", shareOf: () => undefined };
    const gate = new Gate({ guard, jobTypes: [], version: () => version } as never);
    const accessReviews = { reviewCount: 0 };
    const callers = new DerivedCallers({ gate, accessReviews } as never);
    const client = { user: "ann", address: "127.0.0.1", origin: undefined, publicKey: undefined };
    const claims = {};
    const first = callers.enter(client, claims);
    expect(callers.enter({ ...client }, claims)).toBe(first);
    if (change === "version") version = 2;
    if (change === "review") accessReviews.reviewCount = 1;
    if (change === "time") useLimits({ httpRecheckMs: 0 });
    expect(callers.enter({ ...client, [change]: "other" }, claims)).not.toBe(first);
  },
);
