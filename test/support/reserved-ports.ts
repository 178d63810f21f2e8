/**
 * Fails a test whose server asks for a port of the ephemeral range, such as the one that it got from `listen(0)` before a restart.
 * The system may give that port to another socket meanwhile, so such a test would otherwise fail only now and then.
 */
import { tracingChannel } from "node:diagnostics_channel";
import type { Server } from "node:net";
import { afterAll, afterEach, expect } from "vitest";

const EPHEMERAL_PORT_MIN = 32_768;
const taken: number[] = [];

function onListen(message: unknown): void {
  const { server, options } = message as { server: Server; options: { port?: number | string } };
  const port = Number(options.port);
  // A test of a port that is in use does not get that far.
  if (port >= EPHEMERAL_PORT_MIN) server.once("listening", () => taken.push(port));
}

const { asyncStart } = tracingChannel("net.server.listen");
asyncStart.subscribe(onListen);
afterAll(() => void asyncStart.unsubscribe(onListen));
afterEach(() => expect(taken.splice(0), "take a port that must stay free from freePort()").toEqual([]));
