/**
 * Reads and writes the messages of any release of a service from one description, which has each field once. A generated client
 * has code only for its own release. It uses this codec while its server runs an older one, as before an upgrade.
 */
import type { EncodedFrame } from "./encoded-frame.ts";
import * as small from "./small.ts";
import { isEqual } from "./values.ts";
import { invalidValue, notInVersion } from "./wire-error.ts";

/** The frames of all releases. `hawser generate` writes it. */
export interface FrameDescription {
  readonly magic: string;
  readonly version: "u8" | "u16";
  readonly versions: readonly number[];
  /** The families and the named types. */
  readonly types: Readonly<Record<string, Described>>;
}

/** The layout of a value. A string is the name of a scalar or of one of the `types`. */
export type Described =
  | string
  /** Before the version it has the older layout. By default that is a field without bytes, whose values are dropped. */
  | readonly [kind: "since", version: number, layout: Described, older?: Described]
  /** A field of other versions, with its default. `absent` refuses to drop another value. */
  | readonly [kind: "absent" | "ignored", makeDefault?: () => unknown]
  | readonly [kind: "optional", content: Described]
  | readonly [kind: "text" | "bytes", size: Described | number]
  | readonly [kind: "list", size: Described | number, item: Described]
  | readonly [kind: "map", size: Described | number, key: Described, item: Described]
  | readonly [kind: "struct", fields: DescribedFields]
  | readonly [
      kind: "enum" | "openEnum" | "union" | "family",
      tag: Described,
      members: Readonly<Record<string, DescribedMember>>,
    ]
  | readonly [kind: "limited", content: Described, limits: DescribedLimits]
  | readonly [kind: "nested", content: Described, depthMax: number];

export type DescribedFields = Readonly<Record<string, Described>>;

/** A message, a case or the value of an enum. */
export type DescribedMember = readonly [tag: number, fields?: DescribedFields, since?: number, removed?: number];

/** The constraints of the schema language. A range includes both ends, and a missing end is infinite. */
export type DescribedLimits = {
  readonly [Key in "range" | "length" | "characters" | "count"]?: readonly [min: number | bigint, max: number | bigint];
} & { readonly finite?: true; readonly not?: readonly string[]; readonly pattern?: RegExp };

/** The functions of a family. They throw `WireError` for the same frames and messages as the generated ones. */
export interface DescribedCodec<Version, Message> {
  encode(message: Message, version: Version): EncodedFrame;
  decode(frame: Uint8Array): { readonly version: Version; readonly message: Message };
}

export function describedCodec<Version extends number, Message extends { readonly type: string }>(
  description: FrameDescription,
  family: string,
): DescribedCodec<Version, Message> {
  const formIn = (version: number) =>
    lazy(() => new VersionForms(description, version).of(family) as small.Form<Message>);
  const frames = {
    magic: description.magic,
    version: description.version === "u8" ? small.u8 : small.u16,
    versions: Object.fromEntries(description.versions.map((version) => [version, formIn(version)])),
  };
  return {
    encode: (message, version) => small.encode(frames, message, version) as EncodedFrame,
    decode: (frame) => small.decode(frames, frame, true),
  };
}

type Form = small.Form<unknown>;

/** Makes the forms of one version. */
class VersionForms {
  readonly #types: FrameDescription["types"];
  readonly #version: number;
  readonly #named = new Map<string, Form>();

  constructor({ types }: FrameDescription, version: number) {
    this.#types = types;
    this.#version = version;
  }

