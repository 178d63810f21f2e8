import { spawn } from "node:child_process";
import { once } from "node:events";
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer, request } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { httpApi } from "hawser/http";
import { startServer } from "hawser/server";
import { memoryEngine } from "hawser/server/memory";
import { service } from "hawser/service";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { freePorts } from "../../examples/cluster/etcd-process.ts";
import { api as stockApi } from "../../templates/typescript/src/generated/http.ts";
import { warehouse } from "../../templates/typescript/src/warehouse.ts";
import { type AnyTypes, buildService } from "../../test/support/build-service.ts";
import { startMigratingClub } from "../../test/support/migrating-club.ts";
import { sourceFlags } from "../../test/support/node-flags.ts";
import { post } from "../../test/support/post.ts";
import { describeWithEtcd, startEtcd } from "../../test/support/real-etcd.ts";
import { root } from "../../test/support/run-program.ts";
import { ServiceProcess } from "../../test/support/running-service.ts";
import { writeSecret } from "../../test/support/secret-file.ts";
import { eventually } from "../../test/support/until.ts";
import { pythonTools } from "./codecs/python/tools.ts";
import { run, runStep } from "./run-command.ts";

/** The clients and workers that `hawser init` writes for Python and Go, with the service that it writes. */
const folder = mkdtempSync(join(tmpdir(), "hawser-clients-"));
const [python, go] = [join(folder, "python"), join(folder, "go")];
const [CALLERS, ROUNDS] = [4, 60];

/** Each caller adds one item and orders one in turns, and prints the count that each addition has made. */
const PYTHON_LEDGER = `
import sys
from concurrent.futures import ThreadPoolExecutor
from generated import stock
from generated.stock import service
from members import Members

client = service.Client(Members.from_environment().send)
def call(_):
    for _ in range(${ROUNDS}):
        sys.stdout.write(f"{client.submit(stock.Add(item='added', count=1)).count}\\n")
        sys.stdout.flush()
        client.submit(stock.Order(item="ordered", count=1))
list(ThreadPoolExecutor(${CALLERS}).map(call, range(${CALLERS})))
assert client.submit(stock.Reserve(item="none", count=1), idempotency_key='a "key"') == stock.TooFew(count=0)
`;
const GO_LEDGER = `package main

import (
	"context"
	"fmt"
	"sync"

	"example.com/hawser-client/generated/stock"
	"example.com/hawser-client/members"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func main() {
	service := members.FromEnvironment()
	send := func(ctx context.Context, request stock.ServiceRequest) ([]byte, error) {
		return service.Send(ctx, members.Request(request))
	}
	ctx, client := context.Background(), stock.NewServiceClient(send, stock.V1)
	var callers sync.WaitGroup
	for range ${CALLERS} {
		callers.Add(1)
		go func() {
			defer callers.Done()
			for range ${ROUNDS} {
				fmt.Println(must(client.Add(ctx, &stock.Add{Item: "added", Count: 1})).Count)
				must(client.Order(ctx, &stock.Order{Item: "ordered", Count: 1}))
			}
		}()
	}
	callers.Wait()
	_ = must(client.Reserve(members.WithKey(ctx, \`a "key"\`), &stock.Reserve{Item: "none", Count: 1})).(*stock.TooFew)
}
`;

/** Each worker asks for two hours, and prints what is left. Then it asks again for its attempt, which is over. */
const PYTHON_LONG_JOB = `
from generated import stock
from generated.stock import service
from members import Members, ServiceError, current_attempt

members = Members.from_environment()
class Supplier:
    def fetch(self, job):
        print(members.extend(current_attempt(), 7200))
        return stock.Fetched(count=job.count)
service.Client(members.send).submit(stock.Order(item="slow", count=1))
members.work(service, "Fetch", Supplier())
try:
    members.extend(current_attempt(), 1)
except ServiceError as error:
    print(error.code)
`;
const GO_LONG_JOB = `package main

import (
	"context"
	"fmt"
	"time"

	"example.com/hawser-client/generated/stock"
	"example.com/hawser-client/members"
)

var service = members.FromEnvironment()
var attempt context.Context

type supplier struct{}

func (supplier) Fetch(ctx context.Context, job *stock.Fetch) (*stock.Fetched, error) {
	left, err := service.Extend(ctx, 2*time.Hour)
	fmt.Printf("%.1f\\n", left.Seconds())
	attempt = ctx
	return &stock.Fetched{Count: job.Count}, err
}

func main() {
	ctx := context.Background()
	send := func(ctx context.Context, request stock.ServiceRequest) ([]byte, error) {
		return service.Send(ctx, members.Request(request))
	}
	stock.NewServiceClient(send, stock.V1).Order(ctx, &stock.Order{Item: "slow", Count: 1})
	do := func(ctx context.Context, frame []byte) ([]byte, error) { return stock.DoWork(ctx, supplier{}, frame) }
	service.Work(ctx, "Fetch", stock.WorkVersions(), 1, do)
	_, err := service.Extend(attempt, time.Second)
	fmt.Println(err.(*members.Error).Code)
}
`;

