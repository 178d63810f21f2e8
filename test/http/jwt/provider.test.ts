import type { ServerResponse } from "node:http";
import { expect, test } from "vitest";
import { until } from "../../support/until.ts";
import { useLimits } from "../../support/use-limits.ts";
import { inSeconds, jwks, Signer, serve, startMirror } from "./stage.ts";

/** How a server treats the URL of its keys. The faults here are ones that a real provider cannot be told to have. */
const [old, next] = [new Signer("old"), new Signer("next")];
const NEVER = 3_600_000;
type Answer = (response: ServerResponse) => unknown;
const keys =
  (...signers: readonly Signer[]): Answer =>
  (response) =>
    response.end(jwks(...signers));
const away: Answer = (response) => response.destroy();

async function start(first: Answer) {
  const provider = { answer: first, requests: 0 };
  const url = await serve((_, response) => {
    provider.requests += 1;
    provider.answer(response.setHeader("connection", "close"));
  });
  const mirror = await startMirror({ httpJwtKeys: `${url}/jwks` });
  const events = () => mirror.log.filter(({ event }) => event?.startsWith("jwtKeys"));
  /** Changes the provider's answer, and resolves with the line that the server logs about it after a reload. */
  async function change(answer: Answer) {
    const count = events().length;
    provider.answer = answer;
    mirror.reload();
    await until(() => events().length > count);
    return events().at(-1);
  }
  await until(() => events().length > 0);
  return { provider, mirror, change };
}

test("a new key is fetched for its first token, and unknown keys cause no flood", async () => {
  useLimits({ jwtKeysRefreshMs: NEVER, jwtKeysPauseMs: NEVER });
  const { provider, mirror } = await start(keys(old));
  expect(await mirror.statuses(await old.sign(), await next.sign({ aud: "shop" }))).toEqual([200, 401]);
  expect(provider.requests).toBe(1);
  provider.answer = keys(old, next);
  expect(await mirror.statuses(await next.sign(), await next.sign({ sub: "bob" }))).toEqual([200, 200]);
  for (let count = 0; count < 10; count += 1)
    expect(await mirror.ask(await old.sign({}, { kid: `${count}` }))).toBe(401);
  expect(provider.requests).toBe(2);
});

test("in the pause between fetches, an unknown key gets 503 if its token is newer than the keys", async () => {
  useLimits({ jwtKeysRefreshMs: NEVER, jwtKeysPauseMs: NEVER });
  const { provider, mirror } = await start(keys(old));
  expect(await mirror.ask(await next.sign({ iat: inSeconds(0) }))).toBe(401);
  const tokens = [await next.sign({ iat: inSeconds(0) }), await next.sign({ iat: inSeconds(-3_600) })];
  expect([await mirror.statuses(...tokens), provider.requests]).toEqual([[503, 401], 2]);
});

test("a token with an unknown key gets 503 while the provider is away, because the key may be new", async () => {
  useLimits({ jwtKeysRefreshMs: NEVER, jwtKeysPauseMs: 0 });
  const { provider, mirror } = await start(keys(old));
  provider.answer = away;
  const forged = await next.sign({}, { kid: "old" });
  expect(await mirror.statuses(await next.sign(), await old.sign(), forged)).toEqual([503, 200, 401]);
  provider.answer = keys(old);
  expect(await mirror.ask(await next.sign())).toBe(401);
});

test("a new key with the id of the old one is fetched for its first token", async () => {
  useLimits({ jwtKeysRefreshMs: NEVER, jwtKeysPauseMs: NEVER });
  const { provider, mirror } = await start(keys(old));
  const replaced = new Signer("old");
  provider.answer = keys(replaced);
  expect(await mirror.ask(await replaced.sign())).toHaveProperty("user");
  expect(await mirror.ask(await old.sign())).toBe(401);
  expect(provider.requests).toBe(2);
});

