import { parse } from "yaml";

/** The description of a .ksy for drivers in languages without reflection. */
export interface KsyShape {
  readonly id: string;
  /** The type of the frame comes first, with an empty name. */
  readonly types: readonly KsyTypeShape[];
}

export interface KsyTypeShape {
  readonly name: string;
  readonly members: readonly KsyMember[];
}

export interface KsyMember {
  readonly id: string;
  /** For `struct` this is the name of one type, for `switch` the names of all possible types. */
  readonly kind: "bool" | "bytes" | "enum" | "float" | "integer" | "string" | "struct" | "switch";
  readonly types: readonly string[];
  /** Whether a switch has a type for all other values. */
  readonly hasDefault: boolean;
  readonly isRepeated: boolean;
  /** The flag that says whether the member is present. */
  readonly flag: { readonly id: string; readonly isBool: boolean } | undefined;
}

interface Attribute {
  readonly id: string;
  readonly type?: string | { readonly cases: Readonly<Record<string, string>> };
  readonly enum?: string;
  readonly if?: string;
  readonly repeat?: string;
}

interface ParsedKsy {
  readonly meta: { readonly id: string };
  readonly seq: readonly Attribute[];
  readonly types: Readonly<Record<string, { readonly seq: readonly Attribute[] }>>;
}

export function ksyShape(text: string): KsyShape {
  const ksy: ParsedKsy = parse(text);
  const types = [{ name: "", seq: ksy.seq }, ...Object.entries(ksy.types).map(([name, { seq }]) => ({ name, seq }))];
  return {
    id: ksy.meta.id,
    types: types.map(({ name, seq }) => ({ name, members: seq.filter(isShown).map(memberOf) })),
  };
}

/** `any_message` → `AnyMessage`, as Kaitai Struct names types. */
export function upperCamel(id: string): string {
  return id
    .split("_")
    .map((part) => part.charAt(0).toUpperCase() + part.slice(1))
    .join("");
}

/** Hides the attributes that exist only in refused frames. */
function isShown({ id }: Attribute): boolean {
  return id !== "surplus" && id !== "overlong" && id !== "too_large";
}

function memberOf({ id, type, enum: enumName, if: condition, repeat }: Attribute): KsyMember {
  const [flag] = condition?.split(" == ") ?? [];
  return {
    id,
    ...kindOf(type, enumName),
    hasDefault: typeof type === "object" && "_" in type.cases,
    isRepeated: repeat !== undefined,
    flag: flag === undefined ? undefined : { id: flag, isBool: flag === condition },
  };
}

function kindOf(type: Attribute["type"], enumName: string | undefined): Pick<KsyMember, "kind" | "types"> {
  if (type === undefined) return { kind: "bytes", types: [] };
  if (typeof type !== "string") return { kind: "switch", types: Object.values(type.cases) };
  if (type === "str") return { kind: "string", types: [] };
  if (enumName !== undefined) return { kind: "enum", types: [] };
  if (type === "b1") return { kind: "bool", types: [] };
  if (/^f[48]$/.test(type)) return { kind: "float", types: [] };
  return /^(?:[us][1248]|b\d+)$/.test(type) ? { kind: "integer", types: [] } : { kind: "struct", types: [type] };
}
