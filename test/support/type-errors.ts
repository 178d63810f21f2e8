import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { API, type Diagnostic } from "typescript/sync";
import { root } from "./run-program.ts";

/**
 * Checks the files of a temporary folder of this checkout under the project's own rules, and returns a line for each error.
 * Unlike `tsc`, it does not also check the sources of hawser that they import. That takes seconds, and `npm run lint` does it.
 */
export function typeErrorsIn(folder: string, compilerOptions: object = {}): string {
  const config = {
    extends: join(root, "tsconfig.json"),
    compilerOptions: { incremental: false, ...compilerOptions },
    include: ["."],
    exclude: [],
  };
  const configFile = join(folder, "tsconfig.json");
  writeFileSync(configFile, JSON.stringify(config));
  return typeErrorsOf(configFile, (file) => file.startsWith(`${folder}/`));
}

/** Checks only the chosen files of a project. Throws if there are none, because nothing could fail then. */
export function typeErrorsOf(configFile: string, isChosen: (file: string) => boolean): string {
  const compiler = new API({ cwd: root });
  try {
    const project = compiler.createSnapshot({ openProjects: [configFile] }).getConfiguredProject(configFile);
    const files = project?.program.getSourceFileNames().filter(isChosen) ?? [];
    if (project === undefined || files.length === 0) throw new Error(`${configFile} has no file to check`);
    const { program } = project;
    const ofFiles = files.flatMap((file) => [
      ...program.getSyntacticDiagnostics(file),
      ...program.getSemanticDiagnostics(file),
      ...(program.getCompilerOptions().declaration ? program.getDeclarationDiagnostics(file) : []),
    ]);
    // `getGlobalDiagnostics` is left out, because it checks every file.
    const ofProject = [...program.getConfigFileParsingDiagnostics(), ...program.getProgramDiagnostics()];
    return [...ofProject, ...ofFiles].map(lineOf).join("");
  } finally {
    compiler.close();
  }
}

function lineOf(error: Diagnostic): string {
  return `${error.fileName ?? "the project"} at character ${error.pos}: error TS${error.code}: ${textOf(error)}\n`;
}

function textOf({ text, messageChain = [] }: Diagnostic): string {
  return [text, ...messageChain.map(textOf)].join(" ");
}
