import type { limits } from "hawser/server";
import { expect, onTestFinished } from "vitest";
import { Child } from "../../support/child-process.ts";
import { newTls } from "../http2-stage.ts";
import { as, post } from "../stage.ts";

/** The addresses of a server, and the authority of its certificate. */
export type Places = Record<
  "http1" | "http2" | "fetch" | "handle" | "zmtp" | "webSocket" | "webSocketWithTls" | "zeromq" | "ca",
  string
>;
export const LENGTH = 841_000;
export const BODY: string = JSON.stringify({ length: LENGTH });
export const times = <Item>(count: number, make: () => Item): Item[] => Array.from({ length: count }, make);
export const portOf = (address: string): number => Number(new URL(address).port);

export interface LibraryProcess {
  readonly at: Places;
  metric(pattern: string): Promise<number>;
  expectSurvival(grownMiBMax: number): Promise<void>;
  expectLimited(limit: string, grownMiBMax?: number): Promise<void>;
}

/** Starts a server with a heap of 128 MiB. The user eve floods it, and ann must still be served. */
export async function startLibrary(
  changed: Partial<Record<keyof typeof limits, number>> = {},
): Promise<LibraryProcess> {
  const { ca, cert, key } = newTls();
  const settings = { limits: changed, tls: { cert: `${cert}`, key: `${key}` } };
  const shell = 'NODE_OPTIONS=--max-old-space-size=128 exec "$@"';
  const child = new Child("http/floods/library.child.ts", [JSON.stringify(settings)], shell);
  onTestFinished(async () => {
    await child.kill();
    expect(/FATAL ERROR.*/.exec(child.errors)?.[0]).toBeUndefined();
  });
  const at: Places = { ...JSON.parse((await child.said("addresses ")).slice("addresses ".length)), ca };
  const ask = async (path: string) => (await fetch(`${at.fetch}${path}`)).text();
  const idleMiB = Number(await ask("/peak"));
  const metric = async (pattern: string) =>
    Number(new RegExp(`^hawser_server_${pattern}.* (\\S+)$`, "m").exec(await ask("/metrics"))?.[1] ?? Number.NaN);

  async function expectSurvival(grownMiBMax: number): Promise<void> {
    const { body } = await post(`${at.http1}/queries/Read`, BODY, as("ann"));
    expect(body?.["text"]).toHaveLength(LENGTH);
    expect(Number(await ask("/peak")) - idleMiB).toBeLessThan(grownMiBMax);
  }

  async function expectLimited(limit: string, grownMiBMax = 600): Promise<void> {
    const isLogged = () => child.lines.some((line) => line.startsWith("warning") && line.includes(`"${limit}"`));
    await expect.poll(() => isLogged() || child.process.signalCode !== null).toBe(true);
    expect(await metric(`shares_refused_total\\{.*limit="${limit}"`)).toBeGreaterThan(0);
    await expectSurvival(grownMiBMax);
  }

  return { at, metric, expectSurvival, expectLimited };
}
