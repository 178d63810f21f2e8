import { cpSync, existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer, type RequestListener } from "node:http";
import { createServer as createTlsServer } from "node:https";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { afterAll, afterEach, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { askedSecondsOf } from "../../runtime/protocol/replicated/keys/key-time.ts";
import { Certificates, pemOf } from "../../test/support/certificates.ts";
import { root } from "../../test/support/run-program.ts";
import { run, runStep } from "./run-command.ts";

/** How the clients of `hawser init` repeat a command. Their wall clock is 61 s ahead once the file `slept` exists. */
const folder = mkdtempSync(join(tmpdir(), "hawser-client-keys-"));
const slept = join(folder, "slept");

const PYTHON = `
import os, time
from types import SimpleNamespace
from members import Members, ServiceError

real = time.time
time.time = lambda: real() + 61 * os.path.exists("slept")
if os.environ["KEY"] == "many":
    commands = [SimpleNamespace(frame=bytes([n % 256]), idempotency_key=None) for n in range(300)]
    for result in Members.from_environment().send_all(commands):
        print(result.hex() if isinstance(result, bytes) else result)
    raise SystemExit
try:
    Members.from_environment().send(SimpleNamespace(kind="command", name="Run", frame=b"x", idempotency_key=os.environ["KEY"]))
    print("answered")
except ServiceError as error:
    print(error)
`;
const GO = `package members

import (
	"context"
	"fmt"
	"os"
	"testing"
	"time"
)

func TestMain(*testing.M) {
	real := wallClock
	wallClock = func() time.Time {
		if _, err := os.Stat("slept"); err == nil {
			return real().Add(61 * time.Second)
		}
		return real()
	}
	if os.Getenv("KEY") == "many" {
		commands := make([]Command, 300)
		for n := range commands {
			commands[n].Frame = []byte{byte(n)}
		}
		for _, result := range FromEnvironment().SendAll(context.Background(), commands) {
			if result.Err != nil {
				fmt.Println(result.Err)
			} else {
				fmt.Printf("%x\\n", result.Frame)
			}
		}
		return
	}
	ctx := WithKey(context.Background(), os.Getenv("KEY"))
	if _, err := FromEnvironment().Send(ctx, Request{Kind: "command", Name: "Run", Frame: []byte("x")}); err != nil {
		fmt.Println(err)
	} else {
		fmt.Println("answered")
	}
}
`;

beforeAll(async () => {
  cpSync(join(root, "templates/go"), join(folder, "go"), { recursive: true });
  cpSync(join(root, "templates/python/members.py"), join(folder, "members.py"));
  writeFileSync(join(folder, "send.py"), PYTHON);
  writeFileSync(join(folder, "go/members/send_test.go"), GO);
  await runStep(join(folder, "go"), ["go", "test", "-c", "-trimpath", "-o", "../send", "./members"]);
});
afterEach(() => rmSync(slept, { force: true }));
afterAll(() => rmSync(folder, { recursive: true }));

describe.each([
  ["Python", ["python3", "send.py"]],
  ["Go", [join(folder, "send")]],
])("a client in %s", (_, program) => {
  const send = async (URLS: string, KEY = "") => (await run(folder, program, { URLS, KEY })).output;

  test("repeats its own key of two minutes, and leaves the key of its caller as it is", async () => {
    const { url, keys } = await member({ first: "unknown" });
    expect([await send(url), await send(url, "mine")]).toEqual(["answered\n", "answered\n"]);
    expect(keys).toEqual([keys[0], keys[0], "mine"]);
    expect(askedSecondsOf(keys[0] ?? "")).toBe(120);
  });

  test.each([
    ["unknown", 1, "its key may have expired (unknown)"],
    ["not-applied", 2, "answered"],
  ])("that is suspended after the outcome %s makes %i attempts", async (first, count, output) => {
    const { url, keys } = await member({ first, suspends: true });
    expect(await send(url)).toContain(output);
    expect(keys).toHaveLength(count);
  });

  test("divides many commands, and repeats only those that may yet succeed, with their keys", async () => {
    const { url, batches } = await memberForBatches();
    const lines = (await send(url, "many")).trimEnd().split("\n");
    const frames = Array.from({ length: 300 }, (_, n) => Buffer.from([n % 256]).toString("hex"));
    expect(lines).toEqual(frames.with(2, "wrong (not-applied)"));
    expect(batches.map(({ length }) => length)).toEqual([256, 1, 44]);
    expect(batches[1]).toEqual([batches[0]?.[1]]);
    expect(new Set(batches.flat().map(({ idempotencyKey }) => idempotencyKey)).size).toBe(300);
  });

  test("does not repeat a command of a batch whose key may have expired", async () => {
    const { url, batches } = await memberForBatches({ suspends: true });
    expect((await send(url, "many")).split("\n")[1]).toContain("its key may have expired (unknown)");
    expect(batches.map(({ length }) => length)).toEqual([256, 44]);
  });

  test("tries an untrusted certificate once, and goes on only if there is another member", async () => {
    const untrusted = await member({ hasTls: true });
    expect(await send(untrusted.url)).toMatch(/certificate.*\(not-applied\)/);
    expect(untrusted.connections).toHaveLength(1);
    expect(await send(`${untrusted.url},${(await member({ first: "unknown" })).url}`)).toBe("answered\n");
  });
});

/** Stands in for a member. It fails the first command with the outcome `first`, and notes the keys of complete requests. */
async function member({ first = "", suspends = false, hasTls = false }) {
  const [keys, connections]: [string[], unknown[]] = [[], []];
  const answer: RequestListener = (request, response) =>
    request.resume().on("end", () => {
      if (suspends && !existsSync(slept)) writeFileSync(slept, "");
      const count = keys.push(JSON.parse(String(request.headers["idempotency-key"])));
      if (count === 1) response.writeHead(504).end(JSON.stringify({ detail: "", code: "", outcome: first }));
      else response.writeHead(200, { "content-type": "application/octet-stream" }).end("y");
    });
  const files = hasTls ? new Certificates().sign("member") : undefined;
  const server = files
    ? createTlsServer({ cert: pemOf(files.certFile), key: pemOf(files.keyFile) }, answer)
    : createServer(answer);
  server.on("connection", (socket) => connections.push(socket));
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  onTestFinished(() => void server.close());
  return {
    url: `${hasTls ? "https" : "http"}://127.0.0.1:${(server.address() as AddressInfo).port}`,
    keys,
    connections,
  };
}

/** Stands in for a member that answers each frame by itself. In the first batch the second command times out, and the third is wrong. */
async function memberForBatches({ suspends = false } = {}) {
  type Batch = readonly { readonly frame: string; readonly idempotencyKey: string }[];
  const batches: Batch[] = [];
  const failures = [
    undefined,
    { status: 504, problem: { detail: "late", code: "ERR_TIMEOUT", outcome: "unknown" } },
    { status: 400, problem: { detail: "wrong", code: "ERR_BAD_REQUEST", outcome: "not-applied" } },
  ];
  const server = createServer(async (request, response) => {
    // A client that notices the age of its keys cuts its request short.
    const { commands } = (await json(request).catch(() => ({}))) as { commands?: Batch };
    if (commands === undefined) return;
    if (suspends) writeFileSync(slept, "");
    const isFirst = batches.push(commands) === 1;
    const outcomes = commands.map(({ frame }, at) => (isFirst && failures[at]) || { status: 200, frame });
    response.writeHead(200, { "content-type": "application/json" }).end(JSON.stringify({ outcomes }));
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  onTestFinished(() => void server.close());
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, batches };
}
