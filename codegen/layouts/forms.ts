import { checksumIdentity } from "../model/checksums.ts";
import type { Values } from "../model/conditions.ts";
import type {
  BytesStep,
  ChoiceStep,
  Decider,
  Extent,
  NumberStep,
  Presence,
  Role,
  Scale,
  Step,
} from "../model/model.ts";

/** A step with a form of its own. The others only group steps, or have no bytes. */
export type FormedStep = Exclude<Step, { readonly kind: "sequence" | "named" | "lacking" | "held" }>;

/** Refers to an earlier value without using its name, which may change. */
export type Refer = (earlier: Pick<Decider, "part" | "path">) => string;

/**
 * Describes how the bytes of a step are read, without its inner steps, names and constraints.
 *
 * Stores keep these texts and compare them with those of later releases. So the text of a construct never changes, and
 * a new construct adds to a text only where a schema uses it. For this reason none of these texts comes from code that
 * formats messages for people.
 */
export function formOf(step: FormedStep, refer: Refer): string {
  switch (step.kind) {
    case "number":
      return numberForm(step);
    case "float":
      return `f${step.bits}${ORDERS[step.order]}`;
    case "bytes":
      return bytesForm(step, refer);
    case "list":
      return `${step.key === undefined ? "list" : "map"}${extentForm(step.extent, refer)}`;
    case "optional":
      return presenceForm(step.by, refer);
    case "choice":
      return choiceForm(step, refer);
    case "scope":
      return `sized${extentForm(step.extent, refer)}${step.trimmed === undefined ? "" : " trimmed"}`;
    case "padding":
      return `align<${step.to}>`;
    case "function":
      return `function<${step.name}>`;
  }
}

/** The suffix for the form of a field that the encoder computes. */
export function roleForm(role: Role | undefined, refer: Refer): string {
  if (role === undefined) return "";
  switch (role.kind) {
    case "used":
      return "";
    case "magic":
    case "version":
    case "constant":
      return ` = ${typeof role.value === "bigint" ? role.value : JSON.stringify(role.value)}`;
    case "length":
      return ` = length${scaleForm(role.scale)}`;
    case "check": {
      const from = role.from === undefined ? "" : ` from ${refer({ part: role.from })}`;
      return ` = check<${checksumIdentity(role.function)}>${from}${role.isAround ? " around" : ""}`;
    }
  }
}

/** The tags of a case, or the numbers for which a value is there: `1,4..9`. */
export function valuesForm({ is = [], ranges = [] }: Values): string {
  return [...is.map((one) => JSON.stringify(one)), ...ranges.map(({ min, max }) => `${min}..${max}`)].toSorted().join();
}

function numberForm(step: NumberStep): string {
  const { bits, coding, isSigned, order, value, longer, null: none, scaling, trueByte, ...others } = step;
  others satisfies Only<
    typeof others,
    "names" | "lacking" | "keepsUnknown" | "isShortest" | "bytesMax" | "heldAs" | "isPlainBit"
  >;
  const letter = value === "boolean" ? "bool" : { fixed: isSigned ? "i" : "u", base128: "v", zigzag: "z" }[coding];
  return [
    value === "name" ? "tag " : "",
    letter,
    bits === 64 && value === "number" ? 53 : bits,
    coding === "fixed" && bits !== 8 ? ORDERS[order] : "",
    longer === undefined ? "" : ` longer(${longer.map((one) => (one === null ? "none" : numberForm(one))).join()})`,
    trueByte === undefined ? "" : ` true ${trueByte}`,
    none === undefined ? "" : ` null ${none}`,
    scaling === undefined ? "" : ` (raw*${scaling.times}+${scaling.plus})/${scaling.over}`,
  ].join("");
}

function bytesForm({ form, extent, encoding, fill, keepsZeros, ...others }: BytesStep, refer: Refer): string {
  others satisfies Only<typeof others, never>;
  if (form !== "utf8" && form !== "bytes") return form;
  return [
    form === "utf8" ? "string" : "bytes",
    extentForm(extent, refer),
    encoding === undefined ? "" : ` ${encoding}`,
    fill === undefined ? "" : ` fill ${fill}`,
    keepsZeros ? " with zeros" : "",
  ].join("");
}

/** An enum has the form of a union whose cases are empty, because it may become one. */
function choiceForm({ by, size, cases, otherwise, ...others }: ChoiceStep, refer: Refer): string {
  others satisfies Only<typeof others, "lacking" | "keepsUnknown" | "keepsInvalid">;
  if (by.kind === "prefix") return `tag ${formOf(by.tag, refer)}${size ? ` sized${extentForm(size, refer)}` : ""}`;
  // A new case would take stored values away from `otherwise`, so the form lists the cases.
  return `by ${refer(by)}${otherwise === undefined ? "" : ` in ${cases.map(valuesForm).toSorted().join()} or other`}`;
}

function presenceForm(by: Presence, refer: Refer): string {
  switch (by.kind) {
    case "prefix":
      return `optional<${numberForm(by.number)}>`;
    case "rest":
      return "when rest";
    case "part": {
      const values = valuesForm(by);
      return `when ${refer(by)}${values === "" ? "!=0" : `${by.isNot ? "!=" : "="}${values}`}`;
    }
  }
}

function extentForm(extent: Extent, refer: Refer): string {
  switch (extent.kind) {
    case "fixed":
      return `[${extent.count}]`;
    case "prefix":
      return `<${numberForm(extent.number)}${scaleForm(extent.scale)}${extent.null === undefined ? "" : ` null ${extent.null}`}>`;
    case "part":
      return `<${refer(extent)}${scaleForm(extent.scale)}>`;
    case "stop":
      return `<stop ${extent.byte}>`;
    case "end":
      return extent.before === 0 ? "<rest>" : `<rest-${extent.before}>`;
  }
}

function scaleForm({ times, more }: Scale): string {
  return `${times === 1 ? "" : `*${times}`}${more === 0 ? "" : `${more > 0 ? "-" : "+"}${Math.abs(more)}`}`;
}

/** Fails to compile once a step has a new property. If the property decides how bytes are read, add it to the form; else list it. */
type Only<Rest, Ignored> = Record<Exclude<keyof Rest, Ignored | "kind" | "notation" | "checks">, never>;

const ORDERS = { big: "be", little: "le" } as const;
