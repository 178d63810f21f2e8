import { join } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { sharedDirectory } from "../../support/directories.ts";
import { isJavaMissing, javaCommand, outputOf } from "../../support/java.ts";
import { anySeed } from "../../support/seed.ts";
import { buildCases } from "./packages.ts";

describe.skipIf(isJavaMissing())("programs with the calls for Java (needs javac and mvn)", () => {
  const folder = sharedDirectory();
  let classPath: readonly string[];
  beforeAll(async () => {
    classPath = await buildCases(folder);
    const key = ["-keyalg", "EC", "-dname", "CN=localhost", "-ext", "SAN=dns:localhost"];
    await outputOf(["keytool", "-genkeypair", ...key, "-keystore", join(folder, "keys.p12"), "-storepass", "password"]);
  }, 300_000);

  /** Each case has its own JVM, which must end by itself. `timeout` stops one that does not. */
  function run(program: string, ...args: readonly string[]): Promise<string> {
    const [java = "", ...rest] = javaCommand(classPath, program, ...args);
    return outputOf(["timeout", "100", java, `-Dfolder=${folder}`, `-Dseed=${anySeed()}`, ...rest]);
  }

  test.for(["CallCases", "SocketCases", "RandomCases"])("%s", { timeout: 600_000 }, async (program) => {
    const cases = (await run(program)).trimEnd().split("\n");
    expect(cases.length).toBeGreaterThan(1);
    for (const name of cases) expect.soft(await run(program, name).catch(String), name).toBe("passed\n");
  });
});
