/** Runs `hawser dev` in the project of `hawser init`, which is in the short form. */
import { expect, test } from "vitest";
import { DevProject } from "../support/dev-project.ts";
import { runHawser } from "../support/run-hawser.ts";

const READY = "Ready in";
const SHELF = "shelves: { row: Shelf, fields: { item: Item, count: Count";
const HANDLERS = "src/warehouse.ts";

async function started() {
  const project = await DevProject.create();
  const row = { item: "plums", count: 7 };
  project.edit("schema.yaml", "types:", "types:\n  Grade: { enum: [Good, Fair, Poor] }");
  project.edit("schema.yaml", SHELF, `${SHELF}, place: string?, grade: Grade?`);
  project.save("seed/shelves.jsonl", JSON.stringify({ ...row, place: "A1", grade: "Fair" }));
  const dev = project.dev(["--seed", "seed"]);
  await dev.prints(READY);
  const token = ["--token-file", project.path(".hawser/operator-token")];
  const rows = async (table = "shelves") =>
    JSON.parse((await runHawser(["rows", project.settings.ADMIN_ADDRESS, table, ...token])).stdout);
  return { project, dev, row, rows };
}

test("before the first release the rows follow was, replaces and fallback, and no rename is guessed", async () => {
  const { project, dev, row, rows } = await started();
  project.edit("schema.yaml", "place: string?", "aisle: string?");
  expect(await dev.prints("The last good server runs again.")).toContain("give aisle was: place");
  expect(await rows()).toEqual({ ...row, place: "A1", grade: "Fair" });
  project.edit("schema.yaml", "aisle: string?", "aisle: { type: string?, was: place }");
  await dev.prints(READY);
  project.edit("schema.yaml", "Good, Fair", "Good: { replaces: Fair }");
  expect(await dev.prints(READY)).toContain("get Good in place of Fair");
  expect(await rows()).toEqual({ ...row, aisle: "A1", grade: "Good" });

  project.edit(HANDLERS, "Service {", "Service {\n  const min = 0;");
  project.save(HANDLERS, project.read(HANDLERS).replaceAll("shelves.put({", "shelves.put({ min,"));
  project.edit("schema.yaml", SHELF, `${SHELF}, min: { type: int, fallback: 3 }`);
  await expect.poll(() => rows().catch(String)).toEqual({ ...row, aisle: "A1", grade: "Good", min: 3 });

  project.save(HANDLERS, project.read(HANDLERS).replaceAll("shelves", "racks"));
  project.edit("schema.yaml", "shelves: {", "racks: { was: shelves,");
  await expect.poll(() => rows("racks").catch(String)).toMatchObject(row);
});

test("a renamed service keeps its store, also after the next save", async () => {
  const { project, dev, row, rows } = await started();
  project.edit("schema.yaml", "service: stock", "service: studio");
  expect(await dev.prints(READY)).toContain('needs otherServiceNames: ["stock"]');
  project.edit("schema.yaml", "service: studio", "service: gym");
  await dev.prints(READY);
  project.edit(HANDLERS, "60_000", "50_000");
  await dev.prints(READY);
  expect(await rows()).toMatchObject(row);
});

test("a save does not claim an upgrade that is manual", async () => {
  const { project, dev } = await started();
  project.save(HANDLERS, project.read(HANDLERS).replace(/\}\);\n\}\n$/, '}, { upgrade: "manual" });\n}\n'));
  await dev.prints(READY);
  expect((await runHawser(["release", project.path("schema.yaml")])).exitCode).toBe(0);
  await dev.prints(READY);
  project.edit("schema.yaml", "place: string?", "place: string?, note: string?");
  expect(await dev.prints(READY)).toContain("release 2 is not active, and its new fields are not stored");
});

