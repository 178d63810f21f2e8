import { execFile, execFileSync } from "node:child_process";
import { chmodSync, mkdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { promisify } from "node:util";
import { readPublicKey } from "hawser/keys";
import { beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { ChildServer, freePort } from "../support/child-server.ts";
import { copyKeys } from "./keys.ts";
import { compile } from "./old-programs.ts";
import { fixtures } from "./open-store.ts";
import type { Packages, Release } from "./released-code.ts";

/** Defines the tests that the project of a release's `hawser init` works unchanged with today's package. */
export function projectTests(
  { commit, fixtures: own = commit.slice(0, 7), projectClaims }: Release,
  packages: () => Packages,
): void {
  describe("its project of hawser init", () => {
    const project = () => join(packages().today, "project");
    const run = async (program: string, args: readonly string[], env = {}) =>
      (await promisify(execFile)(program, args, { cwd: project(), env: { ...process.env, ...env } })).stdout;

    beforeAll(() => {
      mkdirSync(join(project(), "node_modules/.bin"), { recursive: true });
      execFileSync("tar", ["-xzf", join(fixtures, own, "project/project.tar.gz"), "-C", project()]);
      const command = join(packages().today, "node_modules/hawser/dist/cli/main.js");
      chmodSync(command, 0o755);
      symlinkSync(command, join(project(), "node_modules/.bin/hawser"));
    });

    test("compiles and serves with its generated code as it was", async () => {
      expect(compile(project())).toBe("");
      const env = { ADDRESS: `tcp://127.0.0.1:${await freePort()}`, DATA: join(project(), "data") };
      const anywhere = { ADMIN_ADDRESS: "http://127.0.0.1:0", HTTP_ADDRESS: "http://127.0.0.1:0" };
      const access = projectClaims && accessWith(projectClaims);
      const server = new ChildServer(pathToFileURL(join(project(), "dist/server.js")), [], {
        ...env,
        ...anywhere,
        ...access?.server,
      });
      onTestFinished(async () => void (await server.end("SIGKILL")));
      for (const count of [5, 10]) {
        await server.start();
        expect(await run(process.execPath, ["dist/client.js", "apples", "5"], { ...env, ...access?.client })).toBe(
          `apples: ${count}\n`,
        );
        expect(await server.end("SIGTERM")).toBe(0);
      }
    });

    test("passes its own tests after it has generated its code anew", async () => {
      rmSync(join(project(), "src/generated"), { recursive: true });
      expect(await run("npm", ["test"])).toMatch(/ pass [1-9]/);
    });
  });
}

/** The variables with which the project's server gives these claims to its client. */
function accessWith(claims: object): Record<"server" | "client", Record<string, string>> {
  const keys = copyKeys();
  const claimsFile = join(keys, "claims.json");
  writeFileSync(claimsFile, JSON.stringify({ [readPublicKey(join(keys, "anna.pub"))]: claims }));
  return {
    server: { CURVE_KEYS: join(keys, "server.key"), CURVE_CLIENTS: keys, CALLER_CLAIMS: claimsFile },
    client: { CLIENT_KEY: join(keys, "anna.key"), SERVER_KEY: join(keys, "server.pub") },
  };
}
