import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { SidebarGroup } from "@rspress/core";
import type { Nodes } from "mdast";
import { visit } from "unist-util-visit";
import { markdown, resolve, routeOf, subjectOf } from "./pages.ts";
import { root } from "./repository.ts";

/** The sidebar is docs/README.md: a group for each section, with the first link of each list item. */
export function readSidebar(): SidebarGroup[] {
  const groups: SidebarGroup[] = [];
  visit(markdown.parse(readFileSync(join(root, contents), "utf8")), (node) => {
    if (node.type === "heading" && node.depth === 2) groups.push({ text: textOf(node), items: [] });
    if (node.type !== "listItem") return;
    visit(node, "link", (link) => {
      groups.at(-1)?.items.push({ text: textOf(link), link: routeOf(subjectOf(resolve(contents, link.url))) });
      return false;
    });
  });
  return groups.filter(({ items }) => items.length > 0);
}

function textOf(node: Nodes): string {
  if ("children" in node) return node.children.map(textOf).join("");
  return "value" in node ? node.value : "";
}

const contents = "docs/README.md";
