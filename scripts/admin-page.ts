import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { build, transform } from "esbuild";
import { series } from "../runtime/operations/admin/series.ts";
import { processMetrics, serverMetrics } from "../runtime/shared/telemetry/server-metrics.ts";
import { serviceMetrics } from "../runtime/shared/telemetry/service-metrics.ts";
import { runbookRows } from "./runbook-rows.ts";

const root = join(import.meta.dirname, "..");
const folder = join(root, "runtime/operations/admin/page");

/** The generated module that contains the page, as a path from the root of the repository. */
export const adminPageModule = "runtime/operations/admin/generated/page.ts";

/**
 * Returns the text of this module: the page with its style and script, and the hashes for its Content-Security-Policy.
 */
export async function bundleAdminPage(): Promise<string> {
  const styles = ["base.css", "charts.css", "sessions.css", "service.css"].map((file) =>
    readFileSync(join(folder, file), "utf8"),
  );
  const style = (await transform(styles.join("\n"), { loader: "css", minify: true, charset: "utf8" })).code.trim();
  const script = await scriptOf(join(folder, "main.ts"));
  const html = readFileSync(join(folder, "page.html"), "utf8")
    .replace("/* style */", () => style)
    .replace("/* script */", () => script);
  const lines = html.split("\n").map((line) => `    ${JSON.stringify(line)},`);
  return `// Generated from runtime/operations/admin/page by \`npm run codegen\`. Do not edit.

/** The page of the admin endpoint, and the hashes of its script and its style for a Content-Security-Policy. */
export const adminPage: { readonly html: string; readonly scriptHash: string; readonly styleHash: string } = {
  scriptHash: "${hashOf(script)}",
  styleHash: "${hashOf(style)}",
  html: [
${lines.join("\n")}
  ].join("\\n"),
};
`;
}

async function scriptOf(entryPoint: string): Promise<string> {
  const { outputFiles } = await build({
    entryPoints: [entryPoint],
    absWorkingDir: root,
    bundle: true,
    define: {
      RUNBOOK_ROWS: JSON.stringify(runbookRows().map(({ symptom, ...shown }) => shown)),
      SERIES_MEANINGS: JSON.stringify(seriesMeanings()),
    },
    minify: true,
    charset: "utf8",
    format: "esm",
    target: "es2022",
    write: false,
    legalComments: "none",
    logLevel: "silent",
  });
  const script = outputFiles[0]?.text.trim() ?? "";
  if (script === "" || script.includes("</script")) throw new Error("the script of the page cannot stand in a page");
  return script;
}

/** The descriptions of the metrics behind each line of the charts. */
function seriesMeanings(): Readonly<Record<string, readonly string[]>> {
  const metrics = new Map(Object.entries({ ...serverMetrics, ...serviceMetrics, ...processMetrics }));
  const meanings = Object.entries(series).map(([id, { of }]) => {
    const names = typeof of === "string" ? [of] : [of].flat().map(({ name }) => name);
    return [id, names.map((name) => metrics.get(name)?.description ?? "")];
  });
  return Object.fromEntries(meanings);
}

function hashOf(text: string): string {
  return `sha256-${createHash("sha256").update(text).digest("base64")}`;
}
