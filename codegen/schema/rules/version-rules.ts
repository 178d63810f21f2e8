import { typeText } from "../../model/type-notation.ts";
import { indexesOf, isFiller, type Lifetime } from "../document.ts";
import { formIn } from "../earlier-forms.ts";
import { child } from "../schema-source.ts";
import { rowFamily, rowMessageOf } from "../table-rows.ts";
import { phrase, terms } from "../vocabulary.ts";
import { anyVersionField } from "./header-version-rules.ts";
import { integerRangeOf } from "./integer-range.ts";
import { isRest } from "./rest-rules.ts";
import { type Field, type FieldGroup, type ResolvedLifetime, type RuleContext, visitType } from "./rule-context.ts";
import { valueFields } from "./value-fields.ts";

/** V001 to V009: versions are consistent, and everything belongs to existing ones. */
export function checkVersions(context: RuleContext): void {
  checkVersionList(context);
  checkStatuses(context);
  for (const { pointer, definition, container } of lifetimesOf(context)) {
    checkLifetime(context, pointer, definition, container);
  }
  for (const group of context.groups) {
    checkFieldOrder(context, group);
    for (const field of group.fields) {
      checkDefault(context, group, field);
      checkAvailability(context, group, field);
    }
  }
}

/** The integer in which frames carry their version, by `frame.version` or by `version<T>`. */
interface Carrier {
  readonly pointer: string;
  readonly type: string;
  readonly max: number;
  readonly wider: string;
}

function carrierOf(context: RuleContext): Carrier | undefined {
  const { version: type } = context.document.frame;
  if (type !== undefined)
    return { pointer: "/frame/version", type, max: type === "u8" ? 0xff : 0xffff, wider: "version: u16" };
  const site = anyVersionField(context)?.site;
  if (site === undefined) return undefined;
  const max = Number(integerRangeOf(site.type)?.max ?? 0xffff);
  return { pointer: site.pointer, type: typeText(site.type), max, wider: "version<u16>" };
}

function checkVersionList(context: RuleContext): void {
  const { versions, document } = context;
  const carrier = carrierOf(context);
  for (const [index, version] of versions.entries()) {
    if (version === index + 1) continue;
    const before = index === 0 ? "the first version is 1" : `version ${index} is the one before`;
    // Frames carry the number of the version, so another number gives other bytes.
    const isOnWire = carrier !== undefined && document.versions[String(version)]?.wire === undefined;
    const way = isOnWire ? `, and add wire: ${version} if frames carry that number` : "";
    const message = `version ${version} leaves a gap: ${before}`;
    context.reportKey("V001", `/versions/${version}`, message, `number it ${index + 1}${way}`);
    break;
  }
  const [first, second] = versions;
  if (carrier === undefined && second !== undefined) {
    const message = "there is more than one version, and the frame does not carry it";
    // A released frame cannot get a version any more.
    const hint =
      document.versions[String(first)]?.status === "draft"
        ? `${addVersionHint(context)}, or keep one version`
        : `remove version ${second} and each since: ${second}; version ${first} can gain messages and flows, so put new fields into a new message`;
    context.reportKey("V007", `/versions/${second}`, message, hint);
  }
  checkWireNumbers(context, carrier);
}

function addVersionHint({ document: { frame } }: RuleContext): string {
  return frame.head === undefined ? "add version: u8 to the frame" : "add version: version<u8> to the header";
}

/** V007, for the numbers that frames carry. */
function checkWireNumbers(context: RuleContext, carrier: Carrier | undefined): void {
  const { versions } = context.document;
  const owners = new Map<number, number>();
  for (const version of context.versions) {
    const wire = versions[String(version)]?.wire;
    const number = wire ?? version;
    const pointer = `/versions/${version}/wire`;
    const owner = owners.get(number);
    if (carrier === undefined) {
      if (wire === undefined) continue;
      context.reportKey("V007", pointer, "no frame carries the version", `${addVersionHint(context)}, or remove wire`);
    } else if (number > carrier.max) {
      const message = `version ${number} does not fit ${carrier.type}`;
      if (carrier.max < 0xffff) context.reportValue("V007", carrier.pointer, message, `write ${carrier.wider}`);
      else context.reportValue("V007", pointer, message, "the greatest is 65535");
    } else if (owner !== undefined) {
      const at = wire === undefined ? `/versions/${owner}/wire` : pointer;
      context.reportValue(
        "V007",
        at,
        `versions ${owner} and ${version} are both ${number} on the wire`,
        "give them different numbers",
      );
    }
    owners.set(number, version);
  }
}

