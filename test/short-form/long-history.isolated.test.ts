/** The work of a command, and the size of its output, grow with the changes of a history and not with its releases. */
import { statSync } from "node:fs";
import { join } from "node:path";
import { buildSync } from "esbuild";
import { expect, test } from "vitest";
import { growingShop } from "../../bench/long-history.ts";
import { countWork } from "../support/counted-work.ts";
import type { Project } from "../support/short-project.ts";

const { longHistory } = await import("../support/long-history.ts");
const { Project: NewProject } = await import("../support/short-project.ts");

const RELEASES = 20;

test("twenty releases cost far less than twenty times one release of the same schema", async () => {
  const [old, young] = [await longHistory(RELEASES), await NewProject.released(growingShop(RELEASES))];
  const growthOf = async (measure: (project: Project) => number | Promise<number>) =>
    (await measure(old)) / (await measure(young));
  const workOf = (folder: string, run: (project: Project) => unknown) => (project: Project) =>
    countWork(() => run(project), folder);
  const check = async (project: Project) => expect(await project.run("check")).toMatchObject({ exitCode: 0 });
  const generate = (project: Project) => project.generate();

  const sizeOf = (name: string) => (project: Project) => statSync(project.path(`generated-1/${name}`)).size;

  expect(await growthOf(workOf("codegen/proof", check))).toBeLessThan(1.3);
  expect(await growthOf(workOf("codegen", check))).toBeLessThan(2);
  expect(await growthOf(workOf("codegen/stream", generate))).toBeLessThan(5);
  expect(await growthOf(workOf("codegen", generate))).toBeLessThan(6);
  expect(await growthOf(sizeOf("stream.ts"))).toBeLessThan(2.5);
  expect(await growthOf(sizeOf("http.ts"))).toBeLessThan(1.2);
  expect(await growthOf(sizeOf("catalog.ts"))).toBeLessThan(2);
  expect(await growthOf((project) => pageBytes(project.path("generated-1")))).toBeLessThan(1.1);
  // No release changes a query, so all share one function.
  expect(old.read("generated-1/codec.ts").match(/^function readQueryMessage/gm)).toHaveLength(1);
});

function pageBytes(folder: string): number {
  const { outputFiles } = buildSync({
    entryPoints: [join(folder, "client.ts")],
    bundle: true,
    minify: true,
    format: "esm",
    platform: "browser",
    conditions: ["hawser-source"],
    write: false,
  });
  return outputFiles[0]?.contents.length ?? 0;
}
