import { execFileSync, type SpawnSyncReturns, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { createInterface } from "node:readline";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { freePort } from "../support/child-server.ts";
import { copyClone } from "../support/copy-clone.ts";
import { root } from "../support/run-program.ts";
import { writeSecret } from "../support/secret-file.ts";

/**
 * Uses the service that `hawser init` creates as its README describes: starts it, sends requests, runs its test and
 * adds a message. A separate clone creates the service, because the clone compiles itself for this.
 */
const folder = mkdtempSync(join(tmpdir(), "hawser-init-"));
const clone = join(folder, "a clone");
const service = join(folder, "mein Lager ü");
const modules = join(root, "node_modules");
const SERVING = '"event":"serving"';
let made: SpawnSyncReturns<string>;
let environment: NodeJS.ProcessEnv;
/** What the last server has printed until it served. */
let startLog = "";

beforeAll(async () => {
  copyClone(clone);
  made = npm(clone, "run", "--silent", "hawser", "--", "init", service, "--with", "python,go,keys");
  install(service);
  const [address, admin] = [`tcp://127.0.0.1:${await freePort()}`, `http://127.0.0.1:${await freePort()}`];
  const http = `http://127.0.0.1:${await freePort()}`;
  environment = { ...process.env, ADDRESS: address, ADMIN_ADDRESS: admin, HTTP_ADDRESS: http, URLS: http };
});

afterAll(() => rmSync(folder, { recursive: true }));

function npm(cwd: string, ...args: readonly string[]): SpawnSyncReturns<string> {
  return spawnSync("npm", args, { cwd, encoding: "utf8", env: environment });
}

/** Does the same as `npm install`, with the packages of this project. */
function install(project: string): void {
  const target = join(project, "node_modules");
  const manifest = JSON.parse(readFileSync(join(project, "package.json"), "utf8"));
  const archive = join(project, manifest.dependencies.hawser.replace("file:", ""));
  mkdirSync(join(target, "hawser"), { recursive: true });
  mkdirSync(join(target, ".bin"));
  execFileSync("tar", ["-xzf", archive, "--strip-components=1", "-C", join(target, "hawser")]);
  const hawser = JSON.parse(readFileSync(join(target, "hawser/package.json"), "utf8"));
  for (const name of Object.keys({ ...hawser.dependencies, ...manifest.dependencies, ...manifest.devDependencies })) {
    if (name === "hawser") continue;
    mkdirSync(dirname(join(target, name)), { recursive: true });
    symlinkSync(join(modules, name), join(target, name));
  }
  chmodSync(join(target, "hawser/dist/cli/main.js"), 0o755);
  symlinkSync("../hawser/dist/cli/main.js", join(target, ".bin/hawser"));
  symlinkSync(join(modules, ".bin/tsc"), join(target, ".bin/tsc"));
}

test("init says what it has written, and what comes next", () => {
  expect(made.stderr).toBe("");
  expect(made.status).toBe(0);
  expect(made.stdout).toMatch(
    /^Compiling and packing .*\n.*mein Lager ü has a server, .* in vendor\/hawser-.*\.tgz\.\n/,
  );
  expect(made.stdout).toContain(`\n  cd '${service}' && npm install && npm run dev\n`);
  expect(readdirSync(service).sort()).toEqual([
    ".dockerignore",
    ".gitattributes",
    ".gitignore",
    "Dockerfile",
    "README.md",
    "deploy",
    "exec.cmd",
    "go",
    "node_modules",
    "package.json",
    "pnpm-workspace.yaml",
    "python",
    "schema.yaml",
    "src",
    "tsconfig.json",
    "vendor",
  ]);
});

test("its copy of hawser has the files of the package, and no script that npm would run", () => {
  const [{ files }] = JSON.parse(npm(clone, "pack", "--dry-run", "--ignore-scripts", "--json").stdout);
  const installed = join(service, "node_modules/hawser");
  const expected = files.map(({ path }: { readonly path: string }) => join(installed, path));
  const entries = readdirSync(installed, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  expect(entries.map((entry) => join(entry.parentPath, entry.name)).sort()).toEqual(expected.sort());
  expect(JSON.parse(readFileSync(join(installed, "package.json"), "utf8"))).not.toHaveProperty("scripts");
});

test("its copy of hawser begins a protocol alone, which passes its tests in each language and guards its frozen bytes", () => {
  const protocol = join(folder, "sensors");
  const run = (line: string, cwd = protocol) => spawnSync(line, { cwd, shell: true, encoding: "utf8" });
  const begun = run("npx hawser init ../sensors --protocol --with python,go", service);
  expect(begun).toMatchObject({ status: 0, stderr: "" });
  expect(begun.stdout).toContain("npm install && npm test\n  npm run test:python\n  npm run test:go\n");
  expect(readdirSync(protocol).sort().join(" ")).toBe(
    ".gitignore README.md go package.json pnpm-workspace.yaml python schema.yaml src tsconfig.json vendor",
  );
  install(protocol);
  mkdirSync(join(protocol, "dist"));
  writeFileSync(join(protocol, "dist/gone.test.js"), "process.exit(1);");
  // Generating again reports no file, so init has written the code that the schema gives.
  const [typescript, python, go] = ["test", "test:python", "test:go"].map((one) => run(`npm run --silent ${one}`));
  for (const tests of [typescript, python, go])
    expect(tests).toMatchObject({ status: 0, stdout: expect.not.stringMatching(/^(created|updated|removed) /m) });
  expect(typescript?.stdout).toMatch(/\bpass 4\n/);
  expect(python?.stderr).toContain("Ran 2 tests");
  expect(go?.stdout).toMatch(/^ok/);
  expect(run("gofmt -l go").stdout).toBe("");

  const [explain = "", freeze = ""] =
    readFileSync(join(protocol, "README.md"), "utf8").match(/npx hawser [^`\n]*/g) ?? [];
  expect(run(explain)).toMatchObject({ status: 0, stdout: expect.stringMatching(/Reading\.celsius +21\.5/) });
  expect(run(freeze).status).toBe(0);
  const schema = join(protocol, "schema.yaml");
  writeFileSync(schema, readFileSync(schema, "utf8").replace("type: i16", "type: i32"));
  expect(run("npm run generate")).toMatchObject({ status: 1, stderr: expect.stringContaining("Reading.celsius") });
});

test("without a token or a key, npm start refuses every call and says so, and forwarded requests at its admin endpoint", async () => {
  const stop = await start();
  const client = npm(service, "run", "--silent", "client", "--", "apples", "5");
  const request = {
    method: "POST",
    headers: { "content-type": "application/json" },
    body: '{"item": "a", "count": 1}',
  };
  const added = await fetch(`${environment["URLS"]}/commands/Add`, request);
  const sessions = async (headers: Record<string, string>) =>
    (await fetch(`${environment["ADMIN_ADDRESS"]}/api/sessions`, { headers })).status;
  const statuses = [added.status, await sessions({}), await sessions({ "x-forwarded-for": "192.0.2.7" })];
  await stop();
  expect(statuses).toEqual([403, 200, 403]);
  expect(client).toMatchObject({ status: 1, stderr: expect.stringContaining("does not admit this caller") });
  expect(startLog).toContain('"event":"nobodyAdmitted"');
});

test("the README's curl adds its items once under npm run dev", async () => {
  const stop = await start({}, "dev");
  const [curl = ""] = readme(/```bash\n(.*\n.*)/g).map((line) =>
    line.replace("http://127.0.0.1:8080", environment["URLS"] ?? ""),
  );
  const answers = [1, 2].map(() => String(spawnSync(curl, { shell: true }).stdout));
  const client = npm(service, "run", "--silent", "client", "--", "plums", "1");
  await stop();
  expect(answers).toEqual(Array(2).fill('{"type":"Done","count":5}'));
  expect(client).toMatchObject({ stdout: "plums: 6\n", status: 0 });
});

test("its server runs, its client is served, and SIGTERM ends it cleanly", async () => {
  admitAdmin();
  const stop = await start();
  expect(npm(service, "run", "--silent", "client", "--", "apples", "5")).toMatchObject({
    stdout: "apples: 5\n",
    status: 0,
  });
  expect(npm(service, "run", "--silent", "client", "--", "apples")).toMatchObject({ stdout: "apples: 6\n", status: 0 });
  for (const [language, stdout] of [
    ["python", "apples: 8\n"],
    ["go", "apples: 10\n"],
  ] as const) {
    const client = npm(service, "run", "--silent", `client:${language}`, "--", "apples", "2");
    expect(client).toMatchObject({ stdout: expect.stringMatching(new RegExp(`${stdout}$`)), status: 0 });
  }
  expect(spawnSync("gofmt", ["-l", join(service, "go")], { encoding: "utf8" }).stdout).toBe("");
  expect(await stop()).toEqual([0, null]);
});

test("its client watches, also over a restart of the server", async () => {
  const stop = await start();
  const run = (...args: string[]) => [join(service, "dist/client.js"), "pears", ...args];
  const watcher = spawn(process.execPath, run("watch"), { env: environment, stdio: ["ignore", "pipe", "inherit"] });
  onTestFinished(() => void watcher.kill());
  const lines = createInterface({ input: watcher.stdout })[Symbol.asyncIterator]();
  expect((await lines.next()).value).toBe("pears: 0");
  await stop();
  const stopAgain = await start();
  expect((await lines.next()).value).toBe("pears: 0");
  spawnSync(process.execPath, run("2"), { env: environment });
  expect((await lines.next()).value).toBe("pears: 2");
  await stopAgain();
});

test("its server fetches what was ordered, and has a route", async () => {
  const stop = await start();
  const client = (...args: string[]) =>
    spawnSync(process.execPath, [join(service, "dist/client.js"), "plums", ...args], { env: environment });
  client("2", "order");
  await expect.poll(() => String(client("0").stdout)).toBe("plums: 2\n");
  expect(await (await fetch(`${environment["URLS"]}/apples`)).json()).toEqual({ inStock: true });
  expect(await stop()).toEqual([0, null]);
});

test("with the user of its README, a call over HTTP needs his token and his role, in every language", async () => {
  const [user = "", claims = "", command = ""] = readme(/```bash\n([\s\S]*?)\n```/g)[1]?.split("\n") ?? [];
  execFileSync("bash", ["-c", `${user} && ${claims}`], { cwd: service });
  const stop = await start(settingsIn(command));
  const [, TOKEN = ""] = readFileSync(join(service, "users"), "utf8").trim().split(" ");
  const statusOf = async (path: string, token: string) => {
    const headers = { authorization: `Bearer ${token}`, "content-type": "application/json" };
    const request = { method: "POST", headers, body: '{"item": "plums", "count": 1}' };
    return (await fetch(`${environment["URLS"]}/commands/${path}`, request)).status;
  };
  const statuses = [await statusOf("Reserve", "wrong"), await statusOf("Reserve", TOKEN), await statusOf("Add", TOKEN)];
  const clients = ["python", "go"].map((language) =>
    spawnSync("npm", ["run", `client:${language}`], { cwd: service, encoding: "utf8", env: { ...environment, TOKEN } }),
  );
  await stop();
  expect(statuses).toEqual([401, 200, 403]);
  for (const client of clients)
    expect(client).toMatchObject({ status: 1, stderr: expect.stringMatching(/may not .*Add.*\(not-applied\)/) });
});

/** Makes the README's keys, and a user with the same role for the clients over HTTP. All later programs use them. */
function admitAdmin(): void {
  const [keys = "", claims = "", server = "", client = ""] = readme(/```bash\n([\s\S]*?)\n```/g)[2]?.split("\n") ?? [];
  execFileSync("bash", ["-c", `${keys} && ${claims}`], { cwd: service });
  const listed = JSON.parse(readFileSync(join(service, "claims.json"), "utf8"));
  const [CALLER_CLAIMS, HTTP_USERS, TOKEN] = [join(folder, "claims.json"), join(folder, "users"), "0123456789abcdef"];
  writeFileSync(CALLER_CLAIMS, JSON.stringify({ ...listed, "user ann": { role: "Admin" } }));
  writeSecret(HTTP_USERS, `ann ${TOKEN}`);
  environment = { ...environment, ...settingsIn(server), ...settingsIn(client), CALLER_CLAIMS, HTTP_USERS, TOKEN };
}

/** The variables before a command of the README, all of which name files of the project. */
function settingsIn(command: string): NodeJS.ProcessEnv {
  const pairs = [...command.matchAll(/([A-Z_]+)=(\S+)/g)];
  return Object.fromEntries(pairs.map(([, name, path = ""]) => [name, join(service, path)]));
}

/** Runs a script until its server serves. Returns a function that ends it by SIGTERM, and resolves with its exit. */
async function start(settings: NodeJS.ProcessEnv = {}, script = "start"): Promise<() => Promise<unknown>> {
  const server = spawn("npm", ["run", script], {
    cwd: service,
    env: { ...environment, ...settings },
    stdio: ["ignore", "pipe", "ignore"],
  });
  startLog = "";
  const ended = once(server, "exit");
  for await (const line of createInterface({ input: server.stdout })) {
    startLog += `${line}\n`;
    if (line.includes(SERVING) || line.startsWith("Ready in")) break;
  }
  server.stdout.resume();
  return () => {
    server.kill("SIGTERM");
    return ended;
  };
}

test("its own test passes, and one whose source is gone does not run", () => {
  mkdirSync(join(service, "dist"), { recursive: true });
  writeFileSync(join(service, "dist/gone.test.js"), "process.exit(1);");
  const { status, stdout } = npm(service, "test");
  expect(stdout).toContain("what is added is in stock");
  expect(status).toBe(0);
});

test("a command that is added to the schema alone is shown by the compiler, which asks for its rule and its handler", () => {
  const [command = "", rule = "", handler = ""] = readme(/```(?:yaml|ts)\n([\s\S]*?)```/g);
  insert("schema.yaml", "  Order: {", command);
  const missing = npm(service, "test");
  expect(missing.status).not.toBe(0);
  const complaints = missing.stdout.split(/^(?=\S)/m).filter((text) => text.includes("error TS"));
  expect(complaints).toEqual(Array(2).fill(expect.stringMatching(/^src\/warehouse\.ts.*'Take' is missing/s)));

  insert("src/warehouse.ts", "      Reserve: ", rule);
  insert("src/warehouse.ts", "      Reserve(", handler);
  insert("src/warehouse.test.ts", '  assert.deepEqual(await client.query({ type: "Read", item: "pears"', takes);
  const { status, stdout } = npm(service, "test");
  expect(stdout).toMatch(/^[#ℹ] pass 6$/m);
  expect(status).toBe(0);
});

const takes = `  assert.deepEqual(await client.submit({ type: "Take", item: "apples", count: 3 }), { type: "TakeResult", count: 4 });
  assert.deepEqual(await client.submit({ type: "Take", item: "apples", count: 5 }), { type: "TooFew", count: 4 });
`;

test("an edit that makes the stored data unreadable is refused at the start", () => {
  const [before, after] = ["count: Count }, key: item", "count: Count, note: Item? }, key: item"];
  edit("schema.yaml", before, after);
  const { status, stdout, stderr } = npm(service, "start");
  edit("schema.yaml", after, before);
  expect(stdout).not.toContain(SERVING);
  expect(stderr).toContain("the state machine cannot read the snapshot");
  expect(status).toBe(2);
});

test("a release as its README describes it keeps all data, and serves old and new clients", async () => {
  const [, , , command = "", rule = ""] = readme(/```(?:yaml|ts)\n([\s\S]*?)```/g);
  const [, release = ""] = readme(/```sh\n([\s\S]*?)\n```/g);
  const released = () => spawnSync(release, { cwd: service, shell: true, encoding: "utf8" }).stdout;
  expect(released()).toContain("Release 1 of stock");
  const [oldCommand = ""] = / {2}Add: .*\n/.exec(readFileSync(join(service, "schema.yaml"), "utf8")) ?? [];
  edit("schema.yaml", oldCommand, command.replace("Count?", "Count"));
  expect(npm(service, "run", "generate").status).not.toBe(0);
  edit("schema.yaml", "boxes: Count", "boxes: Count?");
  expect(released()).toContain("+ Add.boxes: Count?");
  const [oldRule = ""] = / {6}Add\(.*\n.*\n/.exec(readFileSync(join(service, "src/warehouse.ts"), "utf8")) ?? [];
  edit("src/warehouse.ts", oldRule, rule);
  const stop = await start();
  const add = (count: string) => npm(service, "run", "--silent", "client", "--", "apples", count).stdout;
  expect(add("1")).toBe("apples: 11\n");
  edit("src/client.ts", "client.add({ item,", "client.add({ item, boxes: 3,");
  expect(add("2")).toBe("apples: 17\n");
  expect(await stop()).toEqual([0, null]);
});

test("it is backed up and restored as its README describes it", async () => {
  const [, , backup = "", restore = ""] = readme(/```sh\n([\s\S]*?)\n```/g)[2]?.split("\n") ?? [];
  const { ADMIN_ADDRESS: admin = "" } = environment;
  environment = { ...environment, HAWSER_OPERATOR_TOKEN: "0123456789abcdef" };
  const run = (line: string) => spawnSync(line, { cwd: service, shell: true, env: environment, encoding: "utf8" });
  const stop = await start();
  const taken = run(backup.replace("http://127.0.0.1:7001", admin));
  expect(await stop()).toEqual([0, null]);
  expect(taken).toMatchObject({ status: 0, stderr: "" });
  expect(run(restore)).toMatchObject({ status: 0, stderr: "" });
  environment = { ...environment, DATA: "restored-data" };
  const stopRestored = await start();
  const { stdout } = npm(service, "run", "--silent", "client", "--", "apples", "1");
  expect(await stopRestored()).toEqual([0, null]);
  expect(stdout).toBe("apples: 20\n");
});

test("links of its README lead to files", () => {
  const targets = readme(/\]\(([^)#]+)(?:#[^)]*)?\)/g);
  expect(targets.length).toBeGreaterThan(3);
  expect(targets.filter((target) => !existsSync(join(service, target)))).toEqual([]);
});

/** Returns every match of a pattern in the README. */
function readme(pattern: RegExp): readonly string[] {
  return [...readFileSync(join(service, "README.md"), "utf8").matchAll(pattern)].map(([, found = ""]) => found);
}

/** Inserts a text before the first occurrence of another one. */
function insert(file: string, before: string, text: string): void {
  edit(file, before, text + before);
}

function edit(file: string, from: string, to: string): void {
  const path = join(service, file);
  const old = readFileSync(path, "utf8");
  expect(old).toContain(from);
  writeFileSync(
    path,
    old.replace(from, () => to),
  );
}
