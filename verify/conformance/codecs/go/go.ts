import { cpSync } from "node:fs";
import { join } from "node:path";
import { goDriver } from "../../../../codegen/drivers/go/go-driver.ts";
import { run, runStep } from "../../run-command.ts";
import { cachedBuild } from "../cached-build.ts";
import { type CodecLanguage, complaintsOf, writeCodec } from "../language.ts";
import { root } from "../schemas.ts";

const runtime = join(root, "codegen/emit/go/runtime");

export const go: CodecLanguage = {
  name: goDriver.name,
  version: goDriver.version,
  driver: goDriver,

  /** One program has the packages of all schemas. */
  async build(folder, schemas) {
    const codecs = schemas.map((schema) => writeCodec("go", folder, schema));
    const steps = goDriver.write(folder, codecs);
    cpSync(runtime, join(folder, "runtime"), { recursive: true });
    const paths = codecs.map(({ path }) => `./${path}`);
    const sources = [runtime, import.meta.dirname, join(root, "codegen/drivers/go"), join(root, "schema/protocols")];
    const tools = [["go", "env", "GOVERSION", "GOOS", "GOARCH", "GOFLAGS", "GOEXPERIMENT"]];
    const complaints = await cachedBuild({ folder, sources, tools, program: "check.exe" }, async () => {
      for (const step of steps) await runStep(folder, step);
      return [
        await run(folder, ["gofmt", "-l", ...sources, ...paths]),
        // A constant that overflows an int shows only on a 32-bit machine.
        await run(folder, ["go", "vet", "-trimpath", "./runtime", ...paths], { GOOS: "linux", GOARCH: "386" }),
      ].flatMap(complaintsOf);
    });
    return { complaints, codecs };
  },
};
