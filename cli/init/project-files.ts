import { readdir, readFile } from "node:fs/promises";
import { basename, join, relative, sep } from "node:path";
import { languageScripts, type OtherLanguage } from "./other-languages.ts";
import { type Manifest, readManifest } from "./own-package.ts";
import { packageNameFor } from "./package-name.ts";

/** A file of a new project. */
export interface ProjectFile {
  /** Path within the project, with `/` as separator. */
  readonly path: string;
  readonly content: string;
}

export type ProjectKind = "service" | "protocol";

/** Each has a folder in `templates`, whose files are added to those of the service. */
export type OptionalPart = "react" | "cluster" | "keys";

/** What the templates leave open. */
export interface Project {
  readonly kind: ProjectKind;
  /** The languages beside TypeScript. */
  readonly languages: readonly OtherLanguage[];
  /** The optional parts of a service. */
  readonly parts: readonly OptionalPart[];
  /** The name of the project's directory, from which its package gets its name. */
  readonly directoryName: string;
  /** The source of the hawser dependency. */
  readonly hawser: string;
}

/** Returns every file of a new project, from the templates of the package at `root`. Each other language has a folder in it. */
export async function projectFiles(root: string, project: Project): Promise<readonly ProjectFile[]> {
  const templates = join(root, "templates", project.kind === "protocol" ? "protocol" : "");
  const own = await readManifest(root);
  let all = await templateFiles(join(templates, "typescript"));
  const hasClients = project.kind === "service" && project.languages.length > 0;
  for (const part of [...project.parts, ...(hasClients ? ["languages"] : [])]) {
    // A page is what a new user tries first.
    const readmePlace = part === "react" ? /^(?=## )/m : /^(?=## Read on)/m;
    all = withPart(all, await templateFiles(join(templates, part)), readmePlace);
  }
  const files = all.map(({ path, content }) => ({
    path,
    content: path === "package.json" ? packageText(JSON.parse(content), own, project) : content,
  }));
  const hasPage = project.parts.includes("react");
  const further = project.kind === "protocol" ? (["calls"] as const) : hasPage ? (["react"] as const) : [];
  files.push(...(await generatedFiles(templates, ["typescript", ...further], "src")));
  for (const language of project.languages) {
    const written = await templateFiles(join(templates, language));
    for (const { path, content } of written) files.push({ path: `${language}/${path}`, content });
    if (project.kind === "protocol") files.push(...(await generatedFiles(templates, [language], language)));
  }
  return files;
}

/** Adds the files of an optional part. They replace files of the same name, except package.json and the README, which they extend. */
function withPart(
  base: readonly ProjectFile[],
  part: readonly ProjectFile[],
  readmePlace: RegExp,
): readonly ProjectFile[] {
  const contents = new Map(base.map(({ path, content }) => [path, content]));
  for (const { path, content } of part) {
    const old = contents.get(path) ?? "";
    if (path === "README.md")
      contents.set(
        path,
        old.replace(readmePlace, () => content),
      );
    else if (path !== "package.json") contents.set(path, content);
    else {
      const manifest = JSON.parse(old);
      for (const [section, added] of Object.entries(JSON.parse(content))) Object.assign(manifest[section], added);
      contents.set(path, JSON.stringify(manifest));
    }
  }
  return [...contents].map(([path, content]) => ({ path, content }));
}

async function generatedFiles(
  templates: string,
  emit: readonly (OtherLanguage | "typescript" | "calls" | "react")[],
  folder: string,
): Promise<readonly ProjectFile[]> {
  const { loadSchema } = await import("../../codegen/schema/load.ts");
  const { generate } = await import("../../codegen/generate.ts");
  const sourceName = "schema.yaml";
  const schema = join(templates, "typescript", sourceName);
  const loaded = loadSchema(await readFile(schema, "utf8"), schema);
  if (!loaded.ok) throw new Error(`${schema} has errors`);
  const options = { emit, sourceName, wireImport: "hawser/wire", importExtension: ".ts" } as const;
  return generate(loaded.document, options).map(({ name, text }) => ({
    path: `${folder}/generated/${name}`,
    content: text,
  }));
}

/**
 * Returns the files of a template. In `templates`, a file whose real name would have an effect has the suffix `.template`:
 * a package.json would make its folder another package, and npm does not pack .gitignore.
 */
async function templateFiles(template: string): Promise<readonly ProjectFile[]> {
  const entries = await readdir(template, { withFileTypes: true, recursive: true });
  // In a clone the templates have generated code for hawser's own tests.
  const written = entries.filter((entry) => entry.isFile() && basename(entry.parentPath) !== "generated");
  const paths = written.map((entry) => join(entry.parentPath, entry.name));
  return Promise.all(
    paths.map(async (path) => ({
      path: relative(template, path)
        .split(sep)
        .join("/")
        .replace(/\.template$/, ""),
      content: await readFile(path, "utf8"),
    })),
  );
}

/** Packages without a version in the template get the ones that this hawser is built and tested with. */
function packageText(template: Manifest, own: Manifest, { kind, languages, directoryName, hawser }: Project): string {
  const versionOf = (dependency: string): string => {
    if (dependency === "hawser") return hawser;
    const version =
      own.dependencies?.[dependency] ?? own.peerDependencies?.[dependency] ?? `^${own.devDependencies?.[dependency]}`;
    if (version === "^undefined") throw new Error(`hawser does not say which version of ${dependency} it needs`);
    return version;
  };
  const withVersions = (dependencies: Readonly<Record<string, string>> = {}): Readonly<Record<string, string>> =>
    Object.fromEntries(
      Object.keys(dependencies)
        .toSorted()
        .map((name) => [name, dependencies[name] || versionOf(name)]),
    );
  const { dependencies, devDependencies } = template;
  const filled = {
    ...template,
    name: packageNameFor(directoryName, Object.keys({ ...dependencies, ...devDependencies }), kind),
    scripts: Object.assign({}, template.scripts, ...languages.map((language) => languageScripts(language)[kind])),
    dependencies: withVersions(dependencies),
    devDependencies: withVersions(devDependencies),
  };
  return `${JSON.stringify(filled, undefined, 2)}\n`;
}
