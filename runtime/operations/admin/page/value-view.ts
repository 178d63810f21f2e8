import { element } from "./element.ts";

/** Shows a value of a row, a job or an error as text. A long value is cut off, and the user can expand it. */
export function valueView(value: unknown): Node | string {
  if (value === undefined || value === null) return element("span", { class: "hint" }, "–");
  const text = typeof value === "string" ? value : JSON.stringify(value);
  if (text.length <= SHORT_LENGTH_MAX) return text;
  const summary = element("summary", {}, `${text.slice(0, SHORT_LENGTH_MAX)}…`);
  return element("details", { class: "long" }, summary, text);
}

const SHORT_LENGTH_MAX = 160;
