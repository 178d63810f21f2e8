import { basename, join, relative, resolve, sep } from "node:path";
import type { GeneratedFile } from "../../codegen/emit/generated-file.ts";
import { generatedHeader } from "../../codegen/emit/generated-header.ts";
import { isHandWritten } from "../../codegen/output.ts";
import { readTextFile } from "../schema/schema-file.ts";

/**
 * A copy of a schema's custom functions, if they are TypeScript in an installed package. The compiler writes no
 * JavaScript for files in `node_modules`, so generated code that imported them there would compile and then not start.
 */
export async function copyOfInstalledFunctions(
  schema: string,
  module: string | undefined,
  out: string,
): Promise<GeneratedFile | undefined> {
  if (module === undefined || !module.endsWith(".ts")) return undefined;
  const [path, name] = [resolve(schema, "..", module), basename(module)];
  if (!relative(out, path).split(sep).includes("node_modules")) return undefined;
  const text = await readTextFile(path);
  // No copy is made of a module with relative imports, because the copy would not find those files.
  if (/\b(?:from|import) *\(?["']\./.test(text)) return undefined;
  const copy = {
    name: name.endsWith("functions.ts") ? name : "functions.ts",
    text: `// ${generatedHeader(basename(schema))}\n\n${text}`,
  };
  return (await isHandWritten(join(out, copy.name))) ? undefined : copy;
}
