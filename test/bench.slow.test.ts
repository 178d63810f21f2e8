import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { names } from "../bench/benchmarks.ts";
import { type BarChart, drawBars } from "../bench/charts/bar-chart.ts";
import { pagesOf } from "../bench/recording/pages.ts";
import { record } from "../bench/recording/record.ts";
import { readRecording, writeRecording } from "../bench/recording/recording-file.ts";
import { newDirectory } from "./support/directories.ts";

const root = join(import.meta.dirname, "..");

describe("bench/figures.json", () => {
  const recording = readRecording(root);

  test.each([...pagesOf(root, recording)])("is what %s shows; `npm run bench -- pages` writes it", (file, text) => {
    expect(readFileSync(join(root, file), "utf8")).toBe(text);
    expect(text).not.toMatch(/NaN|undefined|Infinity|∞/);
  });

  test("names one machine, and the commit of each benchmark's figures", () => {
    expect(Object.keys(recording)).toEqual(["machine", "commits", "figures"]);
    expect(Object.keys(recording.commits)).toEqual(Object.keys(recording.figures));
    expect(names).toEqual(expect.arrayContaining(Object.keys(recording.figures)));
    for (const commit of Object.values(recording.commits)) expect(commit).toMatch(/^[0-9a-f]{7,}$/);
  });

  test("is shown with these commits", () => {
    const other = { ...recording, commits: { stores: "1111111", codec: "2222222", start: "1111111" } };
    expect(pagesOf(root, other).get("bench/README.md")).toContain(
      "| `1111111` | stores, start |\n| `2222222` | codec |",
    );
  });

  test("decides what the pages show", () => {
    const other = { ...recording, figures: { codegen: { ...CODEGEN, elapsedMs: 123_456 } } };
    expect(pagesOf(root, other).get("bench/TABLES.md")).toContain("| 123,456 |");
  });
});

const CODEGEN = { messages: 1, schemaLines: 1, elapsedMs: 1, cpuMs: 1, codecBytes: 1 };

describe("a recording", () => {
  /** A repository with one commit, and two benchmarks, of which `during` can let one fail by returning `false`. */
  function repository() {
    const folder = newDirectory();
    const settings = ["user.name=a", "user.email=a@example.com", "commit.gpgsign=false"].flatMap((each) => [
      "-c",
      each,
    ]);
    const git = (...args: readonly string[]) =>
      execFileSync("git", [...settings, ...args], { cwd: folder, encoding: "utf8", stdio: "pipe" }).trim();
    const commit = () => void git("commit", "--allow-empty", "--message", "Change");
    mkdirSync(join(folder, "bench"));
    writeFileSync(join(folder, ".gitignore"), "bench/.results/\n");
    git("init");
    git("add", ".");
    commit();
    const ran: string[] = [];
    const run = (during: (name: string) => unknown = () => true, chosen = ["one", "two"]) =>
      record(folder, {
        names: ["one", "two"],
        chosen,
        prepare() {},
        measure(name, file) {
          ran.push(name);
          if (during(name) !== false) writeFileSync(file, JSON.stringify({ rows: [{ turn: ran.length }] }));
        },
        tell() {},
      });
    const head = () => git("rev-parse", "--short=7", "HEAD");
    return { folder, git, head, commit, ran, run };
  }

  test("refuses files that are not committed", () => {
    const { folder, ran, run } = repository();
    writeFileSync(join(folder, "new.ts"), "");
    expect(run).toThrow("commit or remove your changes");
    expect(ran).toEqual([]);
  });

  test("goes on after a failure, writes nothing, and next time runs only what is missing", () => {
    const { folder, head, ran, run } = repository();
    expect(() => run((name) => name !== "one")).toThrow("failed: one.");
    expect(existsSync(join(folder, "bench/figures.json"))).toBe(false);
    run();
    expect(ran).toEqual(["one", "two", "one"]);
    expect(readRecording(folder)).toEqual({
      commits: { one: head(), two: head() },
      machine: expect.objectContaining({ node: process.version }),
      figures: { one: { rows: [{ turn: 3 }] }, two: { rows: [{ turn: 2 }] } },
    });
  });

  test("of one benchmark keeps the figures of the other, with their commit", () => {
    const { folder, git, head, commit, run } = repository();
    run();
    const first = head();
    git("add", ".");
    commit();
    run(undefined, ["two"]);
    expect(readRecording(folder)).toMatchObject({
      commits: { one: first, two: head() },
      figures: { one: { rows: [{ turn: 1 }] }, two: { rows: [{ turn: 3 }] } },
    });
  });

  test("of one benchmark refuses to join the figures of another machine", () => {
    const { folder, git, commit, ran, run } = repository();
    writeRecording(folder, { ...readRecording(root), machine: { ...readRecording(root).machine, cores: 0 } });
    git("add", ".");
    commit();
    expect(() => run(undefined, ["two"])).toThrow("record all");
    run();
    expect(ran).toEqual(["one", "two"]);
  });

  test("takes no result of another commit", () => {
    const { commit, ran, run } = repository();
    expect(() => run((name) => name !== "two")).toThrow("failed: two.");
    commit();
    run();
    expect(ran).toEqual(["one", "two", "one", "two"]);
  });

  test("drops the result of a benchmark during which the commit changed", () => {
    const { git, commit, ran, run } = repository();
    expect(() => run((name) => name === "one" || commit())).toThrow("changed while two ran");
    git("reset", "--hard", "HEAD~");
    run();
    expect(ran).toEqual(["one", "two", "two"]);
  });
});

describe("bars", () => {
  const bar = { label: "a <b>", text: "1,000 & more", isOurs: true };
  const chart: BarChart = {
    title: 'A "title"',
    subtitle: "per second",
    description: "What it shows.",
    groups: [
      {
        label: "group",
        bars: [
          { ...bar, value: 1_000 },
          { ...bar, value: 100, isOurs: false },
        ],
      },
    ],
    note: "a machine",
  };

  test("are as long as their logarithm, and no longer than there is room", () => {
    const widths = [...drawBars(chart).matchAll(/<rect class="(?:ours|theirs)[^"]*"[^>]* width="([\d.]+)"/g)];
    const [first, second] = widths.map(([, width]) => Number(width));
    // The axis goes from 10, a decade below the lowest value, to 1,000.
    expect(first).toBe(400);
    expect(second).toBe(200);
  });

  test("say what they are to those who do not see them", () => {
    const svg = drawBars(chart);
    expect(svg).toContain('<title id="title">A &quot;title&quot;</title>');
    expect(svg).toContain('<desc id="description">What it shows.</desc>');
    expect(svg).toContain("a &lt;b&gt;");
    expect(svg).toContain("prefers-color-scheme:dark");
  });
});
