/** Code that a release has generated works with today's hawser, or fails at once and says to generate it again. */
import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { describe, expect, onTestFinished, test } from "vitest";
import { ChildServer, freePort } from "../support/child-server.ts";
import { newDirectory } from "../support/directories.ts";
import { sourceFlags } from "../support/node-flags.ts";
import { describeWithReleasedSources, releases, runReleasedAsync } from "../support/released-code.ts";
import { runHawser } from "../support/run-hawser.ts";
import { root } from "../support/run-program.ts";
import { fixtures } from "./open-store.ts";

const ADVICE = "run hawser generate";

for (const release of releases)
  describeWithReleasedSources(release, `the codecs of ${release.name}`, (sources) => {
    test("give the bytes of their vectors with today's hawser/wire, or the advice", async () => {
      const folder = newDirectory(join(root, "test/tmp-"));
      const generated = join(sources(), "generated");
      const names = readdirSync(generated).filter((name) => existsSync(join(generated, name, "vectors")));
      const paths = names.flatMap((name) => {
        const text = readFileSync(join(generated, name, "codec.ts"), "utf8");
        writeFileSync(join(folder, `${name}.ts`), text.replace("../../runtime/wire/index.ts", "hawser/wire"));
        const vectors = join(generated, name, "vectors");
        // Today's codec must have the same bytes.
        return [join(folder, `${name}.ts`), vectors, join(root, "generated", name, "codec.ts"), vectors];
      });
      const printed = await runReleasedAsync(root, "test/released/programs/check-codecs.child.ts", ...paths);
      expect(printed).toMatch(/^\d{4,} vectors\n$/);
    });
  });

describe("the project of hawser init", () => {
  test("of e0564ad, which has only a codec, serves with its generated code", async () => {
    const project = unpackProject("e0564ad");
    const settings = await settingsIn(project);
    await startServerOf(project, settings);
    const options = { env: { ...process.env, ...settings }, encoding: "utf8" } as const;
    const args = [...sourceFlags, join(project, "src/client.ts"), "apples", "5"];
    expect(execFileSync(process.execPath, args, options)).toBe("apples: 5\n");
  });

  test.each(["8c7fee1", "0.2.0", "0.3.0", "0.4.0", "0.5.0"])(
    "of %s gives the advice, and stores nothing",
    async (name) => {
      const project = unpackProject(name);
      const settings = await settingsIn(project);
      await expect(startServerOf(project, settings)).rejects.toThrow(ADVICE);
      expect(existsSync(settings.DATA)).toBe(false);
    },
  );

  test("of 0.5.0 passes its own tests once its code is generated again, and its route says who may call", async () => {
    const project = unpackProject("0.5.0");
    const app = join(project, "src/app.ts");
    writeFileSync(app, readFileSync(app, "utf8").replace('"GET /apples"', '"public GET /apples"'));
    const out = ["--out", join(project, "src/generated"), "--import-extension", ".ts"];
    expect(await runHawser(["generate", join(project, "schema.yaml"), ...out])).toMatchObject({ exitCode: 0 });
    const args = [...sourceFlags, "--test", "--test-reporter", "tap", join(project, "src/warehouse.test.ts")];
    const { status, stdout } = spawnSync(process.execPath, args, { encoding: "utf8" });
    expect({ status, stdout }).toEqual({ status: 0, stdout: expect.stringMatching(/ pass [1-9]/) });
  });
});

/** Without a manifest of its own, the project imports this checkout as `hawser`. */
function unpackProject(release: string): string {
  const project = newDirectory(join(root, "test/tmp-"));
  execFileSync("tar", ["-xzf", join(fixtures, release, "project/project.tar.gz"), "-C", project]);
  rmSync(join(project, "package.json"));
  return project;
}

async function settingsIn(project: string) {
  const anywhere = { ADMIN_ADDRESS: "http://127.0.0.1:0", HTTP_ADDRESS: "http://127.0.0.1:0" };
  return { ...anywhere, ADDRESS: `tcp://127.0.0.1:${await freePort()}`, DATA: join(project, "data") };
}

/** Rejects with the server's output if it does not start. */
async function startServerOf(project: string, settings: NodeJS.ProcessEnv): Promise<void> {
  const server = new ChildServer(pathToFileURL(join(project, "src/server.ts")), [], settings);
  await server.start();
  onTestFinished(async () => void (await server.end("SIGKILL")));
}
