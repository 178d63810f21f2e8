import { VERSION_PROPERTY } from "../../../runtime/protocol/replicated/system-port.ts";
import { folded, named } from "../import-json.ts";
import { LineError, type Report } from "../text-lines.ts";
import { shown } from "../value-error.ts";
import type { Column } from "./columns.ts";
import type { CsvRecord } from "./records.ts";
import { ESCAPED_COLUMN } from "./spreadsheet-text.ts";

/** What a position of a file holds. */
export type Place = Column | typeof VERSION_PROPERTY | typeof ESCAPED_COLUMN | "skipped" | "unnamed";

export interface HeaderOptions {
  readonly skipped: readonly string[];
  /** The fields of `--fill`. */
  readonly filled: readonly string[];
  readonly report: Report;
}

/** A column with a problem is reported, and then counts as skipped. */
export function placesOf(
  { line, cells }: CsvRecord,
  columns: readonly Column[],
  { skipped, filled, report }: HeaderOptions,
): readonly Place[] {
  const known: readonly Place[] = [...columns, VERSION_PROPERTY, ESCAPED_COLUMN];
  const names = cells.map((cell) => cell?.trim() ?? "");
  const unknown = whyUnknown(names, columns);
  const positions = new Map<Place, number>();
  const placeOf = (name: string, at: number): Place => {
    if (skipped.map(folded).includes(folded(name))) return "skipped";
    if (name === "") return "unnamed";
    const refuse = (problem: string): Place => {
      report(new LineError(line, `${shown(name)} ${problem}`, String(at + 1)));
      return "skipped";
    };
    const [place, other] = named(name, known, namesOf);
    if (place === undefined) return refuse(unknown);
    if (other !== undefined)
      return refuse(`can be ${namesOf(place)[0]} or ${namesOf(other)[0]}: write it as the schema does`);
    if (positions.has(place)) return refuse(`repeats column ${positions.get(place)}: remove one of them`);
    if (typeof place !== "string" && filled.includes(place.name))
      return refuse("is in the file, and --fill is only for a missing column. --skip-column leaves it out");
    positions.set(place, at + 1);
    return place;
  };
  const places = names.map(placeOf);
  // Spreadsheets add empty columns at the end, and a row need not have cells for those.
  return places.slice(0, places.findLastIndex((place) => place !== "unnamed") + 1);
}

export function fillAdvice(missing: readonly string[]): string {
  return `${missing.map((name) => `--fill ${name}=VALUE`).join(" ")} gives all rows the same value`;
}

export function namesOf(place: Place): readonly string[] {
  return typeof place === "string" ? [place] : [place.name, ...place.formerNames];
}

export function currentNames(columns: readonly Column[]): string {
  return columns.flatMap(({ name, isRemoved }) => (isRemoved ? [] : name)).join(", ");
}

function whyUnknown(names: readonly string[], columns: readonly Column[]): string {
  const problem = `is not a field: give --skip-column with this name, or rename it to one of the fields, which are ${currentNames(columns)}`;
  if (!names.includes(VERSION_PROPERTY)) return problem;
  return `${problem}. If ${VERSION_PROPERTY} is an older version, the field may have another name now`;
}
