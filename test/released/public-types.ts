import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Node, Project, type SourceFile, type Symbol as TypeSymbol, ts } from "ts-morph";
import { root } from "../support/run-program.ts";

/**
 * Reports all that a program's compiler sees of the package: the names that each entry point exports, and every declaration
 * that these reach, exported or not. It has no comments and no paths, so only a change of a type changes it.
 */
export function reportOfPublicTypes(): string {
  const folder = mkdtempSync(join(tmpdir(), "hawser-types-"));
  try {
    const tsc = join(root, "node_modules/typescript/bin/tsc");
    const flags = ["--outDir", folder, "--emitDeclarationOnly", "--removeComments", "--declarationMap", "false"];
    execFileSync(process.execPath, [tsc, "-p", join(root, "tsconfig.build.json"), ...flags]);
    return reportOf(entryPointsIn(folder));
  } finally {
    rmSync(folder, { recursive: true });
  }
}

function entryPointsIn(folder: string): ReadonlyMap<string, SourceFile> {
  const { exports }: { readonly exports: Readonly<Record<string, string | { readonly default: string }>> } = JSON.parse(
    readFileSync(join(root, "package.json"), "utf8"),
  );
  const compilerOptions = { module: ts.ModuleKind.Preserve, allowImportingTsExtensions: true, types: [] };
  const project = new Project({ compilerOptions, skipLoadingLibFiles: true });
  const entryPoints = Object.entries(exports).flatMap(([path, target]): [string, SourceFile][] => {
    if (typeof target === "string") return [];
    const file = join(folder, target.default.replace("./dist/", "").replace(/\.js$/, ".d.ts"));
    return [[`hawser${path.slice(1)}`, project.addSourceFileAtPath(file)]];
  });
  return new Map(entryPoints);
}

function reportOf(entryPoints: ReadonlyMap<string, SourceFile>): string {
  /** Statements with their names. The loop below also visits those that it adds. */
  const reached = new Map<Node, string>();
  const reach = (symbol: TypeSymbol | undefined): void => {
    const target = symbol?.getAliasedSymbol() ?? symbol;
    for (const declaration of target?.getDeclarations() ?? []) {
      const statement = Node.isVariableDeclaration(declaration) ? declaration.getVariableStatement() : declaration;
      if (Node.isSourceFile(statement?.getParent())) reached.set(statement as Node, target?.getName() ?? "");
    }
  };
  const linesOf = (symbol: TypeSymbol, prefix = ""): readonly string[] => {
    const [declaration] = (symbol.getAliasedSymbol() ?? symbol).getDeclarations();
    const name = prefix + symbol.getName();
    if (Node.isSourceFile(declaration))
      return declaration.getExportSymbols().flatMap((one) => linesOf(one, `${name}.`));
    reach(symbol);
    const isOnlyType = symbol
      .getDeclarations()
      .some((way) => Node.isExportSpecifier(way) && (way.isTypeOnly() || way.getExportDeclaration().isTypeOnly()));
    return [isOnlyType && Node.isClassDeclaration(declaration) ? `${name}, only as a type` : name];
  };
  const lists = Array.from(entryPoints, ([name, file]) => {
    const lines = file.getExportSymbols().flatMap((symbol) => linesOf(symbol));
    return [`## ${name}`, "", ...lines.sort()].join("\n");
  });
  for (const statement of reached.keys()) {
    for (const name of statement.getDescendantsOfKind(ts.SyntaxKind.Identifier)) reach(name.getSymbol());
  }
  const declarations = Array.from(reached, ([statement, name]) => `${name}\n${textOf(statement)}`).sort();
  const texts = declarations.map((text) => text.slice(text.indexOf("\n") + 1));
  return `${[HEADING, ...lists, "## Declarations", ...texts].join("\n\n")}\n`;
}

function textOf(statement: Node): string {
  return statement
    .getText()
    .replace(/^(export )?(declare )?/, "")
    .replace(/import\("[^"]*"\)\./g, "");
}

const HEADING = `# The public types of hawser

\`npm run api:report\` writes this file, and the gate compares it. Check each changed line against docs/reference/compatibility.md.`;
