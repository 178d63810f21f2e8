import { spawnSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { Node, Project, type Symbol as TypeSymbol, ts } from "ts-morph";
import type { Packages } from "./released-code.ts";

/** One export of the released package, such as `connect` of `hawser/client`. */
interface ReleasedExport {
  readonly name: string;
  readonly entryPoint: string;
  /** The declaration behind all re-exports. */
  readonly declaration: Node | undefined;
  /** Whether it has a value at run time. A class that is only exported as a type has none. */
  readonly isValue: boolean;
  /** Its name in the test program, in the released and in today's package. */
  readonly released: string;
  readonly today: string;
  /** Path of the module that exports it today. */
  readonly todayModule: string;
}

/**
 * Lists exports of the released package that are missing or incompatible today, one on each line, with the compiler's
 * reason.
 *
 * The compiler assigns every export of today to the type of the released one. So options and results may have
 * additional parts, but nothing may be missing. Programs and their tests also build values of these types by hand, so no
 * type may have a new property that is required, except those in `grown`.
 */
export function brokenExports({ released, today }: Packages, grown: readonly string[] = []): readonly string[] {
  const [releasedModules, todayModules] = [modulesOf(released), modulesOf(today)];
  const gone = [...releasedModules.keys()].filter((entryPoint) => !todayModules.has(entryPoint));
  if (gone.length > 0) return gone.map((entryPoint) => `${entryPoint} is gone: programs import it`);

  const imports: string[] = [];
  const exported: ReleasedExport[] = [];
  const project = new Project({ skipAddingFilesFromTsConfig: true, compilerOptions });
  for (const [entryPoint, module] of releasedModules) {
    const todayModule = todayModules.get(entryPoint) ?? "";
    const number = imports.length;
    imports.push(`import * as r${number} from "${module}"; import * as t${number} from "${todayModule}";`);
    for (const [name, symbol] of exportsOf(project, module).flatMap(withMembers)) {
      const [declaration] = (symbol.getAliasedSymbol() ?? symbol).getDeclarations();
      const names = { released: `r${number}.${name}`, today: `t${number}.${name}` };
      exported.push({ name, entryPoint, declaration, isValue: isValue(symbol, declaration), ...names, todayModule });
    }
  }
  for (const folder of [released, today]) showWhatIsPublic(folder);
  bringUpToDate(exported);
  // `SessionTable.snapshot` and the effect `propose` have these unions, which the releases do not export.
  const log = "node_modules/hawser/dist/generated/log/messages";
  for (const name of ["SnapshotRecord", "LogRecord"])
    allowNewMembers(join(released, `${log}.d.ts`), name, join(today, `${log}.js`));
  allowNewMetrics(released, today);
  project.resolveSourceFileDependencies();
  shareConditions(project, released, today);
  const checks = exported.map((one, index) => checkOf(one, index, grown.includes(one.name)));
  return complaintsAbout([...imports, ...checks, HELPERS].join("\n"), today).map(({ line, reason }) => {
    const broken = exported[line - 1 - imports.length];
    return `${broken?.name} of ${broken?.entryPoint} is not what programs take it for: ${reason}`;
  });
}

/** The declaration file of every entry point with code. */
function modulesOf(folder: string): ReadonlyMap<string, string> {
  const place = join(folder, "node_modules/hawser");
  const { exports }: { readonly exports: Readonly<Record<string, string | { readonly default: string }>> } = JSON.parse(
    readFileSync(join(place, "package.json"), "utf8"),
  );
  const modules = Object.entries(exports).flatMap(([path, target]): [string, string][] =>
    typeof target === "string" ? [] : [[`hawser${path.slice(1)}`, join(place, target.default)]],
  );
  return new Map(modules);
}

/**
 * The exports that a program can import. Functions and constants behind `export type *` are not usable, so they do not
 * count.
 */
function exportsOf(project: Project, module: string): readonly TypeSymbol[] {
  const file = project.addSourceFileAtPath(module.replace(/\.js$/, ".d.ts"));
  const byName = new Set(file.getSymbolOrThrow().getExports());
  const handsOnValues = file.getExportDeclarations().some((way) => way.isNamespaceExport() && !way.isTypeOnly());
  const isUsable = (symbol: TypeSymbol) => byName.has(symbol) || symbol.getDeclarations().some(isType);
  return file.getExportSymbols().filter((symbol) => handsOnValues || isUsable(symbol));
}

/** An export with its name, or the types of a namespace such as `Log`, with theirs. */
function withMembers(symbol: TypeSymbol): readonly (readonly [string, TypeSymbol])[] {
  const [declaration] = (symbol.getAliasedSymbol() ?? symbol).getDeclarations();
  if (!Node.isSourceFile(declaration)) return [[symbol.getName(), symbol]];
  const types = declaration.getExportSymbols().filter((member) => member.getDeclarations().some(isType));
  return types.map((member) => [`${symbol.getName()}.${member.getName()}`, member]);
}

function isType(declaration: Node): boolean {
  return Node.isInterfaceDeclaration(declaration) || Node.isTypeAliasDeclaration(declaration);
}

function isValue(symbol: TypeSymbol, declaration: Node | undefined): boolean {
  if (declaration !== undefined && isType(declaration)) return false;
  return !symbol
    .getDeclarations()
    .some((way) => Node.isExportSpecifier(way) && (way.isTypeOnly() || way.getExportDeclaration().isTypeOnly()));
}

/**
 * Removes private parts from classes. TypeScript compares classes with private parts by name, so those of two packages
 * would always differ.
 */
function showWhatIsPublic(folder: string): void {
  const place = join(folder, "node_modules/hawser/dist");
  for (const name of readdirSync(place, { recursive: true, encoding: "utf8" })) {
    if (!name.endsWith(".d.ts")) continue;
    const path = join(place, name);
    const text = readFileSync(path, "utf8");
    if (text.includes("#private;")) writeFileSync(path, text.replaceAll("#private;", ""));
  }
}

/**
 * Adapts the released declarations to today's programs. An object of one of the package's classes is made by today's
 * class, and a union may have new members, as docs/reference/compatibility.md says. The original declarations remain as
 * `Released…`.
 */
function bringUpToDate(exported: readonly ReleasedExport[]): void {
  const done = new Set<Node>();
  for (const { name, declaration, todayModule } of exported) {
    if (declaration === undefined || done.has(declaration) || name.includes(".")) continue;
    done.add(declaration);
    const path = declaration.getSourceFile().getFilePath();
    const text = readFileSync(path, "utf8");
    if (Node.isClassDeclaration(declaration)) {
      // A class may be exported under another name than its own.
      const own = declaration.getNameOrThrow();
      const renamed = text.replace(new RegExp(`export declare class ${own}\\b`), `export declare class Released${own}`);
      const replacement = `import type { ${name} as ${own} } from "${todayModule}";\nexport type { ${own} };`;
      writeFileSync(path, `${renamed}\n${replacement}`);
    } else if (Node.isTypeAliasDeclaration(declaration) && isUnion(declaration.getTypeNode())) {
      if (declaration.getTypeParameters().length === 0) allowNewMembers(path, name, todayModule);
    }
  }
}

/** `LogFormat` is the union of the items of a list. */
function isUnion(type: Node | undefined): boolean {
  return Node.isUnionTypeNode(type) || type?.getText() === "(typeof versions)[number]";
}

/** Adds those members of today's union to the released one whose `type` is new. */
function allowNewMembers(path: string, name: string, todayModule: string): void {
  const renamed = readFileSync(path, "utf8")
    .replace(`export type ${name} =`, `type Released${name} =`)
    // `OlderLogFormat` is what the release's union has besides its newest member, so it must not get today's newest.
    .replace(`Exclude<${name},`, `Exclude<Released${name},`);
  const known = `Released${name} | { readonly type: Extract<Released${name}, { readonly type: unknown }>["type"] }`;
  const added = `Exclude<import("${todayModule}").${name}, ${known}>`;
  writeFileSync(path, `${renamed}\nexport type ${name} = Released${name} | ${added};`);
}

/** `figures()` returns a map by the names of metrics. docs/reference/compatibility.md allows new ones. */
function allowNewMetrics(released: string, today: string): void {
  const path = join(released, "node_modules/hawser/dist/runtime/telemetry/prometheus.d.ts");
  const metrics = join(today, "node_modules/hawser/dist/runtime/telemetry/metrics.js");
  const text = readFileSync(path, "utf8");
  writeFileSync(path, text.replace("ReadonlyMap<CollectedName,", `ReadonlyMap<import("${metrics}").CollectedName,`));
}

/**
 * The compiler cannot compare a conditional type with a copy of itself. So the released package takes each of them from
 * today's, if both have the same text. It also takes `Handlers`, which consists of such types: the compiler can compare
 * that one only for a given schema, as it does in the release's programs.
 */
function shareConditions(project: Project, released: string, today: string): void {
  for (const file of project.getSourceFiles()) {
    const path = file.getFilePath();
    const todayPath = path.includes(released) ? currentPathOf(path.replace(released, today)) : undefined;
    if (todayPath === undefined) continue;
    for (const alias of file.getTypeAliases()) {
      const [name, text] = [alias.getName(), alias.getText()];
      const isConditional = alias.getFirstDescendantByKind(ts.SyntaxKind.ConditionalType) !== undefined;
      if (!isConditional && name !== "Handlers") continue;
      const [todayText, declared] = [readFileSync(todayPath, "utf8"), text.replace(/^export /, "")];
      if (!todayText.includes(isConditional ? `export ${declared}` : `export type ${name}<`)) continue;
      const shared = `import type { ${name} } from "${todayPath.replace(/\.d\.ts$/, ".js")}"; export type { ${name} };`;
      writeFileSync(path, readFileSync(path, "utf8").replace(text, shared));
    }
  }
}

/** A file of the release may have moved into a subfolder since. */
function currentPathOf(path: string): string | undefined {
  const folder = dirname(path);
  const names = existsSync(folder) ? readdirSync(folder) : [];
  return [path, ...names.map((name) => join(folder, name, basename(path)))].find(existsSync);
}

/** A statement that only compiles if programs can still use an export. */
function checkOf({ declaration, isValue, released, today }: ReleasedExport, index: number, hasGrown: boolean): string {
  const parameters = Node.isTypeParametered(declaration) ? declaration.getTypeParameters().map(() => "any") : [];
  const type = parameters.length === 0 ? "" : `<${parameters.join()}>`;
  if (Node.isClassDeclaration(declaration)) {
    const module = declaration
      .getSourceFile()
      .getFilePath()
      .replace(/\.d\.ts$/, ".js");
    const declared = `import("${module}").Released${declaration.getName()}`;
    return isValue
      ? `export const check${index}: typeof ${declared} = ${today};`
      : `export const check${index}: ${declared}${type} = {} as ${today}${type};`;
  }
  if (isValue) return `export const check${index}: typeof ${released} = ${today};`;
  const kept = `export const check${index}: Words<${today}${type}> = {} as Words<${released}${type}>;`;
  const demands = `export const demands${index}: "no new required property" = 0 as unknown as NewlyRequired<${today}${type}, ${released}${type}>;`;
  return hasGrown ? kept : `${kept} ${demands}`;
}

function complaintsAbout(
  program: string,
  folder: string,
): readonly { readonly line: number; readonly reason: string }[] {
  writeFileSync(join(folder, "exports.ts"), program);
  const options = { target: "es2023", lib: ["es2023", "esnext.disposable"], module: "nodenext", types: ["node"] };
  const strict = { strict: true, exactOptionalPropertyTypes: true, skipLibCheck: true, noEmit: true };
  writeFileSync(
    join(folder, "tsconfig.json"),
    JSON.stringify({ compilerOptions: { ...options, ...strict }, files: ["exports.ts"] }),
  );
  const tsc = join(folder, "../node_modules/typescript/bin/tsc");
  const { stdout, stderr, status } = spawnSync(process.execPath, [tsc, "-p", folder, "--pretty", "false"], {
    encoding: "utf8",
  });
  if (status === 0) return [];
  if (stdout === "") throw new Error(`the compiler has failed: ${stderr}`);
  return stdout.split(/^(?=\S)/m).map((text) => ({
    line: Number(/exports\.ts\((\d+),/.exec(text)?.[1]),
    reason: text
      .trim()
      .replace(/^.*?: error TS\d+: /, "")
      .replace(/import\("[^"]*\/released\/node_modules\/[^"]*"\)\./g, "released ")
      .replace(/import\("[^"]*"\)\./g, ""),
  }));
}

const compilerOptions = {
  module: ts.ModuleKind.NodeNext,
  moduleResolution: ts.ModuleResolutionKind.NodeNext,
  types: [],
};

/**
 * Helpers that find the names in a type: keys, and for unions each text and `type`. Released names must still exist.
 * The comparison includes only well-known symbols, because a `unique symbol` differs between two copies of a package.
 * `NewlyRequired` compares each member of a union with the released one of the same `type`.
 */
const HELPERS = `
type Words<T> = T extends string | number ? T : T extends { readonly type: infer Kind } ? Names<T> | Kind : Names<T>;
type Names<T> = Exclude<keyof T, symbol> | Extract<SymbolConstructor[keyof SymbolConstructor], keyof T>;
type RequiredKeys<T> = { [Key in keyof T]-?: {} extends Pick<T, Key> ? never : Key }[keyof T];
type Alike<Today, Released> = Today extends { readonly type: infer Kind } ? Extract<Released, { readonly type: Kind }> : Released;
type KeysOfEach<T> = T extends unknown ? RequiredKeys<T> : never;
type NewlyRequired<Today, Released> = Today extends Function | readonly unknown[] ? never
  : Today extends object ? [Alike<Today, Released>] extends [never] ? never : Exclude<RequiredKeys<Today>, KeysOfEach<Alike<Today, Released>>>
  : never;
`;
