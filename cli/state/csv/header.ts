import { VERSION_PROPERTY } from "../../../runtime/protocol/replicated/system-port.ts";
import { folded, named } from "../import-json.ts";
import { LineError } from "../text-lines.ts";
import { shown } from "../value-error.ts";
import type { Column } from "./columns.ts";
import type { CsvRecord } from "./records.ts";
import { ESCAPED_COLUMN } from "./spreadsheet-text.ts";

/** What a position of a file holds. */
export type Place = Column | typeof VERSION_PROPERTY | typeof ESCAPED_COLUMN | "skipped" | "unnamed";

/** Reads the first record of a file. Throws `LineError`. */
export function placesOf(
  { line, cells }: CsvRecord,
  columns: readonly Column[],
  skipped: readonly string[],
  filled: readonly string[],
): readonly Place[] {
  const known: readonly Place[] = [...columns, VERSION_PROPERTY, ESCAPED_COLUMN];
  const names = cells.map((cell) => cell?.trim() ?? "");
  const places: Place[] = [];
  for (const [at, name] of names.entries()) {
    const [place, other] = named(name, known, namesOf);
    const refusal = (problem: string) => new LineError(line, `${shown(name)} ${problem}`, String(at + 1));
    if (skipped.map(folded).includes(folded(name))) places.push("skipped");
    else if (name === "") places.push("unnamed");
    else if (place === undefined) throw refusal(whyUnknown(names, columns));
    else if (other !== undefined)
      throw refusal(`can be ${namesOf(place)[0]} or ${namesOf(other)[0]}: write it as the schema does`);
    else if (places.includes(place)) throw refusal(`repeats column ${places.indexOf(place) + 1}`);
    else if (typeof place !== "string" && filled.includes(place.name))
      throw refusal("is in the file, and --fill is only for a missing column. --skip-column leaves it out");
    else places.push(place);
  }
  const missing = columns
    .filter((column) => !column.mayBeLeftOut && !places.includes(column) && !filled.includes(column.name))
    .map(({ name }) => name);
  if (missing.length > 0)
    throw new LineError(line, `no column is named ${missing.join(" or ")}. ${fillAdvice(missing)}`);
  // Spreadsheets add empty columns at the end, and a row need not have cells for those.
  return places.slice(0, places.findLastIndex((place) => place !== "unnamed") + 1);
}

export function fillAdvice(missing: readonly string[]): string {
  return `${missing.map((name) => `--fill ${name}=VALUE`).join(" ")} gives all rows the same value`;
}

export function namesOf(place: Place): readonly string[] {
  return typeof place === "string" ? [place] : [place.name, ...place.formerNames];
}

function whyUnknown(names: readonly string[], columns: readonly Column[]): string {
  const current = columns.filter(({ isRemoved }) => !isRemoved).map(({ name }) => name);
  const problem = `is not a field. The first line must name the columns, which are ${current.join(", ")}`;
  if (!names.some((name) => named(name, columns, namesOf).length > 0))
    return `${problem}. Remove any title above them; PostgreSQL's COPY writes them with the option HEADER`;
  const older = `. If ${VERSION_PROPERTY} is an older version, the field may have another name now`;
  return `${problem}. --skip-column leaves out another${names.includes(VERSION_PROPERTY) ? older : ""}`;
}