/** Each program sends the frame in FRAME as the command Run, and prints the result's frame. */
const PYTHON_SEND = `
import os
from types import SimpleNamespace
from members import Members

request = SimpleNamespace(kind="command", name="Run", frame=bytes.fromhex(os.environ["FRAME"]), idempotency_key=None)
print(Members.from_environment().send(request).hex())
`;
const GO_SEND = `package main

import (
	"context"
	"encoding/hex"
	"fmt"
	"os"

	"example.com/hawser-client/members"
)

func main() {
	frame, _ := hex.DecodeString(os.Getenv("FRAME"))
	result, err := members.FromEnvironment().Send(context.Background(), members.Request{Kind: "command", Name: "Run", Frame: frame})
	if err != nil {
		panic(err)
	}
	fmt.Printf("%x\\n", result)
}
`;

/** Each program sends the frames in FRAMES as the command Run, and prints each result's frame or error. */
const PYTHON_ERRORS = `
import os
from types import SimpleNamespace
from members import Members, ServiceError

for frame in os.environ["FRAMES"].split():
    request = SimpleNamespace(kind="command", name="Run", frame=bytes.fromhex(frame), idempotency_key=None)
    try:
        print(Members.from_environment().send(request).hex())
    except ServiceError as error:
        print(error.code, error.outcome, int(error.retry_after_seconds / 60))
`;
const GO_ERRORS = `package main

import (
	"context"
	"encoding/hex"
	"fmt"
	"os"
	"strings"

	"example.com/hawser-client/members"
)

func main() {
	for _, text := range strings.Fields(os.Getenv("FRAMES")) {
		frame, _ := hex.DecodeString(text)
		result, err := members.FromEnvironment().Send(context.Background(), members.Request{Kind: "command", Name: "Run", Frame: frame})
		if problem, isProblem := err.(*members.Error); isProblem {
			fmt.Println(problem.Code, problem.Outcome, int(problem.RetryAfter.Minutes()))
		} else {
			fmt.Printf("%x\\n", result)
		}
	}
}
`;

/** Each worker returns a count below the schema's range, prints each run, and exits when it has no job left. */
const PYTHON_INVALID = `
from generated import stock
from generated.stock import service
from members import Members

class Supplier:
    def fetch(self, job):
        print("fetched", flush=True)
        return stock.Fetched(count=-1)
Members.from_environment().work(service, "Fetch", Supplier())
`;
const GO_INVALID = `package main

import (
	"context"
	"fmt"

	"example.com/hawser-client/generated/stock"
	"example.com/hawser-client/members"
)

type supplier struct{}

func (supplier) Fetch(context.Context, *stock.Fetch) (*stock.Fetched, error) {
	fmt.Println("fetched")
	return &stock.Fetched{Count: -1}, nil
}

func main() {
	do := func(ctx context.Context, frame []byte) ([]byte, error) { return stock.DoWork(ctx, supplier{}, frame) }
	if err := members.FromEnvironment().Work(context.Background(), "Fetch", stock.WorkVersions(), 1, do); err != nil {
		panic(err)
	}
}
`;

