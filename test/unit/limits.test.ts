import { readdirSync } from "node:fs";
import { join } from "node:path";
import { inspect } from "node:util";
import { limits as limitsOfClient } from "hawser/client";
import { limits as limitsOfProtocol } from "hawser/protocol";
import { limits } from "hawser/server";
import { expect, onTestFinished, test } from "vitest";
import { ClientSession } from "../../runtime/protocol/client/client-session.ts";

const runtime = join(import.meta.dirname, "../../runtime");
// The limits of codecs are options of each call, and captures are read only by commands.
const files = readdirSync(runtime, { recursive: true, encoding: "utf8" }).filter(
  (file) => /(^|\/)limits\.ts$/.test(file) && !/^(limits\.ts$|wire|capture)/.test(file),
);
const parts: readonly (readonly [string, Record<string, number>])[] = await Promise.all(
  files.map(async (file) => {
    const part = await import(join(runtime, file));
    return [file, part.limits ?? part.lmdbLimits] as const;
  }),
);
const usual = { ...limits };

test("every entry point has the same object, with the numbers of all parts", () => {
  expect(limitsOfClient).toBe(limits);
  expect(limitsOfProtocol).toBe(limits);
  const names = parts.flatMap(([, part]) => Object.keys(part));
  expect(names.length).toBeGreaterThan(100);
  expect(Object.keys(limits).sort()).toEqual(names.sort());
});

test.each(parts)("what a program sets reaches %s", (_file, part) => {
  onTestFinished(() => void Object.assign(limits, usual));
  const lowered = Object.fromEntries(Object.keys(part).map((name, index) => [name, index + 0.5]));
  Object.assign(limits, lowered);
  expect({ ...part }).toEqual(lowered);
  expect(limits).toMatchObject(lowered);
});

test("the object reads like any other", () => {
  expect(inspect(limits)).toBe(inspect(usual));
  expect(JSON.stringify(limits)).toBe(JSON.stringify(usual));
  expect(structuredClone(limits)).toEqual(usual);
  expect(limits).toEqual(usual);
});

test("a client's core that exists already follows a change, unless it has limits of its own", () => {
  onTestFinished(() => void Object.assign(limits, usual));
  const options = {
    members: [],
    capabilities: {},
    protocolVersionMax: 2,
    sessionTimeoutMs: undefined,
    keepAliveIntervalMs: undefined,
    connectionTimeoutMs: 1,
    resendAfterMs: 1,
    epochOffsetMs: 0,
    random: () => 0,
    newNonce: () => 1n,
    isAddress: () => true,
  } as const;
  const common = new ClientSession(options);
  const own = new ClientSession({ ...options, limits: { ...limits, requestsInFlightMax: 2 } });
  Object.assign(limits, { requestsInFlightMax: 5 });
  expect([common.room, own.room]).toEqual([5, 2]);
});
