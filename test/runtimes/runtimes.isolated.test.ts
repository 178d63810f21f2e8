import { execFile } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { build } from "esbuild";
import { connect } from "hawser/client";
import { webSocket } from "hawser/transport/websocket";
import { afterAll, expect, test } from "vitest";
import { describeWithBrowser } from "../support/browser.ts";
import { ChildServer, freePort } from "../support/child-server.ts";
import { fieldSteps } from "../support/field-steps.ts";
import { readJournal } from "../support/journal.ts";
import { runInPage } from "../support/page.ts";
import type { Story } from "./program.ts";

/**
 * Tests the client in every runtime of JavaScript that hawser supports: its conversations, and one program in all runtimes at
 * once while their server is killed and started again.
 */
const CRASHES = 2;
const node = `node-${process.platform}-${process.arch}`;
/** Arguments of npx. */
const runtimes = {
  "Node 26": ["--package", `${node}@26.15.1`, "node"],
  Bun: ["bun@1.5.0", "run"],
  Deno: ["deno@2.9.10", "run", "--allow-all"],
};

/** Within the project, so that the program finds the package `ws`. */
const directory = mkdtempSync(join(import.meta.dirname, "../tmp-runtimes-"));
const program = join(directory, "program.mjs");
afterAll(() => rmSync(directory, { recursive: true }));

/** Bundles a program for Node, Bun and Deno. `last`: a statement behind it. */
function bundle(entry: string, last = ""): Promise<unknown> {
  return build({
    entryPoints: [entry],
    footer: { js: last },
    outfile: program,
    bundle: true,
    format: "esm",
    platform: "node",
    conditions: ["hawser-source"],
    external: ["ws"],
    logLevel: "error",
  });
}

/** The replay of transcripts, with the types of fields as data, because a page cannot load a schema. */
async function portableReplay(): Promise<string> {
  const steps = JSON.stringify([...fieldSteps], ["kind", "value", "form"]);
  const contents = `export const fieldSteps = new Map(${steps});`;
  const outfile = join(directory, "replay.js");
  await build({
    entryPoints: [join(import.meta.dirname, "../transcript/client-replay.ts")],
    outfile,
    bundle: true,
    format: "esm",
    conditions: ["hawser-source"],
    plugins: [{ name: "steps", setup: ({ onLoad }) => onLoad({ filter: /field-steps\.ts$/ }, () => ({ contents })) }],
  });
  return outfile;
}

async function inProcess<Result>(args: readonly string[], ...given: readonly string[]): Promise<Result> {
  const all = ["--yes", ...args, program, ...given];
  const { stdout } = await promisify(execFile)("npx", all, { maxBuffer: 64 * 1024 * 1024 });
  return JSON.parse(stdout);
}

async function inPage(address: string): Promise<Story> {
  await using opened = await runInPage(join(import.meta.dirname, "program-in-page.ts"));
  return await opened.page.evaluate<Story>(`writeThroughCrashes("${address}", "page", ${CRASHES})`);
}

describeWithBrowser("in every runtime", () => {
  test("the client's conversations go as they are written", async () => {
    const folder = join(import.meta.dirname, "../transcript/client");
    const texts = readdirSync(folder).map((name) => readFileSync(join(folder, name), "utf8"));
    const entry = await portableReplay();
    const replay = `replay(${JSON.stringify(texts)})`;
    await bundle(entry, `process.stdout.write(JSON.stringify(${replay}));`);
    for (const [name, args] of Object.entries(runtimes)) expect(await inProcess(args), name).toEqual(texts);
    await using opened = await runInPage(entry);
    expect(await opened.page.evaluate(replay), "Chromium").toEqual(texts);
  });

  test("a client keeps its session, and each command is applied once", async () => {
    await bundle(join(import.meta.dirname, "program-in-process.ts"));
    const address = `ws://127.0.0.1:${await freePort()}/hawser`;
    const server = new ChildServer(new URL("../service/journal.child.ts", import.meta.url), [
      address,
      directory,
      "500",
    ]);
    await server.start();
    let isOver = false;
    const stories = Promise.all([
      inPage(address),
      ...Object.entries(runtimes).map(([name, args]) => inProcess<Story>(args, address, name, String(CRASHES))),
    ]).finally(() => {
      isOver = true;
    });
    stories.catch(() => {});
    while (!isOver) {
      await Promise.race([stories.catch(() => {}), new Promise((resolve) => setTimeout(resolve, 2_500))]);
      if (isOver) break;
      await server.end("SIGKILL");
      await server.start();
    }

    const reader = await connect({ members: { "node-1": address }, transport: webSocket() });
    const journal = await readJournal(async (text) => Buffer.from(await reader.query(Buffer.from(text))).toString());
    await reader.close();
    expect(await server.end("SIGTERM")).toBe(0);
    for (const { written, refusal, isSameSession } of await stories) {
      expect([refusal, isSameSession]).toEqual(["ERR_INVALID_REQUEST", true]);
      expect(written.length).toBeGreaterThan(0);
      for (const [line, position] of written) expect(journal[position - 1]).toBe(line);
    }
    expect(new Set(journal).size).toBe(journal.length);
    expect(journal).toHaveLength((await stories).reduce((sum, { written }) => sum + written.length, 0));
  });
});
