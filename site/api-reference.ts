import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { SidebarGroup } from "@rspress/core";
import { Application, Converter, type TypeDocOptions } from "typedoc";
import type { PluginOptions } from "typedoc-plugin-markdown";
import { root } from "./repository.ts";

/**
 * Writes the API reference as Markdown, with one page for each entry point of the package, and returns its part of the
 * sidebar. Throws if a public signature uses a type that no entry point exports, or if a comment links to something unknown.
 */
export async function writeApiReference(pages: string): Promise<SidebarGroup> {
  const names = entryPointNames();
  const options: TypeDocOptions & PluginOptions = {
    name: "API reference",
    plugin: [import.meta.resolve("typedoc-plugin-markdown")],
    entryPoints: [...names.keys()],
    tsconfig: join(root, "tsconfig.build.json"),
    compilerOptions: { customConditions: ["hawser-source"] },
    // The project's own compiler checks the sources.
    skipErrorChecking: true,
    readme: "none",
    disableSources: true,
    excludeExternals: true,
    excludeInternal: true,
    validation: { notExported: true, invalidLink: true },
    // These only compute other types, and vanish in those that a program gets.
    intentionallyNotExported: ["IfCaller", "TimerSection", "UniqueIndexesOf", "WithRemovedTables", "versions"],
    outputs: [{ name: "markdown", path: join(pages, "api") }],
    router: "module",
    entryFileName: "index",
    flattenOutputFiles: true,
    useCustomAnchors: true,
    hidePageHeader: true,
    hideBreadcrumbs: true,
    groupOrder: ["Functions", "Classes", "Variables", "*"],
    parametersFormat: "table",
  };
  const application = await Application.bootstrapWithPlugins(options, []);
  application.converter.on(Converter.EVENT_CREATE_DECLARATION, (context, reflection) => {
    if (reflection.parent !== context.project) return;
    const file = context.getSymbolFromReflection(reflection)?.valueDeclaration?.getSourceFile().fileName;
    reflection.name = names.get(file ?? "") ?? reflection.name;
  });

  const project = await application.convert();
  if (project !== undefined) {
    application.validate(project);
    await application.generateOutputs(project);
  }
  if (application.logger.hasErrors() || application.logger.hasWarnings()) {
    throw new Error("TypeDoc has reported the problems above");
  }
  const items = [...names.values()].sort().map((name) => ({ text: name, link: `/api/${name.replaceAll("/", ".")}` }));
  return { text: "API reference", link: "/api/", items };
}

/** The name by which programs import each source file, such as `hawser/client`. Paths have `/`, as the compiler's do. */
function entryPointNames(): ReadonlyMap<string, string> {
  const { exports }: { readonly exports: Readonly<Record<string, string | { readonly "hawser-source": string }>> } =
    JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
  return new Map(
    Object.entries(exports).flatMap(([path, target]): [string, string][] =>
      typeof target === "string"
        ? []
        : [[join(root, target["hawser-source"]).replaceAll("\\", "/"), `hawser${path.slice(1)}`]],
    ),
  );
}
