/** Describes the JSON of a schema's types, cases, messages and families, by their names. The generator writes it. */
export type JsonShapes = Readonly<Record<string, JsonShape>>;

/** What a value looks like in JSON. Constraints are not here, because encoders check them. */
export type JsonShape =
  /** `own` is a value that one of the schema's custom functions reads and writes. */
  | { readonly kind: "boolean" | "text" | "bytes" | "uuid" | "ipv4" | "ipv6" | "own" }
  | JsonIntegerShape
  | { readonly kind: "bigint"; readonly min: string; readonly max: string }
  | { readonly kind: "float"; readonly bits: 32 | 64 }
  | {
      readonly kind: "enum";
      readonly names: readonly string[];
      readonly numbers: readonly number[];
      readonly unknown?: JsonIntegerShape;
      /** With `unknown`: the names that some versions lack. Those versions have the number instead. */
      readonly lifetimes?: Readonly<Record<string, JsonVersions>>;
      readonly formerNames?: JsonFormerNames;
      /** Only in a service's `substitutes`: the name that answers have in place of each of these, before the version `since`. */
      readonly olderAs?: Readonly<Record<string, { readonly since: number; readonly name: string }>>;
    }
  | { readonly kind: "nullable" | "list" | "map"; readonly item: JsonShape }
  | JsonRecordShape
  | JsonUnionShape
  | JsonChoiceShape
  | { readonly kind: "named"; readonly name: string };

export interface JsonIntegerShape {
  readonly kind: "integer";
  readonly min: number;
  readonly max: number;
}

/** A struct, a case or a message. */
export interface JsonRecordShape {
  readonly kind: "record";
  readonly fields: readonly JsonField[];
  /** Parts that select the types of fields, but are not fields themselves. */
  readonly constants?: Readonly<Record<string, number | string>>;
}

export interface JsonField {
  readonly name: string;
  readonly shape: JsonShape;
  readonly isOptional?: boolean;
  /** The JSON text that stands for the field if it is left out. */
  readonly default?: string;
  /**
   * The default of a field with `when`. It applies if the deciding field is present and `choice` has a case for its
   * value, or, with `isNot`, has none.
   */
  readonly conditionalDefault?: {
    readonly text: string;
    readonly choice: JsonChoiceShape<unknown>;
    readonly isNot: boolean;
  };
  /** `null` means the same as leaving the field out. */
  readonly isNullAbsent?: boolean;
  /** The type or the default of a later value depends on this one. */
  readonly decides?: boolean;
  /** Absent if all versions of the record have the field, under this name. */
  readonly versions?: JsonFieldVersions;
}

/** The versions from `since` on, up to but not including `removed`. */
export interface JsonVersions {
  readonly since: number;
  readonly removed?: number;
}

export interface JsonFieldVersions extends JsonVersions {
  /** Encoders drop the value for a version that lacks the field. */
  readonly isIgnorable?: boolean;
  /** The field is optional from this version on, so its `default` applies only to the JSON of an older one. */
  readonly defaultBefore?: number;
  /** Whether the `default` was added only when the field was removed. The JSON of earlier versions must then include the field. */
  readonly isRequired?: boolean;
  /**
   * The field's names in older versions, oldest first. Each name applies from the `before` of the previous entry on.
   */
  readonly formerNames?: readonly { readonly before: number; readonly name: string }[];
}

/** A union or a family. */
export interface JsonUnionShape {
  readonly kind: "union";
  /** The name of the record for each value of `type`. */
  readonly cases: Readonly<Record<string, string>>;
  /** The record of cases that the schema does not list. */
  readonly unknown?: JsonRecordShape;
  /** The paths of errors name the message. */
  readonly isFamily?: boolean;
  readonly formerNames?: JsonFormerNames;
}

/** For the current name of each value or message: its names in older versions, as in `JsonFieldVersions`. */
export type JsonFormerNames = Readonly<Record<string, NonNullable<JsonFieldVersions["formerNames"]>>>;

/** A value whose type depends on an earlier field. */
export interface JsonChoiceShape<Value = number | string | null> {
  readonly kind: "choice";
  /** The name of the field, then the properties that lead to the value which selects the type. */
  readonly by: readonly string[];
  readonly cases: readonly {
    readonly is: readonly Value[];
    readonly ranges: readonly { readonly min: number; readonly max: number }[];
    readonly shape: JsonShape;
  }[];
  readonly otherwise?: JsonShape;
}