const GUARDED = `
protocol: guarded
doc: Has a rule, and a refusal with a status.
versions: { 1: { status: draft, packing: byte, doc: First. } }
frame: { version: u8, tag: u8 }
caller: Claims
statuses: { Missing: 404, Locked: 403 }
types:
  N: { type: u8, example: 1, doc: A number. }
  Claims: { doc: Of a caller., struct: { rank: N } }
messages:
  command: { Run: { tag: 1, doc: Is refused., fields: { n: N } } }
  result: { Done: { tag: 1, doc: Yes. }, Missing: { tag: 2, doc: No. }, Locked: { tag: 3, doc: Not now. } }
flows: { run: { ask: Run, answer: [Done], refusal: [Missing, Locked] } }
`;

beforeAll(async () => {
  for (const language of ["python", "go"]) {
    cpSync(join(root, "templates", language), join(folder, language), { recursive: true });
    const generate = ["generate", "templates/typescript/schema.yaml", "--out", join(folder, language, "generated")];
    await runStep(root, [process.execPath, ...sourceFlags, "cli/main.ts", ...generate, "--emit", language]);
  }
  writeFileSync(join(python, "ledger.py"), PYTHON_LEDGER);
  writeFileSync(join(go, "ledger.go"), GO_LEDGER);
  writeFileSync(join(python, "long.py"), PYTHON_LONG_JOB);
  mkdirSync(join(go, "long"));
  writeFileSync(join(go, "long/main.go"), GO_LONG_JOB);
  writeFileSync(join(python, "send.py"), PYTHON_SEND);
  mkdirSync(join(go, "send"));
  writeFileSync(join(go, "send/main.go"), GO_SEND);
  writeFileSync(join(python, "errors.py"), PYTHON_ERRORS);
  mkdirSync(join(go, "errors"));
  writeFileSync(join(go, "errors/main.go"), GO_ERRORS);
  writeFileSync(join(python, "invalid.py"), PYTHON_INVALID);
  mkdirSync(join(go, "invalid"));
  writeFileSync(join(go, "invalid/main.go"), GO_INVALID);
  await runStep(go, [
    "go",
    "build",
    "-trimpath",
    "-o",
    "bin/",
    "./client",
    "./worker",
    "./long",
    "./send",
    "./errors",
    "./invalid",
    ".",
  ]);
});
afterAll(() => rmSync(folder, { recursive: true }));

const programs = {
  python: (name: string) => ["python3", join(python, `${name}.py`)],
  go: (name: string) => [join(go, "bin", name === "ledger" ? "hawser-client" : name)],
};

test("the module members needs no generated package, so it stays as it is when the protocol gets another name", async () => {
  const [alone, goAlone] = [join(folder, "python-alone"), join(folder, "go-alone")];
  cpSync(join(root, "templates/python"), alone, { recursive: true });
  cpSync(join(root, "templates/go"), goAlone, { recursive: true });
  expect(await run(alone, ["python3", "-c", "import members"])).toMatchObject({ output: "", status: 0 });
  expect(await run(goAlone, ["go", "vet", "-trimpath", "./members"])).toMatchObject({ output: "", status: 0 });
});

test("they pass the usual linters and type checkers", async () => {
  const [tools, sources] = [await pythonTools(), ["client.py", "members.py", "worker.py"]];
  const settings = join(root, "codegen/emit/python/runtime/ruff.toml");
  await runStep(python, [join(tools, "bin/ruff"), "check", "--no-cache", "--config", settings, ...sources]);
  await runStep(python, ["python3", "-m", "mypy", "--strict", ...sources], { PYTHONPATH: tools });
  await runStep(go, ["go", "vet", "-trimpath", "./..."]);
  expect(await run(go, ["gofmt", "-l", "client", "members", "worker"])).toMatchObject({ output: "", status: 0 });
});

async function startMembers(): Promise<{ readonly servers: readonly ServiceProcess[]; readonly URLS: string }> {
  writeSecret(join(folder, "users"), `ann ${TOKEN}\n`);
  writeFileSync(join(folder, "claims.json"), '{ "user ann": { "role": "Admin" } }');
  const settings = {
    ETCD: (await startEtcd(1)).endpoints.join(","),
    MEMBERS: (await freePorts(3)).map((port, at) => `m${at}=tcp://127.0.0.1:${port}`).join(","),
    ADMIN_ADDRESS: "off",
    HTTP_ADDRESS: "http://127.0.0.1:0",
    HTTP_USERS: join(folder, "users"),
    CALLER_CLAIMS: join(folder, "claims.json"),
  };
  const program = [...sourceFlags, join(root, "verify/conformance/warehouse.child.ts")];
  const servers = [0, 1, 2].map((at) => new ServiceProcess(program, { ...settings, MEMBER: `m${at}` }));
  const addresses = await Promise.all(servers.map((server) => server.serving()));
  await eventually(() => expect(servers.some(({ leads }) => leads)).toBe(true));
  return { servers, URLS: addresses.map(({ httpAddress }) => httpAddress).join(",") };
}

