/** The content of a .ksy file, in the terms of Kaitai Struct. Keys are printed in this order. */
export interface Ksy extends KsyType {
  readonly meta: Readonly<Record<string, string | number>>;
  readonly doc: string;
  readonly types: Readonly<Record<string, KsyType>>;
  readonly enums?: Readonly<Record<string, KsyEnum>>;
}

export interface KsyType {
  readonly doc?: string;
  readonly params?: readonly { readonly id: string; readonly type: string }[];
  readonly seq: readonly KsyAttribute[];
  readonly instances?: Readonly<Record<string, KsyInstance>>;
}

/** A value that a reader computes, or reads at a place of its own, when it is first needed. */
export interface KsyInstance {
  readonly doc?: string;
  readonly if?: string;
  readonly pos?: string;
  readonly type?: string;
  readonly value?: string;
}

export type KsyEnum = Readonly<Record<string, { readonly id: string; readonly doc: string }>>;

export interface KsyAttribute {
  readonly id: string;
  readonly doc?: string;
  readonly if?: string;
  readonly contents?: readonly number[];
  readonly type?: string | KsySwitch;
  readonly enum?: string;
  readonly size?: number | string;
  readonly "size-eos"?: true;
  readonly "pad-right"?: number;
  readonly terminator?: number;
  readonly encoding?: string;
  readonly repeat?: "expr" | "eos" | "until";
  readonly "repeat-expr"?: number | string;
  readonly "repeat-until"?: string;
  readonly valid?: KsyValid;
  /** The width of a signed number that is read as bits. Kaitai has no such key, so `withSigns` replaces it. */
  readonly signedBits?: number;
}

export interface KsySwitch {
  readonly "switch-on": string;
  readonly cases: Readonly<Record<string, string>>;
}

export type KsyValid =
  | number
  | boolean
  | string
  | { readonly min?: number; readonly max?: number }
  | { readonly expr: string }
  | { readonly "any-of": readonly (number | string)[] };

/** The type of a message inside another one. */
export const innerMessage = "inner_message";

/**
 * A condition that refuses every number. C# could not compile the condition as an expression if the attribute is optional.
 */
export const nothing: KsyValid = { min: 1, max: 0 };

/** Refuses the frame if there is a byte after a message that should fill its container. */
export const surplus: KsyAttribute = {
  id: "surplus",
  doc: "The first byte after the last field; a frame that has one is refused.",
  if: "not _io.eof",
  type: "u1",
  valid: nothing,
};

/**
 * An attribute that always refuses the frame, because its byte is either missing or invalid. With `condition`, it does so
 * only if the condition holds.
 */
export function refusal(id: string, doc: string, condition?: string): KsyAttribute {
  return { id, doc, ...(condition === undefined ? {} : { if: condition }), type: "u1", valid: nothing };
}

/** Adds a condition to those that an attribute has. */
export function withCondition({ id, doc, if: own, ...rest }: KsyAttribute, condition: string): KsyAttribute {
  return { id, ...docPart(doc), if: own === undefined ? condition : `(${condition}) and (${own})`, ...rest };
}

export function withDoc({ id, doc: _, ...rest }: KsyAttribute, doc: string): KsyAttribute {
  return { id, doc, ...rest };
}

export function docPart(doc: string | undefined): { readonly doc?: string } {
  return doc === undefined ? {} : { doc };
}
