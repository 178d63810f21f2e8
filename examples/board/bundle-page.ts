import { readFileSync } from "node:fs";
import { join } from "node:path";
import { build } from "esbuild";

/** A file that a browser loads. */
export interface File {
  readonly content: string;
  readonly headers: Readonly<Record<string, string>>;
}

const folder = join(import.meta.dirname, "page");

/** The files of the page, by path. The page connects to the server at `address`. */
export async function bundlePage(address: string): Promise<ReadonlyMap<string, File>> {
  const { outputFiles } = await build({
    entryPoints: [join(folder, "main.ts")],
    bundle: true,
    write: false,
    format: "esm",
    target: "es2022",
    conditions: process.execArgv.includes("--conditions=hawser-source") ? ["hawser-source"] : [],
  });
  const html = readFileSync(join(folder, "page.html"), "utf8").replace("ADDRESS", () => address);
  const { origin } = new URL(address);
  return new Map([
    [
      "/",
      file("text/html", html, { "content-security-policy": `default-src 'self' data:; connect-src 'self' ${origin}` }),
    ],
    ["/page.css", file("text/css", readFileSync(join(folder, "page.css"), "utf8"))],
    ["/page.js", file("text/javascript", outputFiles[0]?.text ?? "")],
  ]);
}

function file(type: string, content: string, headers: Readonly<Record<string, string>> = {}): File {
  return { content, headers: { "content-type": `${type}; charset=utf-8`, ...headers } };
}