const TOKEN = "0123456789abcdef";

function start([program = "", ...args]: readonly string[], URLS: string) {
  const child = spawn(program, args, { env: { ...process.env, URLS, TOKEN }, stdio: ["ignore", "pipe", "inherit"] });
  onTestFinished(() => void child.kill("SIGKILL"));
  const ended = new Promise((resolve) => child.on("close", resolve));
  return { lines: createInterface({ input: child.stdout }), ended, kill: () => child.kill("SIGKILL") && ended };
}

test.each(["python", "go"] as const)(
  "a client in %s repeats a command until its table is migrated",
  async (language) => {
    const { built, url, runs, stall, finish, people } = await startMigratingClub();
    const { command, result } = built.clientCodec(1);
    await stall();
    const FRAME = Buffer.from(command.encode({ type: "Run", n: 7 })).toString("hex");
    const ended = run(folder, programs[language]("send"), { URLS: url, FRAME });
    await expect.poll(() => runs).toContain(7);
    await finish();
    const { status, output } = await ended;
    expect([status, result.decode(Buffer.from(output.trim(), "hex"))], output).toEqual([0, { type: "Done" }]);
    expect(people()).toEqual(["m0", "m1", "m2", "m7"]);
  },
);

test.each(["python", "go"] as const)(
  "a client in %s takes a refusal of any status as an answer, and tells a forbidden call from a share that is used up",
  async (language) => {
    type Types = Omit<AnyTypes<never>, "work"> & { work: Record<never, never>; caller: { rank: number } };
    const { definition, api } = await buildService<Types>(GUARDED);
    const stateMachine = service(definition, {
      allow: { Run: ({ rank }, { n }) => Number(n) <= rank },
      commands: { Run: ({ n }) => ({ type: n === 1 ? "Missing" : "Locked" }) },
      queries: {},
    });
    // The rate allows three requests at once, perhaps a fourth that overdraws it, and the next after over half an hour.
    const limits = { requestsPerSecond: 1 / 2048, burstSeconds: 3 * 2048 };
    const options = { memberId: "a", address: "tcp://127.0.0.1:0", engine: memoryEngine(), onReport() {} };
    const server = await startServer({ ...options, stateMachine, authorize: () => ({ allow: true, limits }) });
    const http = httpApi({ server, api, user: () => ({ name: "ann", claims: { rank: 2 } }) });
    onTestFinished(() => http.stop().then(() => server.stop()));
    const URLS = await http.listen({ address: "http://127.0.0.1:0" });
    const { output } = await run(folder, programs[language]("errors"), {
      URLS,
      TOKEN,
      FRAMES: "010101 010102 010103 010101 010101",
    });
    expect(output).toMatch(/^0102\n0103\nERR_FORBIDDEN not-applied 0\n(0102\n)?(ERR_OVERLOADED not-applied 3\d\n)+$/);
  },
);

test.each(["python", "go"] as const)("a job whose result %s cannot encode has no second attempt", async (language) => {
  const options = { memberId: "a", address: "tcp://127.0.0.1:0", engine: memoryEngine(), onReport() {} };
  const server = await startServer({ ...options, stateMachine: warehouse() });
  const http = httpApi({ server, api: stockApi, user: () => ({ name: "ann", claims: { role: "Admin" } }) });
  onTestFinished(() => http.stop().then(() => server.stop()));
  const URLS = await http.listen({ address: "http://127.0.0.1:0" });
  await post(`${URLS}/commands/Order`, { item: "apples", count: 1 }, { authorization: `Bearer ${TOKEN}` });
  const { lines } = start(programs[language]("invalid"), URLS);
  const runs: string[] = [];
  lines.on("line", (line) => runs.push(line));
  await eventually(() => expect(server.serviceStatus().workFailed).toBe(1));
  expect(runs).toEqual(["fetched"]);
});

