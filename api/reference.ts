/**
 * `npm run api` writes the API reference to api/html, with one module for each entry point of the package. It fails if a
 * public signature uses a type that no entry point exports, or if a comment links to something unknown.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { Application, Converter } from "typedoc";

const root = join(import.meta.dirname, "..");
const names = entryPointNames();
const application = await Application.bootstrap({
  name: "hawser",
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
});

application.converter.on(Converter.EVENT_CREATE_DECLARATION, (context, reflection) => {
  if (reflection.parent !== context.project) return;
  const file = context.getSymbolFromReflection(reflection)?.valueDeclaration?.getSourceFile().fileName;
  reflection.name = names.get(file ?? "") ?? reflection.name;
});

const project = await application.convert();
if (project === undefined) process.exit(1);
application.validate(project);
await application.generateDocs(project, join(import.meta.dirname, "html"));
if (application.logger.hasErrors() || application.logger.hasWarnings()) process.exitCode = 1;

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