const statusOrder = ["retired", "frozen", "draft"] as const;

function checkStatuses(context: RuleContext): void {
  const { versions } = context;
  const statusOf = (version: number) => context.document.versions[String(version)]?.status ?? "draft";
  for (const [index, version] of versions.entries()) {
    const previous = versions[index - 1];
    if (previous === undefined) continue;
    if (statusOrder.indexOf(statusOf(version)) < statusOrder.indexOf(statusOf(previous))) {
      const message = `version ${version} is ${statusOf(version)} while version ${previous}, which is older, is ${statusOf(previous)}`;
      context.reportValue("V009", `/versions/${version}/status`, message, "older versions are retired or frozen first");
    }
  }
  const newest = versions.at(-1);
  if (newest !== undefined && versions.every((version) => statusOf(version) === "retired")) {
    const message = "every version is retired, so there is none left to use";
    context.reportValue("V009", `/versions/${newest}/status`, message, "keep the newest version frozen or draft");
  }
}

interface LifetimeSite {
  readonly pointer: string;
  readonly definition: Lifetime;
  readonly container: ResolvedLifetime;
}

/** Everything that can have `since`, `removed` or `deprecated`. */
function* lifetimesOf(context: RuleContext): Generator<LifetimeSite> {
  const always = { since: 1, removed: Number.POSITIVE_INFINITY };
  const { types, messages, tables = {}, timers = {} } = context.document;
  for (const [name, type] of Object.entries(types)) {
    const pointer = child("/types", name);
    yield { pointer, definition: type, container: always };
    const container = { since: type.since ?? 1, removed: always.removed };
    const [key, entries] =
      "enum" in type ? ["values", type.values] : "union" in type ? ["cases", type.cases] : ["", {}];
    for (const [entry, definition] of Object.entries(entries)) {
      yield { pointer: child(`${pointer}/${key}`, entry), definition, container };
    }
  }
  for (const [family, members] of Object.entries(messages)) {
    for (const [name, definition] of Object.entries(members)) {
      yield { pointer: child(child("/messages", family), name), definition, container: always };
    }
  }
  for (const [name, table] of Object.entries(tables)) {
    const { since = always.since, removed = always.removed } = messages[rowFamily]?.[rowMessageOf(name)] ?? {};
    for (const [index, definition] of indexesOf(table)) {
      const pointer = child(`${child("/tables", name)}/indexes`, index);
      if (definition.unique === true) yield { pointer, definition, container: { since, removed } };
    }
  }
  for (const [name, definition] of Object.entries(timers)) {
    if (typeof definition !== "string") yield { pointer: child("/timers", name), definition, container: always };
  }
  for (const group of context.groups) {
    for (const field of group.fields) {
      yield { pointer: field.pointer, definition: field.definition, container: group.lifetime };
    }
  }
}

function checkLifetime(context: RuleContext, pointer: string, definition: Lifetime, container: ResolvedLifetime): void {
  const newest = context.versions.at(-1) ?? 1;
  let isDeclared = true;
  for (const key of ["since", "removed", "deprecated"] as const) {
    const version = definition[key];
    if (version === undefined || version <= newest) continue;
    isDeclared = false;
    const message = `version ${version} is not declared`;
    const hint = newest === 1 ? "there is only version 1 so far" : `versions are 1 to ${newest}`;
    const isLast = carrierOf(context) === undefined && context.document.versions[newest]?.status === "frozen";
    const cure = isLast ? `frames carry no version, so remove ${key}` : "declare it under versions";
    context.reportValue("V002", `${pointer}/${key}`, message, `${hint}; ${cure}`);
  }
  if (!isDeclared) return;
  const { since = container.since, removed = container.removed, deprecated } = definition;
  if (since < container.since) {
    const message = `cannot be older than its container, which exists since version ${container.since}`;
    context.reportValue("V003", `${pointer}/since`, message, "leave since out");
  } else if (since >= container.removed) {
    const message = `its container is removed in version ${container.removed}`;
    context.reportValue("V003", `${pointer}/since`, message, "no version would have it");
  } else if (removed > container.removed) {
    const message = `cannot outlive its container, which is removed in version ${container.removed}`;
    context.reportValue("V003", `${pointer}/removed`, message, "leave removed out");
  } else if (removed <= since) {
    const message = `removed in version ${removed}, but exists only since version ${since}`;
    context.reportValue("V003", `${pointer}/removed`, message, "no version would have it");
  } else if (deprecated !== undefined && (deprecated < since || deprecated >= removed)) {
    const end = removed === Number.POSITIVE_INFINITY ? "" : ` up to ${removed - 1}`;
    const message = `deprecated in version ${deprecated}, but exists since version ${since}${end}`;
    context.reportValue("V003", `${pointer}/deprecated`, message, "deprecate it in a version that has it");
  }
}

