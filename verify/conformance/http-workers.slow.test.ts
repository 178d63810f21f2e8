import { spawn } from "node:child_process";
import { once } from "node:events";
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { httpApi } from "hawser/http";
import { startServer } from "hawser/server";
import { memoryEngine } from "hawser/server/memory";
import { service } from "hawser/service";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { freePorts } from "../../examples/cluster/etcd-process.ts";
import { type AnyTypes, type BuiltService, buildService } from "../../test/support/build-service.ts";
import { sourceFlags } from "../../test/support/node-flags.ts";
import { root } from "../../test/support/run-program.ts";
import { run, runStep } from "./run-command.ts";

/** The workers and the batches of `hawser init` in Python and Go, with a real server behind a proxy that has faults. */
const folder = mkdtempSync(join(tmpdir(), "hawser-workers-"));
const [python, go] = [join(folder, "python"), join(folder, "go")];

const SCHEMA = `
protocol: stock
doc: Has jobs whose results can be long.
versions: { 1: { status: draft, packing: byte, doc: First. } }
frame: { version: u8, tag: u8 }
types:
  Text: { type: string<u32>, example: apples, doc: A text. }
  Count: { type: u32, example: 5, doc: A number. }
messages:
  command:
    Order: { tag: 1, doc: Adds a job., fields: { item: Text, count: Count } }
    Note: { tag: 2, doc: Does nothing., fields: { text: Text } }
  result: { Done: { tag: 1, doc: Yes. } }
  work: { Fetch: { tag: 1, doc: A job., fields: { item: Text, count: Count } } }
  workResult: { Fetched: { tag: 1, doc: Has count characters., fields: { text: Text } } }
flows:
  order: { ask: Order, answer: [Done] }
  note: { ask: Note, answer: [Done] }
  fetch: { ask: Fetch, answer: [Fetched] }
`;

/**
 * This code is appended to the workers' own handlers. A job asks the proxy whether it may end, and some items then
 * fail.
 */
const PYTHON_JOB = `import http.client
        gate = http.client.HTTPConnection(os.environ["URLS"].removeprefix("http://"))
        gate.request("GET", f"/gate/{job.item}")
        gate.getresponse().read()
        if job.item in ("panic", "error"):
            raise RuntimeError("broken" + "é" * job.count)
        return stock.Fetched("x" * job.count)`;
const GO_JOB = `gate, _ := http.NewRequestWithContext(ctx, "GET", os.Getenv("URLS")+"/gate/"+job.Item, nil)
	if _, err := http.DefaultClient.Do(gate); err != nil {
		return nil, err
	}
	switch job.Item {
	case "panic":
		panic("broken")
	case "error":
		return nil, fmt.Errorf("broken%s", strings.Repeat("é", int(job.Count)))
	}
	return &stock.Fetched{Text: strings.Repeat("x", int(job.Count))}, nil`;

/** Each program sends notes of the LENGTHS with a time limit of SECONDS, and prints the outcome of each note. */
const PYTHON_NOTES = `
import os
from generated import stock
from generated.stock import service
from members import Members

frames = [stock.encode_command_message(stock.Note("x" * int(length)), 1) for length in os.environ["LENGTHS"].split()]
members = Members([os.environ["URLS"]], patience_seconds=int(os.environ["SECONDS"]))
for result in members.send_all([service.Request("command", "Note", frame) for frame in frames]):
    print("answered" if isinstance(result, bytes) else result)
`;
const GO_NOTES = `package main

import (
	"context"
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"

	"example.com/hawser-client/generated/stock"
	"example.com/hawser-client/members"
)

func main() {
	var commands []members.Command
	for _, text := range strings.Fields(os.Getenv("LENGTHS")) {
		length, _ := strconv.Atoi(text)
		frame, _ := stock.AppendCommandMessage(nil, &stock.Note{Text: strings.Repeat("x", length)}, stock.V1)
		commands = append(commands, members.Command{Frame: frame})
	}
	patience, _ := time.ParseDuration(os.Getenv("SECONDS") + "s")
	ctx, stop := context.WithTimeout(context.Background(), patience)
	defer stop()
	for _, result := range members.FromEnvironment().SendAll(ctx, commands) {
		if result.Err == nil {
			fmt.Println("answered")
		} else {
			fmt.Println(result.Err)
		}
	}
}
`;