test("Python ignores the value of a job that declares no result", async () => {
  const office = join(folder, "office");
  mkdirSync(office);
  writeFileSync(join(office, "schema.yaml"), "service: office\njobs: { Mail: {} }\n");
  const generate = ["generate", join(office, "schema.yaml"), "--out", office, "--emit", "python"];
  await runStep(root, [process.execPath, ...sourceFlags, "cli/main.ts", ...generate]);
  const program = `import office
from office import codec, service
class Mailer:
    def mail(self, job): return 250
print(codec.decode_work_result_message(service.do_work(Mailer(), codec.encode_work_message(office.Mail(), 1)))[0])`;
  expect(await run(office, ["python3", "-B", "-c", program])).toMatchObject({ status: 0, output: "MailResult()\n" });
});

describeWithEtcd("a long job", () => {
  test("extends its time limit in Python and in Go", async () => {
    const { URLS } = await startMembers();
    for (const program of Object.values(programs)) {
      const ended = await run(folder, program("long"), { URLS, TOKEN });
      expect(ended).toMatchObject({ status: 0, output: "7200.0\nERR_ATTEMPT_OVER\n" });
    }
  });
});

describeWithEtcd("behind a load balancer that takes the members in turns", () => {
  test("a client sends several orders in one request, and a worker begins them at the right member", async () => {
    const members = (await startMembers()).URLS.split(",");
    const answered: string[] = [];
    let turn = 0;
    const balancer = createServer((asked, response) => {
      const { method, headers, url } = asked;
      const passed = request(`${members[turn++ % members.length]}${url}`, { method, headers }, (answer) => {
        answered.push(`${url} ${answer.statusCode}`);
        answer.pipe(response.writeHead(answer.statusCode ?? 502, answer.headers));
      });
      asked.pipe(passed.on("error", () => response.destroy()));
      response.on("close", () => passed.destroy());
    });
    await once(balancer.listen(0, "127.0.0.1"), "listening");
    onTestFinished(() => void balancer.close().closeAllConnections());
    const URLS = `http://127.0.0.1:${(balancer.address() as AddressInfo).port}`;
    for (const [language, program] of Object.entries(programs)) {
      const client = (...args: string[]) =>
        run(folder, [...program("client"), `${language}1,${language}2`, ...args], { URLS, TOKEN });
      expect(await client("3", "order")).toMatchObject({ status: 0 });
      expect(answered).toContain("/commands/batch 200");
      const worker = start(program("worker"), URLS);
      await expect.poll(() => answered).toContain("/work/Fetch/report 200");
      expect(answered).toContain("/work/Fetch/begin 421");
      await expect.poll(async () => (await client("0")).output).toBe(`${language}1: 3\n${language}2: 3\n`);
      await worker.kill();
      answered.length = 0;
    }
  });
});

describeWithEtcd("over a kill of the leader", () => {
  test.each(["python", "go"] as const)("a client and two workers in %s lose and double nothing", async (language) => {
    const { servers, URLS } = await startMembers();
    const program = programs[language];
    for (const _ of [1, 2]) start(program("worker"), URLS);
    const ledger = start(program("ledger"), URLS);
    const counts: number[] = [];
    for await (const line of ledger.lines) {
      if (counts.push(Number(line)) === 50) expect(await servers.find(({ leads }) => leads)?.end("SIGKILL")).toBe(null);
    }
    expect(await ledger.ended).toBe(0);
    const total = CALLERS * ROUNDS;
    expect(counts.sort((a, b) => a - b)).toEqual(Array.from({ length: total }, (_, at) => at + 1));
    const stockOf = async (item: string) =>
      (await run(folder, [...program("client"), item, "0"], { URLS, TOKEN })).output;
    await expect.poll(() => stockOf("ordered"), { interval: 500 }).toBe(`ordered: ${total}\n`);
    expect(await stockOf("added")).toBe(`added: ${total}\n`);
    const refused = await run(folder, program("client"), { URLS, TOKEN: "wrong" });
    expect(refused).toMatchObject({ status: 1, errors: expect.stringContaining("the token is not valid") });
  });
});