/** Reports an older field that follows a newer one. It reports only the first, because moving the newer field fixes all of them. */
function checkFieldOrder(context: RuleContext, group: FieldGroup): void {
  let [newest, reported]: (Field | undefined)[] = [];
  for (const field of group.fields) {
    if (takesReservedBits(group, field)) continue;
    if (newest === undefined || field.lifetime.since >= newest.lifetime.since) newest = field;
    else if (reported !== newest) {
      reported = newest;
      const { since } = newest.lifetime;
      const message = `"${field.name}" (since ${field.lifetime.since}) comes after "${newest.name}" (since ${since})`;
      const hint = isRest(context, field.site.type)
        ? `nothing can be added to a message that ends in ${field.definition.type}: write a new one`
        : field.site.type.kind === "align"
          ? `write removed: ${since} on "${field.name}" and move it before "${newest.name}", then add a new fill with since: ${since}`
          : `new fields go last; to use reserved bits, keep their constant beside "${newest.name}" with removed: ${since}`;
      context.reportKey("V004", field.pointer, message, hint);
    }
  }
}

/**
 * Whether a field helps to replace a constant: it is new in the version that removes the constant, and belongs to the new
 * fields directly before or after it.
 */
function takesReservedBits({ fields }: FieldGroup, field: Field): boolean {
  const { since } = field.lifetime;
  const index = fields.indexOf(field);
  const isOlder = ({ lifetime }: Field) => lifetime.since < since;
  return [fields.slice(0, index).findLast(isOlder), fields.slice(index).find(isOlder)].some(
    (other) => other?.definition.value !== undefined && other.lifetime.removed === since,
  );
}

/** V005 and V006. Retired versions count too, because their bytes may still be stored somewhere. */
function checkDefault(context: RuleContext, group: FieldGroup, field: Field): void {
  const { definition, site, lifetime, name, pointer } = field;
  const isNew = lifetime.since > group.lifetime.since;
  const isLacking = isNew || lifetime.removed < group.lifetime.removed;
  const missing = isNew
    ? phrase`is new in ${terms.version} ${lifetime.since}`
    : phrase`is removed in ${terms.version} ${lifetime.removed}`;
  const mayBeAbsent = site.optional || definition.elsewhere !== undefined;
  if (isLacking && !mayBeAbsent && definition.default === undefined && !isFiller(definition)) {
    const absent = definition.when === undefined ? `type: ${definition.type}?` : "default: null for absent";
    const [problem, hint] = valueFields(context).has(field)
      ? [
          "needs a default, or an optional type",
          `choose what decoders return for a version without it: default: ..., or ${absent}. Add ignorable: true if encoders may leave its value out there`,
        ]
      : [
          phrase`is computed from other fields, so it cannot have a ${terms.default}`,
          phrase`put it into a ${terms.struct} with them, which a ${terms.version} adds or removes as a whole`,
        ];
    context.reportKey("V005", pointer, phrase`"${name}" ${missing} and ${problem}`, hint);
  }
  // A field that was required keeps the default that it had then.
  const wasRequired = !formIn(definition, lifetime.since).type.trimEnd().endsWith("?");
  if (isLacking && site.optional && definition.default !== undefined && !wasRequired && !context.isEarlier) {
    const message = `"${name}" is optional, so a version without it reports it as absent`;
    context.reportKey("V006", `${pointer}/default`, message, "remove the default, or the question mark of the type");
  }
  for (const key of ["default", "ignorable"] as const) {
    if (isLacking || definition[key] === undefined) continue;
    const message = `${key} has no effect: every version of its ${group.kind} has "${name}"`;
    context.reportKey("V006", `${pointer}/${key}`, message, `remove it; ${key} is for fields with since or removed`);
  }
}

function checkAvailability(context: RuleContext, group: FieldGroup, field: Field): void {
  visitType(field.site.type, (part) => {
    if (part.kind !== "named") return;
    const since = context.typeNamed(part.name)?.since ?? 1;
    if (since <= field.lifetime.since) return;
    const message = phrase`"${field.name}" exists in ${terms.version} ${field.lifetime.since}, but its type ${part.name} only since ${terms.version} ${since}`;
    const hint =
      group.lifetime.since < since
        ? `write since: ${since} on the field, or an older one on the type`
        : "write an older since on the type";
    context.reportType("V008", field.site, part, message, hint);
  });
}
