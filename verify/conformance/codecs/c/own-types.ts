import type { Shape } from "../../../../codegen/plan/shapes.ts";

/** The type of a schema's own function in C: a plain one, or a list of structs. */
export type OwnType = Shape | { readonly item: string; readonly fields: Readonly<Record<string, Shape>> };

/** Schemas do not declare these types, so the tests list them. */
export function ownType(name: string): OwnType {
  return ownTypes[name] ?? bytes;
}

const [text, bytes] = [{ kind: "text" }, { kind: "bytes" }] as const;

const ownTypes: Readonly<Record<string, OwnType>> = {
  backwards: text,
  code: text,
  domainName: text,
  fullName: text,
  isSet: { kind: "bool" },
  options: {
    item: "coap_numbered_option",
    fields: { number: { kind: "integer", bits: 64, isSigned: false }, value: bytes },
  },
  extensionFields: {
    item: "ntp_extension_field",
    fields: { type: { kind: "integer", bits: 16, isSigned: false }, value: bytes },
  },
};
