import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { installPackages } from "../../../test/support/npm-packages.ts";
import { root } from "../codecs/schemas.ts";
import { BuildError, run, runStep } from "../run-command.ts";

/** Installs the generators for TypeScript into a new folder, which the caller removes. Projects are folders within it. */
export function installGenerators(): Promise<string> {
  return installPackages(PACKAGES);
}

/** Runs a generator of that folder, and fails at a warning. */
export async function generate(project: string, args: readonly string[]): Promise<void> {
  const { status, output, errors } = await run(project, ["npx", "--no", "--", ...args]);
  if (status !== 0 || errors !== "" || /warn|⚠/i.test(output))
    throw new BuildError(`${args.join(" ")} ended with ${status}:\n${output}${errors}`);
}

/** Checks the types of a program and of the generated code that it imports. Returns the command that runs it. */
export async function compile(project: string, file: string): Promise<readonly string[]> {
  writeFileSync(join(project, "package.json"), '{ "type": "module" }');
  writeFileSync(join(project, "tsconfig.json"), JSON.stringify({ compilerOptions: OPTIONS, files: [file] }));
  await runStep(project, [process.execPath, "../node_modules/typescript/bin/tsc"]);
  return [process.execPath, "--import", import.meta.resolve("tsx"), join(project, file)];
}

const PACKAGES = [
  "openapi-typescript@7.13.0",
  "openapi-fetch@0.17.0",
  "eventsource-parser@4.1.5",
  "@hey-api/openapi-ts@0.99.0",
  // Both generators print their code with the API of this compiler.
  "typescript@5.9.3",
];

const OPTIONS = {
  strict: true,
  noEmit: true,
  skipLibCheck: true,
  allowImportingTsExtensions: true,
  target: "es2023",
  module: "preserve",
  types: ["node"],
  typeRoots: [join(root, "node_modules/@types")],
};