let built: BuiltService<AnyTypes<never>>;

beforeAll(async () => {
  const schema = join(folder, "schema.yaml");
  writeFileSync(schema, SCHEMA);
  for (const language of ["python", "go"]) {
    cpSync(join(root, "templates", language), join(folder, language), { recursive: true });
    const generate = ["generate", schema, "--out", join(folder, language, "generated"), "--emit", language];
    await runStep(root, [process.execPath, ...sourceFlags, "cli/main.ts", ...generate]);
  }
  replaceIn(join(python, "worker.py"), "return stock.Fetched(count=job.count)", PYTHON_JOB);
  replaceIn(join(go, "worker/main.go"), "return &stock.Fetched{Count: job.Count}, nil", GO_JOB);
  replaceIn(join(go, "worker/main.go"), '"log"', '"log"; "net/http"; "strconv"; "strings"');
  replaceIn(join(python, "worker.py"), "count=8", 'count=int(os.environ["PLACES"])');
  replaceIn(
    join(go, "worker/main.go"),
    "const jobsAtOnce = 8",
    'var jobsAtOnce, _ = strconv.Atoi(os.Getenv("PLACES"))',
  );
  writeFileSync(join(python, "notes.py"), PYTHON_NOTES);
  mkdirSync(join(go, "notes"));
  writeFileSync(join(go, "notes/main.go"), GO_NOTES);
  await runStep(go, ["go", "build", "-trimpath", "-o", "bin/", "./worker", "./notes"]);
  built = await buildService(SCHEMA);
});
afterAll(() => rmSync(folder, { recursive: true }));

function replaceIn(file: string, old: string, replacement: string): void {
  const text = readFileSync(file, "utf8");
  expect(text).toContain(old);
  writeFileSync(file, text.replace(old, replacement));
}

/** A job has only one attempt, and `ends` has "done" or the problem for each item whose job has ended. */
async function startMember(timeoutMs: number) {
  const ends: Record<string, string> = {};
  const stateMachine = service(built.definition, {
    commands: {
      Order({ item, count }, { work }) {
        work.add({ type: "Fetch", item, count });
        return { type: "Done" };
      },
      Note: () => ({ type: "Done" }),
    },
    queries: {},
    work: {
      Fetch: {
        attemptsMax: 1,
        timeoutMs,
        done: ({ item }) => void Object.assign(ends, { [String(item)]: "done" }),
        failed: ({ item }, problem) => void Object.assign(ends, { [String(item)]: problem }),
      },
    },
  });
  const options = { memberId: "a", address: "tcp://127.0.0.1:0", engine: memoryEngine(), onReport() {} };
  const server = await startServer({ ...options, stateMachine });
  const http = httpApi({ server, api: built.api });
  onTestFinished(() => http.stop().then(() => server.stop()));
  const url = await http.listen({ address: "http://127.0.0.1:0" });
  async function order(...jobs: readonly (string | readonly [item: string, count: number])[]): Promise<void> {
    const commands = jobs.map((job) => {
      const [item, count] = typeof job === "string" ? [job, 1] : job;
      return { command: { type: "Order", item, count } };
    });
    const body = JSON.stringify({ commands });
    expect((await fetch(`${url}/commands/batch`, { method: "POST", headers: JSON_BODY, body })).status).toBe(200);
  }
  return { url, ends, order };
}

const JSON_BODY = { "content-type": "application/json" };

/** Gets the last segment of a request's path, and answers in place of the member unless it calls `pass`. */
type Fault = (route: string, response: ServerResponse, pass: (url?: string) => Promise<void>) => unknown;

