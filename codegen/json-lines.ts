/**
 * JSON that people can compare line by line. An object that contains no list of objects is on one line if it is not
 * longer than `lineLengthMax`.
 */
export function jsonLines(value: unknown, lineLengthMax: number, indent: string = "", nameLength: number = 0): string {
  const line = JSON.stringify(value);
  if (!isObject(value) || (Array.isArray(value) && !value.some(isObject))) return line;
  if (!hasEntries(value) && indent.length + nameLength + line.length <= lineLengthMax) return line;
  const inner = `${indent}  `;
  const lines = Array.isArray(value)
    ? value.map((item) => inner + jsonLines(item, lineLengthMax, inner))
    : Object.entries(value).map(([key, item]) => {
        const name = `${JSON.stringify(key)}: `;
        return inner + name + jsonLines(item, lineLengthMax, inner, name.length);
      });
  const [open, close] = Array.isArray(value) ? "[]" : "{}";
  return `${open}\n${lines.join(",\n")}\n${indent}${close}`;
}

function hasEntries(value: unknown): boolean {
  if (!isObject(value)) return false;
  return Array.isArray(value) ? value.some(isObject) : Object.values(value).some(hasEntries);
}

function isObject(value: unknown): value is object {
  return typeof value === "object" && value !== null;
}
