import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { isExternal } from "./pages.ts";

/** Throws if a link, anchor or picture of the built site leads nowhere. Links to other sites are not followed. */
export function checkLinks(html: string, base: string): void {
  const files = readdirSync(html, { recursive: true, encoding: "utf8" }).map((file) => file.replaceAll("\\", "/"));
  const pages = files
    .filter((file) => file.endsWith(".html"))
    .map((file) => ({ path: base + file, text: readFileSync(join(html, file), "utf8") }));
  const places = new Set([
    ...files.map((file) => base + file),
    ...pages.flatMap(({ path, text }) => valuesOf("id", text).map((id) => `${path}#${id}`)),
  ]);
  const dead = pages.flatMap(({ path, text }) =>
    [...new Set(valuesOf("href|src|srcset", text))]
      .filter((link) => !isExternal(link))
      .filter((link) => {
        const { pathname, hash } = new URL(link, `http://site${path}`);
        return !places.has(decodeURIComponent(pathname.replace(/\/$/, "/index.html") + hash));
      })
      .map((link) => `${path}: ${link}`),
  );
  if (dead.length > 0) throw new Error(`these links lead nowhere:\n${dead.join("\n")}`);
}

/** React has written the pages, so every attribute is in double quotes, and no text has one. */
function valuesOf(attributes: string, text: string): readonly string[] {
  return [...text.matchAll(new RegExp(` (?:${attributes})="([^"]+)"`, "gi"))].map(([, value = ""]) => value);
}