  of(layout: Described, typeName = ""): Form {
    if (typeof layout === "string") return scalars[layout] ?? this.#type(layout);
    switch (layout[0]) {
      case "since":
        return this.of(this.#version >= layout[1] ? layout[2] : (layout[3] ?? ["ignored"]), typeName);
      case "absent":
        return { ...absent(layout[1] ?? noValue), isOmitted: !layout[1] };
      case "ignored":
        return { ...small.ignored(layout[1] ?? noValue), isOmitted: !layout[1] };
      case "optional":
        return small.optional(this.of(layout[1]));
      case "text":
        return small.text(this.#number(layout[1]));
      case "bytes":
        return small.bytes(this.#number(layout[1]));
      case "list":
        return small.list(this.#number(layout[1]), this.of(layout[2]));
      case "map":
        return small.record(this.#number(layout[1]), this.of(layout[2]) as small.Form<string>, this.of(layout[3]));
      case "struct":
        return small.struct(this.#fields(layout[1]));
      case "enum":
      case "openEnum": {
        const [tag, numbers] = [this.#number(layout[1]), this.#members(layout[2], ([number]) => number)];
        return layout[0] === "enum" ? small.names(tag, typeName, numbers) : small.names(tag, typeName, numbers, true);
      }
      case "union":
      case "family": {
        const cases = this.#members(layout[2], ([tag, fields = {}]) => [tag, this.#fields(fields)] as const);
        return (layout[0] === "union" ? small.union : small.messages)(typeName, cases, this.#number(layout[1]));
      }
      case "limited":
        return limited(this.of(layout[1], typeName), layout[2]);
      case "nested":
        return nested(this.of(layout[1], typeName), layout[2]);
    }
  }

  /** The form is made at its first use, because a type can contain itself. */
  #type(name: string): Form {
    const form = this.#named.get(name) ?? lazy(() => this.of(this.#types[name] as Described, name));
    this.#named.set(name, form);
    return form;
  }

  #number(layout: Described | number): small.Form<number> {
    return typeof layout === "number" ? small.always(layout) : (this.of(layout) as small.Form<number>);
  }

  #fields(fields: DescribedFields): Record<string, Form> {
    return Object.fromEntries(Object.entries(fields).map(([name, layout]) => [name, this.of(layout)]));
  }

  /** The members that this version has. */
  #members<Value>(
    members: Readonly<Record<string, DescribedMember>>,
    map: (member: DescribedMember) => Value,
  ): Record<string, Value> {
    const present = Object.entries(members).filter(
      ([, [, , since = 1, removed = Infinity]]) => since <= this.#version && this.#version < removed,
    );
    return Object.fromEntries(present.map(([name, member]) => [name, map(member)]));
  }
}

function lazy<Value>(make: () => small.Form<Value>): small.Form<Value> {
  let known: small.Form<Value> | undefined;
  const form = () => {
    known ??= make();
    return known;
  };
  return { read: (frame) => form().read(frame), write: (frame, value) => form().write(frame, value) };
}

function noValue(): undefined {
  return undefined;
}

function absent(makeDefault: () => unknown): Form {
  return {
    read: makeDefault,
    write(frame, value) {
      if (value !== undefined && !isEqual(value, makeDefault())) throw notInVersion("", frame.at, value, frame.version);
    },
  };
}

function limited(form: Form, { range, length, characters, count, finite, not, pattern }: DescribedLimits): Form {
  const isWithin = (size: number, [min, max]: NonNullable<typeof range>) => min <= size && size <= max;
  const bytesOf = (value: unknown) =>
    typeof value === "string" ? new TextEncoder().encode(value) : (value as Uint8Array);
  const isValid = (value: unknown) =>
    (!range || isWithin(value as number, range)) &&
    (!length || isWithin(bytesOf(value).length, length)) &&
    (!characters || isWithin([...(value as string)].length, characters)) &&
    (!count || isWithin(Object.keys(value as object).length, count)) &&
    (!finite || Number.isFinite(value)) &&
    (!pattern || pattern.test(value as string)) &&
    !not?.includes(String(value));
  const check = (at: number, value: unknown): void => {
    if (value === undefined || !isValid(value))
      throw invalidValue("", at, value, "a value within the limits of its type");
  };
  return {
    read: small.checked(form, check).read,
    write(frame, value) {
      const { at } = frame;
      // The form refuses a value of another type, on which the limits could throw.
      form.write(frame, value);
      check(at, value);
    },
  };
}

function nested(form: Form, depthMax: number): Form {
  let depth = 0;
  const inside = <Result>(at: number, run: () => Result): Result => {
    try {
      if (++depth > depthMax) throw invalidValue("", at, depth, `a depth of at most ${depthMax}`);
      return run();
    } finally {
      depth--;
    }
  };
  return {
    read: (frame) => inside(frame.at, () => form.read(frame)),
    write: (frame, value) => inside(frame.at, () => form.write(frame, value)),
  };
}

const v32: small.Form<number> = {
  read(frame) {
    const { at } = frame;
    let number = 0;
    for (let factor = 1; factor <= 2 ** 28; factor *= 128) {
      const byte = small.u8.read(frame);
      number += (byte & 0x7f) * factor;
      if (byte < 0x80 && number < 2 ** 32) return number;
    }
    throw invalidValue("", at, number, "a varint of 32 bits");
  },
  write(frame, value) {
    if (value !== value >>> 0) throw invalidValue("", frame.at, value, "a varint of 32 bits");
    let rest = value;
    for (; rest >= 0x80; rest >>>= 7) small.u8.write(frame, (rest & 0x7f) | 0x80);
    small.u8.write(frame, rest);
  },
};

const uuid: small.Form<string> = {
  read(frame) {
    const digits = Array.from({ length: 16 }, () => small.u8.read(frame).toString(16).padStart(2, "0"));
    return digits.join("").replace(/(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-");
  },
  write(frame, value) {
    const isUuid = typeof value === "string" && /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/i.test(value);
    if (!isUuid) throw invalidValue("", frame.at, value, "a UUID");
    for (const [digits] of value.matchAll(/[0-9a-f]{2}/gi)) small.u8.write(frame, Number.parseInt(digits, 16));
  },
};

const scalars: Readonly<Record<string, Form>> = {
  u8: small.u8,
  u16: small.u16,
  u32: small.u32,
  u53: small.u53,
  u64: small.u64,
  i8: small.i8,
  i16: small.i16,
  i32: small.i32,
  i53: small.i53,
  i64: small.i64,
  f64: small.f64,
  bool: small.bool,
  v32,
  uuid,
  string: /* @__PURE__ */ small.text(v32),
};
