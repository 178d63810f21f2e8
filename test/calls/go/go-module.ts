import { cpSync, mkdirSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { packageOptions } from "../../../cli/generate/package-options.ts";
import { goCallsDriver, zeromqModule } from "../../../codegen/drivers/go/go-calls-driver.ts";
import { packageName } from "../../../codegen/emit/go/names.ts";
import { plannedCalls } from "../../../codegen/emit/planned-calls.ts";
import { generate } from "../../../codegen/generate.ts";
import { complaintsOf } from "../../../verify/conformance/codecs/language.ts";
import { checkedSchema, root } from "../../../verify/conformance/codecs/schemas.ts";
import { run } from "../../../verify/conformance/run-command.ts";

/** A module of Go with generated calls. Only `hasZeromq` makes it need libzmq. */
export class GoModule {
  readonly folder: string;
  readonly #hasZeromq: boolean;

  constructor(folder: string, hasZeromq: boolean) {
    this.folder = folder;
    this.#hasZeromq = hasZeromq;
    writeFileSync(join(folder, "go.mod"), `module check\n\ngo 1.27\n${hasZeromq ? `\nrequire ${zeromqModule}\n` : ""}`);
  }

  /** Writes the package of a schema into a subfolder, and returns its path in the module. */
  addPackage(file: string, subfolder = "."): string {
    const { document } = checkedSchema(file, 0);
    const out = join(this.folder, subfolder);
    const emit = this.#hasZeromq ? (["go", "calls", "zeromq"] as const) : (["go", "calls"] as const);
    const packages = packageOptions(document, { schema: join(root, file), out, emit }, () => {});
    const options = { emit, wireImport: "", importExtension: ".ts", sourceName: basename(file) } as const;
    for (const { name, text } of generate(document, { ...options, ...packages })) {
      mkdirSync(dirname(join(out, name)), { recursive: true });
      writeFileSync(join(out, name), text);
    }
    return join(subfolder, packageName(document.protocol));
  }

  /** Writes the package of a schema, and the adapter of `hawser conform --calls`, which uses each method and handler. */
  addPackageWithAdapter(file: string): void {
    const name = file.replaceAll(/\W/g, "_");
    const { model } = checkedSchema(file, 0);
    const path = this.addPackage(file, name);
    const families = plannedCalls(model, { emit: ["calls"] });
    goCallsDriver.write(join(this.folder, name), { model, name, path, families, hasZeromq: this.#hasZeromq });
    rmSync(join(this.folder, name, "go.mod"));
  }

  /** Writes the tests of this folder into `calls`, and the packages that they import. */
  addTests(): void {
    for (const schema of ["mixed", "shelf", "go/awkward"]) this.addPackage(`test/calls/${schema}.yaml`);
    const tests = readdirSync(import.meta.dirname).filter((name) => name.endsWith("_test.go"));
    for (const name of tests.filter((one) => this.#hasZeromq || !one.startsWith("zeromq")))
      cpSync(join(import.meta.dirname, name), join(this.folder, "calls", name));
  }

  /** What gofmt and go vet say about the module, and gofmt about some further folders. */
  async complaints(sources: readonly string[], environment: Readonly<Record<string, string>> = {}): Promise<string[]> {
    return [
      await run(this.folder, ["gofmt", "-l", ".", ...sources.map((source) => join(root, source))]),
      await run(this.folder, ["go", "vet", "-mod=mod", "-trimpath", "./..."], environment),
    ]
      .flatMap(complaintsOf)
      .filter((line) => !line.startsWith("go: downloading"));
  }
}