interface Setting {
  readonly timeoutMs?: number;
  readonly bodyBytesMax?: number;
  readonly fault?: Fault;
}

/** A member behind a proxy. A job whose item begins with "held" runs until `release`. */
async function startProxied({ timeoutMs = 600_000, bodyBytesMax = Infinity, fault }: Setting = {}) {
  const member = await startMember(timeoutMs);
  const requests: { route: string; query: URLSearchParams; body: string }[] = [];
  const held = new Map<string, ServerResponse>();
  const isTooLong = ({ headers }: IncomingMessage) => Number(headers["content-length"]) > bodyBytesMax;
  const proxy = createServer(async (request, response) => {
    const { pathname, searchParams: query } = new URL(request.url ?? "", member.url);
    const route = pathname.split("/").at(-1) ?? "";
    if (pathname.startsWith("/gate/")) return route.startsWith("held") ? held.set(route, response) : response.end();
    // As nginx does, it refuses a long body without reading it.
    if (isTooLong(request))
      return response.writeHead(413, { "content-type": "text/html", connection: "close" }).end("too large");
    const body = await buffer(request);
    requests.push({ route, query, body: body.toString() });
    const left = new AbortController();
    response.on("close", () => left.abort());
    async function pass(url = member.url): Promise<void> {
      const headers = body.length > 0 ? JSON_BODY : {};
      try {
        const answer = await fetch(`${url}${request.url}`, { method: "POST", headers, body, signal: left.signal });
        const content = await answer.text();
        response.writeHead(answer.status, { "content-type": answer.headers.get("content-type") ?? "" }).end(content);
      } catch {
        response.destroy();
      }
    }
    return fault ? fault(route, response, pass) : pass();
  });
  proxy.on("checkContinue", (request, response) => {
    if (!isTooLong(request)) response.writeContinue();
    proxy.emit("request", request, response);
  });
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void proxy.close().closeAllConnections());
  return {
    ...member,
    URLS: `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`,
    held,
    sent: (route: string) => requests.filter((request) => request.route === route),
    release: (...items: readonly string[]) => items.map((item) => held.get(item)?.end()),
  };
}

/** The answer is lost, and the connection stays open. */
const silence = (response: ServerResponse) => Object.assign(response, { end() {} });

const soon = <Value>(read: () => Value) => expect.poll(read, { timeout: 30_000 });
const named = (name: string, length: number) => Array.from({ length }, (_, at) => `${name}${at}`);
const allDone = (items: readonly string[]) => Object.fromEntries(items.map((item) => [item, "done"]));

