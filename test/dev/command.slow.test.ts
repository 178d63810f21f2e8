import { once } from "node:events";
import { existsSync, mkdirSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import { connect } from "hawser/client";
import { expect, onTestFinished, test } from "vitest";
import { buildService } from "../support/build-service.ts";
import { freePort } from "../support/child-server.ts";
import { DevProject } from "../support/dev-project.ts";
import { runHawser } from "../support/run-hawser.ts";

/** Runs `hawser dev` in a project in the long form, and edits its files. short-form.slow.test.ts has that of `hawser init`. */
const LONG_FORM = join(import.meta.dirname, "long-form");
const HANDLERS = "src/warehouse.ts";
const READ = "count: shelves.get(item)?.count ?? 0 }),";
const SHELF = "struct: { item: Item, count: Count } }";
const ADD = "Add({ item, count }, { tables: { shelves } }) {";
const READY = "Ready in";

const small = (type: string) => `{ type: ${type}, example: 5, doc: "How many." }`;
const add = (project: DevProject, item: string, count: number, headers = {}) =>
  project.call("commands/Add", { item, count }, headers);
const read = async (project: DevProject, item: string) =>
  Reflect.get(Object(await project.call("queries/Read", { item })), "count");

async function listed(project: DevProject, command: string, ...args: string[]): Promise<string> {
  const token = ["--token-file", project.path(".hawser/operator-token")];
  return (await runHawser([command, project.settings.ADMIN_ADDRESS, ...args, ...token])).stdout;
}

test("a client and its watch go on while handlers and rows change, and errors leave the server running", async () => {
  const project = await DevProject.create(LONG_FORM);
  const python = '"generate:python": "hawser generate schema.yaml --out python/generated --emit python",';
  project.edit("package.json", '"scripts": {', `"scripts": { ${python}`);
  project.save("seed/shelves.jsonl", '\uFEFF{"item":"plums","count":7}\r\n{"item":"pears","count":2}');
  const dev = project.dev(["--seed", "seed"]);
  expect(await dev.prints(READY)).toContain("seed/shelves.jsonl: 2 rows read, 2 changed");
  const codec = (await buildService(project.read("schema.yaml"))).clientCodec(1);
  const client = await connect({ members: { "node-1": project.settings.ADDRESS }, codec });
  onTestFinished(() => client.close());
  const { sessionId } = client;
  const seen: unknown[] = [];
  void (async () => {
    for await (const stock of client.watch({ type: "Read", item: "plums" })) seen.push(stock["count"]);
  })().catch(() => {});
  await client.submit({ type: "Reserve", item: "pears", count: 1 });
  await client.submit({ type: "Order", item: "figs", count: 3 });
  await add(project, "apples", 5, { "Idempotency-Key": "first" });

  project.edit(HANDLERS, READ, "count: 100 + (shelves.get(item)?.count ?? 0) }),");
  await dev.prints(READY);
  await expect.poll(() => seen).toEqual([7, 107]);

  project.edit("schema.yaml", SHELF, "struct: { count: Count, place: Item?, item: Item } }");
  project.edit(
    "schema.yaml",
    'Fetch items from the supplier.", fields: { item: Item, count: Count }',
    'Fetch.", fields: { count: Count, item: Item }',
  );
  await expect
    .poll(() => listed(project, "rows", "shelves", "plums").catch(String))
    .toBe('{"count":7,"item":"plums"}\n');
  await expect.poll(() => listed(project, "jobs").catch(String)).toContain('{"type":"Fetch","count":3,"item":"figs"}');
  await dev.prints(READY);
  await expect.poll(() => dev.printed).toContain("that still run:\n  work Fetch\nStart those programs again.");
  await client.submit({ type: "Add", item: "plums", count: 1 });
  await expect.poll(() => seen.at(-1)).toBe(108);
  expect(client.sessionId).toBe(sessionId);
  const work = { Fetch: () => ({ type: "Fetched" }) };
  const worker = connect({ members: { "node-1": project.settings.ADDRESS }, codec, jobs: work });
  await expect(worker).rejects.toThrow("Fetch is not the same in the server's version 1 of the schema");
  expect(await add(project, "apples", 5, { "Idempotency-Key": "first" })).toEqual({ type: "Done", count: 5 });
  expect(await read(project, "apples")).toBe(105);
  const inPython = readdirSync(project.path("python/generated"), { recursive: true, encoding: "utf8" });
  expect(
    inPython.some((name) => name.endsWith(".py") && /\bplace: /.test(project.read(`python/generated/${name}`))),
  ).toBe(true);

  for (const [file, old, text, error] of [
    ["schema.yaml", "row: Shelf", "row: Shelve", "Shelve"],
    [HANDLERS, "count: 100 +", 'count: "100" +', "TS2322"],
    [HANDLERS, "count: 100 +", "count: 100 + +*", "TS1109"],
    [HANDLERS, "export function", 'if (Date.now()) throw new Error("at the top");\nexport function', "warehouse.ts:8"],
  ] as const) {
    const good = project.read(file);
    project.edit(file, old, text);
    expect(await dev.prints("The last good server keeps running.")).toContain(error);
    expect(await read(project, "plums")).toBe(108);
    project.save(file, good);
    await dev.prints(READY);
  }

  project.edit(HANDLERS, "count: 100 +", "count: extra +");
  project.edit(HANDLERS, "export function", 'import { extra } from "./parts/extra.ts";\nexport function');
  await dev.prints("./parts/extra.ts");
  project.save("src/parts/extra.ts", "export const extra = 200;");
  await expect.poll(() => seen.at(-1)).toBe(208);
  project.save("src/parts/extra.ts", "export const extra = 300;");
  await expect.poll(() => seen.at(-1)).toBe(308);

  const library = (type: string) =>
    `doc: Places.\ntypes:\n  Place: { type: ${type}, example: 1, doc: "Numbers a place." }\n`;
  project.save("places.yaml", library("u8"));
  project.edit("schema.yaml", "\ntypes:", "\nimports: { ./places.yaml: [Place] }\n\ntypes:");
  project.edit("schema.yaml", "place: Item?", "place: Place?");
  await expect.poll(() => project.read("src/generated/messages.ts")).toMatch(/Place = number/);
  project.save("places.yaml", library("u64"));
  await expect.poll(() => project.read("src/generated/messages.ts")).toMatch(/Place = bigint/);

  // The build for that save is still under way.
  expect(await dev.pressCtrlC()).toBe(0);
  expect(existsSync(project.path("data"))).toBe(false);
});

test("data that does not fit is named and kept, until the user accepts its loss", async () => {
  const project = await DevProject.create(LONG_FORM);
  const first = project.dev();
  await first.prints(READY);
  await add(project, "apples", 500);
  await add(project, "plums", 5);
  project.edit("schema.yaml", SHELF, `struct: { item: Item, count: ${small("u8")} } }`);
  const refusal = await first.prints("The last good server runs again.");
  expect(refusal).toContain("rows of shelves do not fit (1); the row [ 'apples' ] of shelves: count");
  expect(await read(project, "apples")).toBe(500);
  await first.pressCtrlC();

  const second = project.dev(["--accept-loss"]);
  expect(await second.prints(READY)).toContain("left out: rows of shelves do not fit (1)");
  expect([await read(project, "apples"), await read(project, "plums")]).toEqual([0, 5]);
  const previous = await runHawser(["rows", project.path(".hawser/previous-1"), "shelves", "apples"]);
  expect(previous.stdout).toBe('{"item":"apples","count":500}\n');

  const fitting = project.read("schema.yaml");
  project.edit("schema.yaml", small("u8"), '{ type: u8, range: 6.., example: 6, doc: "How many." }');
  expect(await second.prints("The last good server runs again.")).toContain("The stored data does not fit");
  project.save("schema.yaml", fitting);
  await second.prints(READY);

  // The server fails only after the rows were carried, so the store from before comes back.
  project.edit("src/server.ts", "  api,", '  api, defaults: { logFormatMax: "9" },');
  project.edit("schema.yaml", `item: Item, count: ${small("u8")}`, `count: ${small("u16")}, item: Item`);
  await second.prints("The last good server runs again.");
  expect(await listed(project, "rows", "shelves")).toBe('{"item":"plums","count":5}\n');
  await second.pressCtrlC();

  project.edit("src/server.ts", '"9"', '"6"');
  await project.dev(["--reset"]).prints(READY);
  expect(await read(project, "plums")).toBe(0);
});

test("the server shows the line of an endless loop, and comes back by itself", async () => {
  const project = await DevProject.create(LONG_FORM);
  project.edit(HANDLERS, ADD, `${ADD} if (item === "endless") for (;;);`);
  const line =
    project
      .read(HANDLERS)
      .split("\n")
      .findIndex((text) => text.includes(ADD)) + 1;
  const run = project.dev([], { HANDLER_CPU_MS_MAX: "500" });
  await run.prints(READY);
  await add(project, "apples", 5);
  add(project, "endless", 1).catch(() => {});
  expect(await run.prints("The last good server runs again.")).toContain(`warehouse.ts:${line}:`);
  expect(await read(project, "apples")).toBe(5);
  expect(JSON.parse(await listed(project, "skipped"))).toMatchObject({ command: { item: "endless" } });
});

test("answered commands survive a crash, an endless loop and a kill of the command, and no process stays", async () => {
  const project = await DevProject.create(LONG_FORM);
  const faults = 'if (item === "endless") for (;;); if (item === "fatal") process.kill(process.pid, "SIGKILL");';
  project.edit(HANDLERS, ADD, `${ADD} ${faults}`);
  project.edit("src/server.ts", "await runService", 'console.log("pid", process.pid);\nawait runService');
  const first = project.dev();
  const [, pid] = /pid (\d+)/.exec(await first.prints(READY)) ?? [];
  await add(project, "apples", 5);
  process.kill(Number(pid), "SIGKILL");
  expect(await first.prints("The last good server runs again.")).toContain("The server got SIGKILL.");
  await add(project, "apples", 1);

  const hangs = async () => {
    add(project, "endless", 1).catch(() => {});
    const probe = () => fetch(`${project.settings.ADMIN_ADDRESS}/livez`, { signal: AbortSignal.timeout(2_000) });
    await expect
      .poll(() =>
        probe().then(
          () => "answers",
          () => "hangs",
        ),
      )
      .toBe("hangs");
  };
  add(project, "fatal", 1).catch(() => {});
  expect(await first.prints("The last good server runs again.")).toMatch(
    /Entry \d+ of the log crashes that code, and is skipped/,
  );
  await hangs();
  await first.prints("commands.Add does not end");
  // The new handler would give the old commands other results.
  project.edit(HANDLERS, faults, `${faults} count *= 10;`);
  expect(await first.prints(READY)).toMatch(/The next start skips this call.*"event":"callSkipped"/s);
  expect(await add(project, "apples", 1)).toEqual({ type: "Done", count: 16 });

  first.child.kill("SIGKILL");
  await first.closed;
  const second = project.dev();
  expect(await second.prints(READY)).not.toContain("no clean shutdown");
  expect(await read(project, "apples")).toBe(16);
  await hangs();
  second.child.kill("SIGKILL");
  await second.closed;
});

test("the server comes back after handlers that end it, and the command says what is left to do", async () => {
  const project = await DevProject.create(LONG_FORM);
  const TIMER = "const reservation = reservations.get(id);";
  project.edit(HANDLERS, ADD, `${ADD} if (item === "exit") process.exit(3);`);
  project.edit(HANDLERS, TIMER, `${TIMER} if (id) process.exit(4);`);
  project.edit(HANDLERS, "60_000", "300");
  // The output closes only when this child has ended.
  const child = 'spawn(process.execPath, ["-e", "setTimeout(() => {}, 600_000)"], { stdio: "inherit" });';
  project.edit(
    "src/server.ts",
    "await runService",
    `import { spawn } from "node:child_process";\n${child}\nawait runService`,
  );
  const dev = project.dev();
  await dev.prints(READY);
  await add(project, "apples", 5);
  await add(project, "exit", 1).catch(() => {});
  expect(await dev.prints("The last good server runs again.")).toContain("exited with code 3, and is restarting");
  await project.call("commands/Reserve", { item: "apples", count: 2 }).catch(() => {});
  await dev.prints("The last good server runs again.");
  project.edit(HANDLERS, "if (id) process.exit(4);", "");
  await dev.prints(READY);
  await expect
    .poll(() => dev.printed.match(/\n {2}\["reservationEnds",\d+\]\n.*hawser timers .* --retry --failed\n/g))
    .toHaveLength(2);
  expect(await read(project, "apples")).toBe(3);
  await listed(project, "timers", "--retry", "--failed");
  await expect.poll(() => read(project, "apples")).toBe(5);

  rmSync(project.path("src/generated"), { recursive: true });
  await dev.prints(READY);
  expect(existsSync(project.path("src/generated/service.ts"))).toBe(true);

  const schema = project.read("schema.yaml");
  project.edit(
    "schema.yaml",
    'release." }',
    'release." }\n  2: { status: draft, packing: byte, doc: "The next one." }',
  );
  await dev.prints(READY);
  project.save("schema.yaml", schema);
  expect(await dev.prints("The last good server runs again.")).toContain(
    "The store has run version 2, which this code lacks. Put that version back, or start hawser dev with --reset.",
  );
  expect(await dev.pressCtrlC()).toBe(0);
});

test("the command uses no data but its own, and waits for a port that is taken", async () => {
  const project = await DevProject.create(LONG_FORM);
  mkdirSync(project.path(".hawser"));
  writeFileSync(project.path(".hawser/mine"), "");
  const refused = project.dev(["--reset"]);
  expect(await refused.closed).toBe(2);
  expect(refused.printed).toBe("hawser: .hawser was not made by hawser dev, and stays as it is: move it away\n");
  expect(readdirSync(project.path(".hawser"))).toEqual(["mine"]);
  rmSync(project.path(".hawser"), { recursive: true });

  project.save("data/real", "of npm start");
  const withEngine = 'runService({ engine: () => Promise.reject(new Error("the real engine is used")),';
  project.save("src/server.ts", project.read("src/server.ts").replace("runService({", withEngine));
  const taker = createServer().listen(Number(new URL(project.settings.HTTP_ADDRESS).port), "127.0.0.1");
  onTestFinished(() => void taker.close());
  await once(taker, "listening");
  const etcd = `http://127.0.0.1:${await freePort()}`;
  const dev = project.dev(["--", "--must-exist"], { DATA: "data", ETCD: etcd, MEMBER: "a", BACKUP_TO: "archive" });
  const printed = await dev.prints("No server is running. The next save tries again.");
  expect(printed).toContain("hawser dev ignores --must-exist, BACKUP_TO, ETCD, MEMBER, DATA, the option engine.");
  expect(printed).toContain(new URL(project.settings.HTTP_ADDRESS).port);
  await new Promise((resolve) => taker.close(resolve));
  project.save(HANDLERS, project.read(HANDLERS));
  await dev.prints(READY);
  await add(project, "apples", 5);
  expect(readdirSync(project.path("data"))).toEqual(["real"]);

  const second = project.dev(["--reset"]);
  expect(await second.closed).toBe(2);
  expect(second.printed).toBe(`hawser: another hawser dev is running in this folder, as process ${dev.child.pid}\n`);
  project.save("src/server.ts", 'console.log("a program with a store of its own");');
  expect(await dev.prints("keeps running")).toContain("src/server.ts does not call runService");
  expect(await read(project, "apples")).toBe(5);
});
