import { readdirSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { root, runProgram } from "../support/run-program.ts";
import { Project } from "../support/short-project.ts";
import { knownBug } from "./known-bug.ts";

/** A protocol whose one message has a value of this type. */
async function projectWith(type: string): Promise<Project> {
  const project = new Project(`protocol: shelf
frame: { tag: u8, byteOrder: big, trailing: reject }
messages: { client: { Put: { tag: 1, fields: { value: ${type} } } } }
`);
  const { exitCode, printed } = await project.run("check");
  expect(exitCode, printed).toBe(0);
  return project;
}

knownBug("kaitai-numbers", "JavaScript reads a negative i64", async () => {
  const project = await projectWith("i64");
  expect(await project.run("generate", "--emit", "kaitai", "--out", project.folder)).toMatchObject({ exitCode: 0 });
  const [ksy = ""] = readdirSync(project.folder, { recursive: true, encoding: "utf8" }).filter((name) =>
    name.endsWith(".ksy"),
  );
  const program = join(import.meta.dirname, "kaitai.child.ts");
  const { status, stdout, stderr } = runProgram(program, [project.path(ksy), "01ffffffff00000001"], root);
  expect(status, stderr).toBe(0);
  return () => expect(Number(stdout)).toBe(1 - 2 ** 32);
});
