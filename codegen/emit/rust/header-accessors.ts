import { headerFields } from "../../plan/header-fields.ts";
import type { UnionDeclaration } from "../../plan/shapes.ts";
import { apart, block, type Lines } from "./rust-text.ts";
import { keyOf, type Member, type RustType } from "./rust-types.ts";
import type { Spelling } from "./spelling.ts";

/** A method of a family's enum for each field of the header. It copies a small value, and lends any other. */
export function headerAccessors(spelling: Spelling, family: RustType, declared: UnionDeclaration): Lines {
  const { types } = spelling;
  const variants = (types.item(family)?.members ?? []) as readonly Member[];
  const methods = headerFields(declared).flatMap(({ name: key }) => {
    const fields = variants.map((variant) => types.member(variant.type, key) as Member);
    const [{ name, type }] = fields as [Member];
    // A field that leads back to its message has a box, so its type can differ between the messages.
    if (fields.some((field) => keyOf(field.type) !== keyOf(type))) return [];
    const isText = type.kind === "text";
    const lent = isText || type.kind === "bytes" ? `&${isText ? "str" : "[u8]"}` : `&${spelling.type(type)}`;
    const [result, borrow] = types.isCopy(type) ? [spelling.type(type), ""] : [lent, "&"];
    const arms = variants.map((variant) => `Self::${variant.name}(message) => ${borrow}message.${name},`);
    const head = `pub fn ${takenNames.has(name) ? `${name}_` : name}(&self) -> ${result}`;
    return [
      { result, lines: [`/// The field \`${key}\` of the frame's header.`, ...block(head, block("match self", arms))] },
    ];
  });
  if (methods.length === 0) return [];
  const hasLifetime = methods.some(({ result }) => result.includes("'a"));
  const head = hasLifetime ? `impl<'a> ${spelling.type(family)}` : `impl ${spelling.type(family, "'_")}`;
  return [allowed, ...block(head, apart(methods.map(({ lines }) => lines)))];
}

/** These lints expect a meaning of names such as `len`, `new` or `into_port`, and the names are those of the schema. */
const allowed = `#[allow(${[
  "len_without_is_empty",
  "new_ret_no_self",
  "should_implement_trait",
  "wrong_self_convention",
]
  .map((lint) => `clippy::${lint}`)
  .join(", ")})]`;

/** The methods that a family has already, also by its traits. An accessor would hide those from a program that calls them. */
const takenNames: ReadonlySet<string> = new Set(
  `as_bytes borrow borrow_mut clone clone_from clone_into decode decode_frame decoder encode eq fmt frame_length framing from from_json
  from_json_in hash into into_owned is_absent ne owned read to_json to_json_in to_line to_owned to_vec try_from try_into type_id write`.split(
    /\s+/,
  ),
);