describe.each([
  ["Python", (name: string) => ["python3", join(python, `${name}.py`)]],
  ["Go", (name: string) => [join(go, "bin", name)]],
])("in %s", (_, programOf) => {
  function startWorker(URLS: string, places = 8) {
    const [program = "", ...args] = programOf("worker");
    const env = { ...process.env, URLS, PLACES: `${places}` };
    const child = spawn(program, args, { env, stdio: ["ignore", "ignore", "pipe"] });
    onTestFinished(() => void child.kill("SIGKILL"));
    let errors = "";
    child.stderr.setEncoding("utf8").on("data", (text) => {
      errors += text;
    });
    return { child, errors: () => errors, status: () => child.exitCode ?? child.signalCode };
  }

  async function sendNotes(URLS: string, lengths: readonly number[], SECONDS = "60"): Promise<string[]> {
    const { output, errors } = await run(folder, programOf("notes"), { URLS, LENGTHS: lengths.join(" "), SECONDS });
    expect(errors).toBe("");
    return output.trimEnd().split("\n");
  }

  test("a worker repeats a begin whose answer is lost, within the job's time limit", async () => {
    const { URLS, ends, order, sent } = await startProxied({
      timeoutMs: 14_000,
      fault(route, response, pass) {
        if (route === "begin" && sent("begin").length === 1) silence(response);
        return pass();
      },
    });
    await order("a");
    startWorker(URLS);
    await soon(() => ends).toEqual({ a: "done" });
    expect(sent("begin").length).toBeGreaterThan(1);
  });

  test("a worker gives up a reservation that a restarted server does not know, and goes on", async () => {
    const next = await startMember(600_000);
    const { URLS, order, sent } = await startProxied({
      fault: (_route, _response, pass) => pass(sent("begin").length > 0 ? next.url : undefined),
    });
    await order("forgotten");
    await next.order("new");
    const worker = startWorker(URLS);
    await soon(() => next.ends).toEqual({ new: "done" });
    expect(worker.errors()).toMatch(/Fetch \d+ was not started/);
  });

  test("a worker does not repeat a begin after a signal", async () => {
    const { URLS, order, sent } = await startProxied({
      async fault(route, response, pass) {
        if (route !== "begin") return pass();
        worker.child.kill("SIGTERM");
        await sleep(300);
        return response.writeHead(421).end();
      },
    });
    await order("a");
    const worker = startWorker(URLS);
    await soon(worker.status).toBe(0);
    // One repetition may have left before the signal was handled.
    expect(sent("begin").length).toBeLessThan(3);
  });

  test.each(["SIGINT", "SIGTERM"] as const)("at %s a worker finishes its jobs, and takes no more", async (signal) => {
    const { URLS, ends, order, held, release } = await startProxied();
    const items = named("held", 8);
    await order(...items, "later");
    const worker = startWorker(URLS);
    await soon(() => held.size).toBe(8);
    worker.child.kill(signal);
    await sleep(1000);
    release(...items);
    await soon(worker.status).toBe(0);
    expect(ends).toEqual(allDone(items));
    expect(worker.errors()).toBe("");
  });

  test("a signal ends a worker that waits for jobs, or for a server", async () => {
    const idle = await startProxied();
    const down = await startProxied({ fault: (_route, response) => response.writeHead(502).end() });
    for (const { URLS, sent } of [idle, down]) {
      const worker = startWorker(URLS);
      await soon(() => sent("reserve").length).toBeGreaterThan(0);
      worker.child.kill("SIGTERM");
      await soon(worker.status).toBe(0);
      expect(worker.errors()).toBe("");
    }
  });

  test("a second signal ends a worker whose job still runs", async () => {
    const { URLS, order, held } = await startProxied();
    await order("held");
    const worker = startWorker(URLS);
    await soon(() => held.size).toBe(1);
    await soon(() => {
      worker.child.kill("SIGTERM");
      return worker.status();
    }).toBeOneOf([143, "SIGTERM"]);
  });

  test("a panic or a long error fails only its own job", async () => {
    const { URLS, ends, order, sent } = await startProxied();
    await order("panic", ["error", 3_000_000], ...named("good", 6));
    const worker = startWorker(URLS);
    const broken = expect.stringContaining("broken");
    await soon(() => ends).toEqual({ panic: broken, error: broken, ...allDone(named("good", 6)) });
    expect(Math.max(...sent("report").map(({ body }) => body.length))).toBeLessThan(10_000);
    await soon(worker.errors).toMatch(/Fetch \d+ has failed: .*brokenéé/);
  });

  test("a slow job keeps only its own place", async () => {
    const { URLS, ends, order, sent, held, release } = await startProxied();
    await order("held");
    startWorker(URLS);
    await soon(() => held.size).toBe(1);
    await order(...named("quick", 30));
    await soon(() => ends).toEqual(allDone(named("quick", 30)));
    expect(
      Math.max(
        ...sent("reserve")
          .slice(1)
          .map(({ query }) => Number(query.get("count"))),
      ),
    ).toBe(7);
    release("held");
    await soon(() => ends["held"]).toBe("done");
  });

  test("a worker fills more places than one reservation can have", async () => {
    const { URLS, ends, order, held, release } = await startProxied();
    const items = named("held", 300);
    await order(...items.slice(0, 150));
    await order(...items.slice(150));
    const worker = startWorker(URLS, items.length);
    await soon(() => [held.size, worker.errors()]).toEqual([items.length, ""]);
    release(...items);
    await soon(() => ends).toEqual(allDone(items));
  });

  test("jobs that end while a report is under way share a request", async () => {
    const items = named("held", 8);
    const { URLS, ends, order, sent, held, release } = await startProxied({
      async fault(route, _response, pass) {
        if (route === "report" && sent("report").length === 1) {
          release(...items.slice(1));
          await sleep(500);
        }
        return pass();
      },
    });
    await order(...items);
    startWorker(URLS);
    await soon(() => held.size).toBe(8);
    release("held0");
    await soon(() => ends).toEqual(allDone(items));
    expect(sent("report").length).toBeLessThan(8);
  });

  test("a report whose answer is lost does not cost other jobs their time limit", async () => {
    const { URLS, ends, order, sent, held, release } = await startProxied({
      timeoutMs: 14_000,
      fault(route, response, pass) {
        if (route === "report" && sent("report").length === 1) silence(response);
        return pass();
      },
    });
    await order("a", "held");
    startWorker(URLS);
    await soon(() => [ends["a"], held.size]).toEqual(["done", 1]);
    release("held");
    await soon(() => ends).toEqual(allDone(["a", "held"]));
  });

  test.each([
    ["the service", 1_500_000, Infinity],
    ["the server", 3_000_000, Infinity],
    ["a proxy", 3_000_000, 1_000_000],
    ["a proxy with a small limit", 50_000, 10_000],
  ])("a result that is too large for %s fails its job with that cause", async (_by, length, bodyBytesMax) => {
    const { URLS, ends, order } = await startProxied({ bodyBytesMax });
    await order(["large", length], ...named("small", 7));
    const worker = startWorker(URLS);
    const large = expect.stringMatching(/^the result is refused: .*(413|bytes)/);
    await soon(() => ends).toEqual({ large, ...allDone(named("small", 7)) });
    await soon(worker.errors).toMatch(/Fetch \d+ has failed: the result is refused/);
  });

  test("a worker names the job whose report it cannot deliver, and goes on", async () => {
    const { URLS, ends, order, sent } = await startProxied({
      fault: (route, response, pass) =>
        route === "report" && sent("report").length === 1 ? response.writeHead(403).end() : pass(),
    });
    await order("a");
    const worker = startWorker(URLS);
    await soon(worker.errors).toMatch(/the report on Fetch \d+ has failed: .*403/);
    await order("b");
    await soon(() => ends).toEqual({ b: "done" });
  });

  test("many commands pass a proxy that takes less than 1 MB, and one that it refuses is not applied", async () => {
    const { URLS } = await startProxied({ bodyBytesMax: 999_999 });
    const lengths = Array<number>(300).fill(5000).with(150, 600_000);
    const expected = lengths.map(() => "answered").with(150, expect.stringMatching(/413.*\(not-applied\)$/));
    expect(await sendNotes(URLS, lengths)).toEqual(expected);
  });

  test("later commands are not sent once a request has run out of patience", async () => {
    const lengths = Array<number>(600).fill(1);
    const unsent = Array(600 - 256).fill(expect.stringMatching(/^not sent, .*\(not-applied\)$/));
    const [port] = await freePorts(1);
    expect((await sendNotes(`http://127.0.0.1:${port}`, lengths, "1")).slice(256)).toEqual(unsent);
    const { URLS, sent } = await startProxied({
      fault: (_route, response) => response.writeHead(503, { "retry-after": "3600" }).end(),
    });
    const lines = await sendNotes(URLS, lengths);
    expect(lines).toEqual([...Array(256).fill(expect.stringMatching(/503.*\(unknown\)$/)), ...unsent]);
    expect(sent("batch")).toHaveLength(1);
  });
});