test("a save after a release upgrades the store, and can be changed or taken back until the next release", async () => {
  const { project, dev, row, rows } = await started();
  expect((await runHawser(["release", project.path("schema.yaml")])).exitCode).toBe(0);
  await dev.prints(READY);
  const released = project.read("schema.yaml");
  project.edit("schema.yaml", "place: string?", "aisle: string?");
  expect(await dev.prints("The last good server keeps running.")).toContain("H002");
  project.edit("schema.yaml", "aisle: string?", "aisle: { type: string?, was: place }");
  expect(await dev.prints(READY)).toContain("the store is upgraded to release 2");
  expect(await rows()).toEqual({ ...row, aisle: "A1", grade: "Fair" });
  project.edit("schema.yaml", "aisle:", "note: int?, lane:");
  await dev.prints(READY);
  expect(await rows()).toEqual({ ...row, lane: "A1", grade: "Fair" });
  project.save("schema.yaml", released);
  await dev.prints(READY);
  expect(await rows()).toEqual({ ...row, place: "A1", grade: "Fair" });
  expect(await project.call("commands/v1/Add", { item: "plums", count: 1 })).toEqual({ type: "Done", count: 8 });
});

test("a save replaces the routes and the worker, and the new code repeats a job that hangs", async () => {
  const project = await DevProject.create();
  project.edit("src/app.ts", "return { count };", "return new Promise<never>(() => {});");
  const dev = project.dev();
  await dev.prints(READY);
  await project.call("commands/Order", { item: "apples", count: 2 });
  await dev.prints("fetched 2 apples");
  const fixed = project.read("src/app.ts").replace("new Promise<never>(() => {})", "{ count }");
  project.save("src/app.ts", fixed.replace("inStock: count > 0", "count"));
  await dev.prints(READY);
  await expect.poll(async () => (await fetch(`${project.settings.HTTP_ADDRESS}/apples`)).json()).toEqual({ count: 2 });
});

const SEPARATE_WORKER = `import { address } from "./connection.ts";
import { connect } from "./generated/client.ts";

await connect(address, {
  jobs: {
    Fetch({ item, count }) {
      console.log(["fetched", count, item].join(" "));
      return { count };
    },
  },
});
console.log("worker 1");
`;

test("a worker runs beside the server, and starts again only for its own changes", async () => {
  const project = await DevProject.create();
  project.edit("src/server.ts", "...app,", "...app, jobs: undefined,");
  project.save("src/worker.ts", SEPARATE_WORKER);
  const dev = project.dev(["--run", "src/worker.ts"]);
  await dev.prints("worker 1");
  project.edit(HANDLERS, "60_000", "50_000");
  await dev.prints(READY);
  await project.call("commands/Order", { item: "plums", count: 2 });
  expect(await dev.prints("fetched 2 plums")).not.toContain("worker 1");
  project.edit("src/worker.ts", 'console.log("worker 1")', 'console.lag("worker 2")');
  expect(await dev.prints("The last good src/worker.ts keeps running.")).toContain("lag");
  project.edit("src/worker.ts", 'console.lag("worker 2")', "process.exit(3)");
  await dev.prints("src/worker.ts exited with code 3. The next save starts it again.");
  project.edit("src/worker.ts", "process.exit(3)", 'console.log("worker 3")');
  await dev.prints("worker 3");
  // The output closes only when the worker has ended too.
  dev.child.kill("SIGKILL");
  await dev.closed;
});

test("a conversion is saved after the removal of its source and before its function, and is taken back", async () => {
  const { project, dev, row, rows } = await started();
  expect((await runHawser(["release", project.path("schema.yaml")])).exitCode).toBe(0);
  await dev.prints(READY);
  const released = project.read("schema.yaml");
  const handlers = project.read(HANDLERS);
  project.edit("schema.yaml", "place: string?, ", "");
  await dev.prints(READY);
  project.edit("schema.yaml", SHELF, `${SHELF}, aisle: { type: int?, from: place, via: toAisle }`);
  await dev.prints("The last good server keeps running.");
  const functions = '{ up: (place) => Number(place.slice(1)), down: (aisle) => "A" + aisle }';
  project.edit(HANDLERS, "return service({", `return service({ conversions: { toAisle: ${functions} },`);
  expect(await dev.prints(READY)).toContain("rows of shelves get aisle from place via toAisle");
  expect(await rows()).toEqual({ ...row, aisle: 1, grade: "Fair" });

  project.save("edit.jsonl", JSON.stringify({ ...row, aisle: 2 }));
  const token = ["--token-file", project.path(".hawser/operator-token")];
  await runHawser(["rows", project.settings.ADMIN_ADDRESS, "shelves", "--put", project.path("edit.jsonl"), ...token]);
  project.save("schema.yaml", released);
  project.save(HANDLERS, handlers);
  await dev.prints(READY);
  expect(await rows()).toEqual({ ...row, place: "A2" });
});