test("the log has a line for each kind of wrong token, and not for each token", async () => {
  useLimits({ logIntervalMs: NEVER });
  const { mirror } = await start(keys(old));
  for (const wrong of [{ aud: "a" }, { aud: "b" }, { iss: "c" }]) await mirror.ask(await old.sign(wrong));
  expect(mirror.log.filter(({ event }) => event === "jwtRefused")).toMatchObject([
    { problem: expect.stringContaining("its aud") },
    { problem: expect.stringContaining("its iss") },
  ]);
});

test("a withdrawn key stops working by itself, also if it was the last", async () => {
  useLimits({ jwtKeysRefreshMs: 20 });
  const { provider, mirror } = await start(keys(old));
  const token = await old.sign();
  expect(await mirror.statuses(token)).toEqual([200]);
  provider.answer = keys();
  await expect.poll(() => mirror.ask(token)).toBe(401);
});

test("a withdrawn key gets 401 in the pause between fetches, even if its token claims to be newer", async () => {
  useLimits({ jwtKeysRefreshMs: NEVER, jwtKeysPauseMs: NEVER });
  const { mirror, change } = await start(keys(old));
  const token = await old.sign({ iat: inSeconds(60) });
  expect(await mirror.statuses(token)).toEqual([200]);
  await change(keys(next));
  for (const _ of [1, 2]) expect(await mirror.ask(token)).toBe(401);
});

test("a server starts without its provider, and only a token that may be right gets 503", async () => {
  useLimits({ jwtKeysRefreshMs: NEVER, jwtKeysPauseMs: NEVER });
  const { provider, mirror, change } = await start(away);
  const tokens = [
    await old.sign(),
    await old.sign({ exp: inSeconds(-60) }),
    await old.sign({ iss: "other" }),
    "rubbish",
  ];
  for (const _ of [1, 2, 3]) expect(await mirror.statuses(...tokens)).toEqual([503, 401, 401, 401]);
  expect(provider.requests).toBe(2);
  await change(keys(old));
  expect(await mirror.statuses(...tokens)).toEqual([200, 401, 401, 401]);
});

test("a provider that comes late is found by the next token", async () => {
  useLimits({ jwtKeysRefreshMs: NEVER, jwtKeysPauseMs: 0 });
  const { provider, mirror } = await start(away);
  expect(await mirror.ask(await old.sign())).toBe(503);
  provider.answer = keys(old);
  expect(await mirror.statuses(await old.sign())).toEqual([200]);
});

test("keys outlast each fault of the provider, but not for ever", async () => {
  useLimits({ jwtKeysRefreshMs: NEVER, jwtKeysPauseMs: NEVER });
  const { mirror, change } = await start(keys(old));
  const faults: readonly (readonly [Answer, RegExp])[] = [
    [away, /closed|reset/i],
    [(response) => response.writeHead(500).end(), /status 500/],
    [(response) => response.writeHead(302, { location: "/other" }).end(), /status 302/],
    [(response) => response.end("<html>"), /neither a JWKS/],
    [(response) => response.end('{"jwks_uri": "/keys"}'), /give the URL in its jwks_uri/],
    [(response) => response.end(" ".repeat(2 ** 20 + 1)), /more than 1048576 bytes/],
  ];
  for (const [answer, problem] of faults) {
    expect(await change(answer)).toMatchObject({ level: "warn", problem: expect.stringMatching(problem) });
    expect(await mirror.statuses(await old.sign(), await next.sign())).toEqual([200, 503]);
  }
  useLimits({ jwtKeysTimeoutMs: 20 });
  expect(await change((response) => response.write("{"))).toMatchObject({
    problem: "there was no answer within 20 ms",
  });
  const token = await old.sign();
  expect(await mirror.statuses(token)).toEqual([200]);
  useLimits({ jwtKeysKeptMs: 0 });
  expect(await mirror.ask(token)).toBe(503);
});
