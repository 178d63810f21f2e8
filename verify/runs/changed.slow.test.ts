import { execSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { beforeEach, describe, expect, test, vi } from "vitest";
import { root } from "../../test/support/run-program.ts";
import { testInputs } from "./areas.ts";
import { CheckInputs } from "./check-inputs.ts";
import { CheckRun } from "./check-run.ts";
import { Checkout } from "./checkout.ts";
import { allChecks, type Check } from "./checks.ts";
import { CheckRecord } from "./record.ts";

let folder: string;
const checks: readonly Check[] = [
  { name: "echo server", inputs: ["runtime", "!runtime/service/http", "generated"] },
  { name: "echo http", inputs: ["runtime/service/http", "verify/load"] },
  { name: "echo generator", inputs: ["codegen"] },
  { name: "echo lint", inputs: "everything" },
];
const open = (list = checks) => new CheckRun(new Checkout(folder), list, new CheckRecord(join(folder, ".git")));
const namesOf = (list: readonly Check[]) => list.map(({ name }) => name.replace("echo ", "")).sort();
const runStale = (run: CheckRun) => run.run(run.planOf(run.stale()));

function write(path: string, text = "changed"): void {
  mkdirSync(dirname(join(folder, path)), { recursive: true });
  writeFileSync(join(folder, path), text);
}

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "hawser-changed-"));
  for (const path of ["runtime/a.ts", "runtime/service/http/b.ts", "codegen/c.ts", "generated/d.ts", "test/data.json"])
    write(path, "");
  write("verify/load/main.ts", 'load("../../test/helper.ts");');
  write("test/helper.ts", 'read("data.json");');
  write(".gitignore", "generated/");
  execSync("git init -q && git add . && git -c user.name=a -c user.email=a@example.com commit -qm first", {
    cwd: folder,
  });
  const log = vi.spyOn(console, "log").mockImplementation(() => {});
  return () => {
    log.mockRestore();
    rmSync(folder, { recursive: true });
  };
});

test.each([
  ["an edit", () => write("runtime/a.ts"), ["lint", "server"]],
  ["a new file in an excluded folder", () => write("runtime/service/http/new.ts"), ["http", "lint"]],
  ["a deletion", () => rmSync(join(folder, "runtime/a.ts")), ["lint", "server"]],
  ["an edit of a helper's data", () => write("test/data.json"), ["http", "lint"]],
  ["a README", () => write("runtime/README.md"), ["lint"]],
  ["a file that no check names", () => write("new/thing.txt"), ["generator", "http", "lint", "server"]],
])("%s selects the same checks by the record and by a commit", async (_, change, expected) => {
  expect(open().stale("HEAD")).toEqual([]);
  expect(await runStale(open())).toBe(0);
  expect(open().stale()).toEqual([]);
  change();
  expect(namesOf(open().stale())).toEqual(expected);
  rmSync(join(folder, ".git/.record.json"));
  expect(namesOf(open().stale("HEAD"))).toEqual(expected);
});

test("a change of the generator selects the users of its output, unless the record shows the same text", async () => {
  const before = open();
  write("codegen/c.ts");
  expect(namesOf(open().stale("HEAD"))).toEqual(["generator", "lint", "server"]);
  await runStale(before);
  expect(namesOf(open().stale())).toEqual(["generator", "lint"]);
  write("generated/d.ts");
  expect(namesOf(open().stale())).toEqual(["generator", "lint", "server"]);
});

test("a link to a folder, as in a virtual environment of Python, and a nested repository are no files", () => {
  const files = [...new Checkout(folder).files.keys()];
  symlinkSync("../runtime", join(folder, "generated/lib64"));
  execSync("git init -q nested", { cwd: folder });
  expect([...new Checkout(folder).files.keys()]).toEqual(files);
});

test("a failure replaces an earlier success, and no commit excuses it", async () => {
  const once = [{ name: `mkdir ${folder}/.git/once`, inputs: ["runtime"] }];
  const run = open(once);
  expect(await run.run(run.planOf(once))).toBe(0);
  expect(await run.run(run.planOf(once))).toBe(1);
  expect(open(once).stale()).toEqual(once);
  expect(open(once).stale("HEAD")).toEqual(once);
});

test("the cheapest checks come first, and short test files share a process", () => {
  const times = { "test/long.test.ts": 500, build: 30, "test/b.test.ts": 2, "test/a.test.ts": 1 };
  write(".git/times.json", JSON.stringify(times));
  const run = open(Object.keys(times).map((name) => ({ name, inputs: "everything" })));
  expect(run.planOf(run.stale())).toMatchObject({
    alone: [],
    together: [
      expect.stringMatching(/ test.a.test.ts test.b.test.ts$/),
      "build",
      expect.stringMatching(/run test.long.test.ts$/),
    ],
  });
});

test("an install runs once, before the checks that need it", async () => {
  const installed = join(folder, ".git/installed");
  const needs = [`mkdir ${installed}`];
  const run = open(["-d", "-e"].map((flag) => ({ name: `test ${flag} ${installed}`, inputs: "everything", needs })));
  expect(await runStale(run)).toBe(0);
});

test("vitest's result is recorded for each test file", async () => {
  const name = "test/protocol-change/build-record.test.ts";
  const list = [{ name, inputs: "everything" }] as const;
  expect(await runStale(open(list))).toBe(0);
  expect(open(list).stale()).toEqual([]);
  expect(open(list).record.secondsOf(name)).toBeTypeOf("number");
});

describe("in this repository", () => {
  const checkout = new Checkout(root);
  const all = allChecks([...checkout.files.keys()]);

  test("every declared input exists, and every row has tests", () => {
    const paths = new Set(all.flatMap(({ inputs }) => (inputs === "everything" ? [] : inputs)));
    expect([...paths].filter((path) => !existsSync(join(root, path.replace("!", ""))))).toEqual([]);
    expect(Object.keys(testInputs).filter((start) => !all.some(({ name }) => name.startsWith(start)))).toEqual([]);
  });

  test.each([
    ["runtime/operations/archive/shipper.ts", "test/archive/", "test/transport/"],
    ["codegen/emit/rust/emit-rust.ts", "conformance --only codecs", "nemesis --seed"],
  ])("%s selects %s, and not %s", (file, selected, skipped) => {
    const inputs = new CheckInputs(checkout, all);
    const names = namesOf(all.filter((check) => inputs.affects(file, check))).join("\n");
    expect(names).toContain(selected);
    expect(names).not.toContain(skipped);
  });
});
