/**
 * `npm run site` builds the manual and the API reference into site/html, and fails at a dead link or anchor.
 * `--base /hawser/` is for a site below the top of its host. `--serve` then serves the site on this machine.
 */
import { execFileSync } from "node:child_process";
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";
import type { UserConfig } from "@rspress/core";
import { writeApiReference } from "./api-reference.ts";
import { checkLinks } from "./check-links.ts";
import { writePages } from "./pages.ts";
import { readSidebar } from "./sidebar.ts";

const { values } = parseArgs({ options: { base: { type: "string", default: "/" }, serve: { type: "boolean" } } });
const base = `/${values.base}/`.replace(/\/+/g, "/");
const pages = join(import.meta.dirname, "pages");
const html = join(import.meta.dirname, "html");
const configFile = join(pages, "rspress.config.mjs");

rmSync(pages, { recursive: true, force: true });
writePages(pages, base);
const api = await writeApiReference(pages);

const config: UserConfig = {
  root: pages,
  outDir: html,
  base,
  title: "hawser",
  logoText: "hawser",
  globalStyles: join(import.meta.dirname, "style.css"),
  llms: false,
  sitemap: false,
  // With their extension, addresses work on any host of static files.
  route: { cleanUrls: false, exclude: ["rspress.config.mjs"], excludeConvention: [] },
  // Rspress knows only the anchors of headings, so checkLinks looks at the result instead.
  markdown: { link: { checkAnchors: false }, shiki: { fallbackLanguage: "text" } },
  themeConfig: {
    nav: [
      { text: "Manual", link: "/contents" },
      { text: "API", link: "/api/", activeMatch: "^/api/" },
    ],
    sidebar: { "/": readSidebar(), "/api/": [api] },
  },
};
writeFileSync(configFile, `export default ${JSON.stringify(config)};\n`);
rspress("build");
checkLinks(html, base);
if (values.serve) rspress("preview", "--host", "127.0.0.1");

/** Rspress gets a process of its own, because it cannot load its own bundles under tsx. */
function rspress(...args: readonly string[]): void {
  const program = join(import.meta.dirname, "node_modules/@rspress/core/bin/rspress.js");
  execFileSync(process.execPath, [program, ...args, "--config", configFile], {
    cwd: import.meta.dirname,
    stdio: "inherit",
  });
}
