import { cpSync, existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer, type RequestListener } from "node:http";
import { createServer as createTlsServer } from "node:https";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { askedSecondsOf } from "../../runtime/protocol/replicated/key-time.ts";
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
