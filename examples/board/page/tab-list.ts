import type { Tab } from "../generated/messages.ts";
import { copyOf, part, setText } from "./elements.ts";

/** Shows the tabs, each with its colour and the number of its changes. */
export function showTabs(list: HTMLElement, tabs: ReadonlyMap<string, Tab>, ownId: string): void {
  while (list.children.length > tabs.size) list.lastElementChild?.remove();
  while (list.children.length < tabs.size) list.append(copyOf("tab"));
  const own = tabs.get(ownId);
  const others = [...tabs.values()].filter((tab) => tab !== own);
  for (const [index, { sessionId, number, changes }] of [...(own ? [own] : []), ...others].entries()) {
    const item = list.children[index];
    if (!(item instanceof HTMLElement)) continue;
    item.style.setProperty("--hue", String(hueOf(number)));
    setText(part(item, ".name"), sessionId === ownId ? "This tab" : `Tab ${number}`);
    setText(part(item, "b"), changes.toLocaleString("en"));
  }
}

/** The colour of a tab. Steps of the golden angle keep the colours of any few neighbours apart. */
export function hueOf(tabNumber: number): number {
  return (tabNumber * 137.5 + 110) % 360;
}
