/** The properties of a new element: attributes, and listeners with names such as `onclick`. */
export type Properties = Readonly<Record<string, string | number | boolean | ((event: Event) => void) | undefined>>;

/** Creates an HTML element. Strings always become text, whatever they contain. */
export function element<Name extends keyof HTMLElementTagNameMap>(
  name: Name,
  properties: Properties = {},
  ...children: readonly (Node | string)[]
): HTMLElementTagNameMap[Name] {
  const made = document.createElement(name);
  fill(made, properties, children);
  return made;
}

/** Creates an SVG element. */
export function svgElement<Name extends keyof SVGElementTagNameMap>(
  name: Name,
  properties: Properties = {},
  ...children: readonly (Node | string)[]
): SVGElementTagNameMap[Name] {
  const made = document.createElementNS("http://www.w3.org/2000/svg", name);
  fill(made, properties, children);
  return made;
}

/** Finds an element that exists in the page from the beginning. */
export function found<Made extends Element>(id: string, type: new () => Made): Made {
  const there = document.getElementById(id);
  if (there instanceof type) return there;
  throw new Error(`the page has no ${type.name} with the id ${id}`);
}

/** Sets a text only if it differs, so that the user's selection is kept. */
export function setText(node: Node, text: string): void {
  if (node.textContent !== text) node.textContent = text;
}

/** Replaces the children of an element only if their data differs, so that the user's selection is kept. */
export function showChanged(place: HTMLElement, data: unknown, children: () => readonly HTMLElement[]): void {
  const shown = JSON.stringify(data);
  if (shownIn.get(place) !== shown) place.replaceChildren(...children());
  shownIn.set(place, shown);
}

const shownIn = new WeakMap<HTMLElement, string>();

function fill(made: Element, properties: Properties, children: readonly (Node | string)[]): void {
  for (const [name, value] of Object.entries(properties)) {
    if (typeof value === "function") made.addEventListener(name.slice(2), value);
    else if (value === true) made.setAttribute(name, "");
    else if (value !== false && value !== undefined) made.setAttribute(name, String(value));
  }
  made.append(...children);
}
