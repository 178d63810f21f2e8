/**
 * Turns the repository's Markdown into the pages of the site. Whatever a page links to gets a page too, also a source file
 * or a folder outside docs/. So the site is complete at any address, and shows the sources of its own commit.
 */
import { cpSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join, posix } from "node:path";
import type { Root } from "mdast";
import { remark } from "remark";
import remarkGfm from "remark-gfm";
import { visit } from "unist-util-visit";
import { files, namesIn, root } from "./repository.ts";

export const markdown = remark().use(remarkGfm, { tablePipeAlign: false });

/** Writes the pages of the manual, and of all that they link to. Throws if a link leads to no file of the repository. */
export function writePages(pages: string, base: string): void {
  const wanted = new Set(["README.md", ...files.filter((file) => /^docs\/.*\.md$/.test(file))].map(subjectOf));
  // A set's iterator also reaches what the loop adds.
  for (const path of wanted) {
    const tree = markdown.parse(markdownOf(path));
    const copyPicture = (url: string): string => {
      if (isExternal(url)) return url;
      const picture = resolve(path, url);
      cpSync(join(root, picture), join(pages, "public/pictures", picture));
      return `/pictures/${picture}`;
    };
    const addPage = (url: string): string => {
      if (isExternal(url) || url.startsWith("#")) return url;
      const target = subjectOf(resolve(path, url));
      wanted.add(target);
      return `${routeOf(target)}${/#.*/.exec(url)?.[0] ?? ""}`;
    };
    visit(tree, (node) => {
      if (node.type === "link" || node.type === "definition") node.url = addPage(node.url);
      if (node.type === "image") node.url = copyPicture(node.url);
      if (node.type === "html") {
        node.value = node.value
          .replace(/(?<=\b(?:src|srcset)=")[^"]+/g, (url) => copyPicture(url).replace(/^\//, base))
          .replace(/(?<=\bhref=")[^"]+/g, addPage);
      }
    });
    write(join(pages, `${routeOf(path)}.md`), path, tree);
  }
}

/** The address of the page for a file or folder of the repository, without the base path. */
export function routeOf(path: string): string {
  if (path === "README.md") return "/index";
  if (path === "docs") return "/contents";
  if (path.startsWith("docs/")) return `/${nameOf(path.slice("docs/".length))}`;
  return `/repository/${nameOf(path)}`;
}

/** The file or folder to which a link in `from` leads. */
export function resolve(from: string, url: string): string {
  const folder = files.includes(from) ? posix.dirname(from) : from;
  const path = posix.join(folder, decodeURI(url.replace(/#.*/, ""))).replace(/\/$/, "");
  if (files.includes(path) || namesIn(path).length > 0) return path;
  throw new Error(`${from} links to ${url}, but the repository has no ${path}`);
}

/** A folder and its README share a page, as on GitHub. */
export function subjectOf(path: string): string {
  return path.replace(/\/README\.md$/, "");
}

/** Rspress would take a dot for the extension of a download. */
function nameOf(path: string): string {
  return path.replace(/\.md$/, "").replaceAll(".", "-");
}

export function isExternal(url: string): boolean {
  return /^[a-z]+:/.test(url);
}

function markdownOf(path: string): string {
  if (!files.includes(path)) return folderPage(path);
  const title = `# \`${path}\`\n\n`;
  if (/\.(png|svg|jpg|gif|webp)$/.test(path)) return `${title}![](${posix.basename(path)})`;
  const text = readFileSync(join(root, path), "utf8");
  if (path.endsWith(".md")) return text;
  if (text.includes("\0")) return `${title}This file is binary. A clone of the repository has it.`;
  const lang = text.length > highlightedLengthMax ? "text" : posix.extname(path).slice(1);
  const code = { type: "code", lang, value: text.trimEnd() } as const;
  return title + markdown.stringify({ type: "root", children: [code] });
}

function folderPage(folder: string): string {
  const names = namesIn(folder);
  const list = names.filter((name) => name !== "README.md").map((name) => `- [\`${name}\`](${encodeURI(name)})\n`);
  if (!names.includes("README.md")) return `# \`${folder}\`\n\n${list.join("")}`;
  const readme = markdownOf(`${folder}/README.md`);
  // The files of an example are its content. Other READMEs link to what their readers need.
  return folder.startsWith("examples/") ? `${readme}\n## Files\n\n${list.join("")}` : readme;
}

/** The search leaves out sources and generated files, because they would bury the manual. */
function write(file: string, path: string, tree: Root): void {
  const isProse = (path.endsWith(".md") || files.includes(`${path}/README.md`)) && !path.startsWith("generated/");
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, `---\nsearch: ${isProse}\n---\n\n${markdown.stringify(tree)}`, { flag: "wx" });
}

/** Highlighting of long files would slow down the build and their pages. */
const highlightedLengthMax = 20_000;
