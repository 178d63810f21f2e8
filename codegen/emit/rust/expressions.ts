import { outermost } from "./rust-text.ts";

/** Joins two expressions, with parentheses only where Rust or its reader needs them. */
export function binary(left: string, operator: string, right: string): string {
  const own = precedenceOf(`_ ${operator} _`);
  const side = (text: string, isRight: boolean) => {
    const other = precedenceOf(text);
    const isUnclear = own > comparison && own < sum && other !== own && other < casting;
    // After a type, `<` would be parsed as the start of type arguments.
    const isAmbiguous = !isRight && operator.startsWith("<") && / as \w+$/.test(text);
    const isLooser = other < own || (other === own && (isRight || own === comparison));
    return isLooser || isUnclear || isAmbiguous ? `(${text})` : text;
  };
  return `${side(left, false)} ${operator} ${side(right, true)}`;
}

/** `start + 8` */
export function plus(text: string, more: number): string {
  if (more === 0) return text;
  return /^\d+$/.test(text) ? String(Number(text) + more) : binary(text, more > 0 ? "+" : "-", String(Math.abs(more)));
}

export function cast(text: string, type: string): string {
  return `${precedenceOf(text) < casting ? `(${text})` : text} as ${type}`;
}

export function not(text: string): string {
  if (precedenceOf(text) <= casting) return `!(${text})`;
  return text.startsWith("!") ? text.slice(1) : `!${text}`;
}

/** An expression that a field or a method can follow. Field accesses and method calls dereference automatically. */
export function receiver(text: string): string {
  return precedenceOf(text) <= casting ? `(${text})` : text.replace(/^[*&]+/, "");
}

/** A reference to a place. */
export function reference(text: string): string {
  return /^\*[\w#]+$/.test(text) ? text.slice(1) : `&${text}`;
}

function precedenceOf(text: string): number {
  const operators = outermost(text).match(/(?<= )\S+(?= )/g) ?? [];
  const found = levels.findIndex((level) => operators.some((operator) => level.includes(operator)));
  return found === -1 ? levels.length : found;
}

const levels = ["||", "&&", "== != < > >=", "|", "&", "<< >>", "+ -", "* / %", "as"].map((level) => level.split(" "));
const [comparison, sum, casting] = [2, 6, 8];
