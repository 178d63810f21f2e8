import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { expect, onTestFinished, type TestContext } from "vitest";
import { Child } from "../support/child-process.ts";
import { makeDirectory } from "./data-directory.ts";

/** A process with an engine (`hold.child.ts`), which is killed after the test. */
export class Holder extends Child {
  #asked = 0;

  /** `user`: the id under which the process runs. `shell`: as for `Child`. */
  constructor(directory: string, { user = "", shell }: { readonly user?: string; readonly shell?: string } = {}) {
    super("engine/hold.child.ts", [directory, user], shell);
    onTestFinished(() => this.kill());
  }

  /** Gives a command, and returns its answer. */
  async ask(command: string): Promise<string> {
    const tag = `#${++this.#asked} `;
    this.tell(tag + command);
    return (await this.said(tag)).slice(tag.length);
  }
}

/** Compiles a file of this folder to a library for LD_PRELOAD, and returns its path. Skips the test if that cannot work. */
export async function compiledLibrary(context: TestContext, source: string): Promise<string> {
  if (process.platform !== "linux") context.skip("only Linux lets a library come between a program and its disk");
  const library = join(await makeDirectory(), "library.so");
  const compiler = spawnSync("gcc", ["-shared", "-fPIC", "-o", library, join(import.meta.dirname, source), "-ldl"], {
    encoding: "utf8",
  });
  if (compiler.error !== undefined && process.env["CI"] === undefined) context.skip("gcc is not installed");
  expect(compiler.stderr).toBe("");
  return library;
}
