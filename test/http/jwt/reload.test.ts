import { chmodSync, writeFileSync } from "node:fs";
import { expect, test } from "vitest";
import { fileWith, Signer, startMirror } from "./stage.ts";

const [ann, bob, cy] = ["a".repeat(16), "b".repeat(16), "c".repeat(16)];
const claimsOf = (...owners: readonly string[]) =>
  JSON.stringify(Object.fromEntries(owners.map((owner) => [owner, { roles: [], groups: [] }])));

async function start() {
  const httpUsers = fileWith(`ann ${ann}\nbob ${bob}\ncy ${cy}`);
  const callerClaims = fileWith(claimsOf("user ann", "user bob", "user cy"));
  const mirror = await startMirror({ httpUsers, callerClaims });
  function reload(path: string, text: string): Promise<readonly number[]> {
    writeFileSync(path, text);
    mirror.reload();
    return mirror.statuses(ann, bob, cy);
  }
  return { mirror, httpUsers, callerClaims, reload };
}

test("a removed user loses access although another line is invalid", async () => {
  const { mirror, httpUsers, reload } = await start();
  expect(await reload(httpUsers, `dan short\nbob ${bob}\ncy ${cy}`)).toEqual([401, 200, 200]);
  expect(mirror.log.filter(({ event }) => event === "reloadFailed")).toMatchObject([
    { problem: expect.stringContaining("line 1 of") },
  ]);
});

test("a file that others can read removes users, and adds none", async () => {
  const { mirror, httpUsers, reload } = await start();
  expect(await reload(httpUsers, `ann ${ann}\nbob ${bob}`)).toEqual([200, 200, 401]);
  chmodSync(httpUsers, 0o644);
  expect(await reload(httpUsers, `bob ${bob}\ncy ${cy}`)).toEqual([401, 200, 401]);
  expect(mirror.problems()).toEqual(["reload_failed"]);
  expect([await reload(httpUsers, `cy ${cy}`), mirror.problems().toSorted()]).toEqual([
    [401, 401, 401],
    ["nobody_admitted", "reload_failed"],
  ]);
  chmodSync(httpUsers, 0o600);
  expect(await reload(httpUsers, `bob ${bob}\ncy ${cy}`)).toEqual([401, 200, 200]);
});

test("a token of two users admits neither", async () => {
  const { httpUsers, reload } = await start();
  expect(await reload(httpUsers, `ann ${bob}\nbob ${bob}\ncy ${cy}`)).toEqual([401, 401, 200]);
});

test.each(["ann short", `ann ${bob}\nbob ${bob}`])("no JWT gets the name of a user in %j", async (text) => {
  const [signer, httpUsers] = [new Signer(), fileWith(`ann ${ann}`)];
  const mirror = await startMirror({ httpUsers, httpJwtKeys: fileWith(signer.pem) });
  writeFileSync(httpUsers, text);
  mirror.reload();
  expect(await mirror.statuses(await signer.sign({ sub: "ann" }), await signer.sign({ sub: "dan" }))).toEqual([
    401, 200,
  ]);
});

test("removed claims are gone although another entry has an invalid name", async () => {
  const { callerClaims, reload } = await start();
  expect(await reload(callerClaims, claimsOf("dan", "user bob", "user cy"))).toEqual([403, 200, 200]);
});

test("a failed reload is a problem until one succeeds", async () => {
  const { mirror, callerClaims, reload } = await start();
  expect([await reload(callerClaims, "{"), mirror.problems()]).toEqual([[200, 200, 200], ["reload_failed"]]);
  expect([await reload(callerClaims, claimsOf("user cy")), mirror.problems()]).toEqual([[403, 403, 200], []]);
});

test("a file without users is a problem until it has one", async () => {
  const { mirror, httpUsers, reload } = await start();
  expect([await reload(httpUsers, ""), mirror.problems()]).toEqual([[401, 401, 401], ["nobody_admitted"]]);
  expect([await reload(httpUsers, `cy ${cy}`), mirror.problems()]).toEqual([[401, 401, 200], []]);
});

test("rules without users or keys are a problem, and only a warning if the program has routes", async () => {
  expect((await startMirror({})).problems()).toEqual(["nobody_admitted"]);
  expect((await startMirror({}, { onRequest: () => {} })).problems()).toEqual(["only_app_admitted"]);
  expect((await startMirror({ httpJwtSecret: "s".repeat(32) })).problems()).toEqual([]);
});
