import { type ConditionShape, jsonShapes, type Shape, type VersionSpan } from "../../json/json-shapes.ts";
import type { Model } from "../../model/model.ts";
import { isVersioned } from "../../plan/frame-parts.ts";
import { runtimeSource } from "../runtime-source.ts";
import { constantName, Scope } from "./names.ts";
import { apart, block, fileText, type Lines, quoted, type RustModule } from "./rust-text.ts";
import { type Item, keyOf, type RustTypes } from "./rust-types.ts";
import { Spelling } from "./spelling.ts";

/** Emits the modules of the feature `json`, with `to_json` and `from_json` for each family. */
export function emitJson(model: Model, types: RustTypes): readonly RustModule[] {
  const printer = new JsonPrinter(model, types);
  const runtime = ["json_shapes", "json_text", "json_values"].map((name) => ({
    name,
    text: runtimeSource(`rust/runtime/${name}.rs`),
  }));
  const text = fileText(apart([head, ...types.items.flatMap((item) => printer.print(item))]));
  return [{ name: "json", text }, ...runtime].map((module) => ({ ...module, feature: "json" }));
}

const head: Lines = [
  "//! The JSON of the schema's types.",
  "",
  "// No schema needs all of the runtime, and no message need have all types.",
  "#![allow(dead_code, unused_imports)]",
  "",
  "use super::json_shapes::{self as json, field, record, Case, Context, Is, Json, NoFields, Shape};",
  "use super::json_text::{Node, Result};",
  "use super::messages as m;",
  "use alloc::string::String;",
  "",
  "pub(super) use super::json_values::{object, string};",
];

/** `rustKey` distinguishes the cases of a choice that have different Rust types. */
type Extended = Shape & { readonly isOptional?: boolean; readonly rustKey?: string };
type ShapeOf<Kind extends Shape["kind"]> = Extended & { readonly kind: Kind };
type ItemOf<Kind extends Item["kind"]> = Item & { readonly kind: Kind };

class JsonPrinter {
  readonly #model: Model;
  readonly #spelling: Spelling;
  readonly #shapes: Readonly<Record<string, Extended>>;
  /** An alias has no Rust type that could carry its shape, so a constant holds the shape. */
  readonly #constants = new Map<string, string>();
  readonly #unprinted: Lines[] = [];
  readonly #scope = new Scope("FIELDS", "CONSTANTS", "NAMES");

  constructor(model: Model, types: RustTypes) {
    this.#model = model;
    this.#spelling = new Spelling(types, "m::");
    this.#shapes = jsonShapes(model, (shape, step, { family, isCase }) => ({
      ...shape,
      ...(step.kind === "optional" && { isOptional: true }),
      ...(isCase && { rustKey: keyOf(types.of(types.shapes.of(step, family))) }),
    }));
  }

  /** The code for an item, after the constants that it is the first to use. */
  print(item: Item): readonly Lines[] {
    const items = this.#item(item);
    return [...this.#unprinted.splice(0), ...items];
  }

  #item(item: Item): readonly Lines[] {
    const type = this.#spelling.type({ kind: "item", name: item.name }, "'_");
    if (item.kind === "alias") return [];
    if (item.kind === "union" && item.declared === undefined) return [chosen(type, item)];
    const shape = this.#shapes[item.declared?.name ?? ""] as Extended;
    if (item.kind === "struct") return [this.#record(type, item, shape as ShapeOf<"record">)];
    if (item.kind === "enum") return [this.#enum(type, item, shape as ShapeOf<"enum">)];
    if (item.kind === "union")
      return [this.#union(type, item, shape as ShapeOf<"union">), item.declared?.family ? this.#family(type) : []];
    const inner = this.#shape(shape);
    return [implementation(type, [`context.read(node, &${inner}).map(Self)`], [`context.write(&self.0, &${inner})`])];
  }

  #family(type: string): Lines {
    const versions = this.#model.versions.map(({ number }) => `m::ProtocolVersion::V${number}`).reverse();
    const check = isVersioned(this.#model)
      ? [
          `let versions = [${versions.join(", ")}];`,
          `let recode = |frame: &[u8], version| ${type.replace(/<.*/, "")}::decode(frame)?.0.to_vec(version);`,
          "json::check_versions(&versions, |version| message.to_vec(version), recode)?;",
        ]
      : ["message.to_vec()?;"];
    return block(`impl ${type}`, [
      ...documented("The message as one line of JSON.", "If a value has no form in JSON."),
      ...block("pub fn to_json(&self) -> Result<String>", ["json::write_message(self, None)"]),
      "",
      ...documented(
        "The message of a JSON text.",
        "If the text is not a message, or if no encoder accepts the message.",
      ),
      ...block("pub fn from_json(text: impl AsRef<[u8]>) -> Result<Self>", [
        "let message: Self = json::read_message(text.as_ref(), None)?;",
        ...check,
        "Ok(message)",
      ]),
      ...(isVersioned(this.#model) ? this.#inVersion(type.replace(/<.*/, "")) : []),
    ]);
  }

  #inVersion(type: string): Lines {
    const arms = this.#model.versions.map(({ number }) => `m::ProtocolVersion::V${number} => ${number},`);
    const number = block("let number = match version", arms, "};");
    const refusal = "the encoder of the version refuses the message.";
    return [
      "",
      ...documented("The message as JSON with the fields and names of one version.", `If ${refusal}`),
      ...block("pub fn to_json_in(&self, version: m::ProtocolVersion) -> Result<String>", [
        ...number,
        "let frame = self.to_vec(version)?;",
        `let (decoded, _) = ${type}::decode(&frame)?;`,
        "json::write_message(&decoded, Some(number))",
      ]),
      "",
      ...documented(
        "The message of a JSON text with the fields and names of one version.",
        `If the text is not a message, or if ${refusal}`,
      ),
      ...block("pub fn from_json_in(text: impl AsRef<[u8]>, version: m::ProtocolVersion) -> Result<Self>", [
        ...number,
        "let message: Self = json::read_message(text.as_ref(), Some(number))?;",
        "message.to_vec(version)?;",
        "Ok(message)",
      ]),
    ];
  }

  #record(type: string, { members }: ItemOf<"struct">, { fields, constants = {} }: ShapeOf<"record">): Lines {
    const lines = fields.map(
      ({ name, shape, default: otherwise, conditionalDefault: when, isNullAbsent, decides, versions }, index) => {
        const former = versions?.formerNames?.map(({ before, name }) => `(${before}, ${quoted(name)})`) ?? [];
        const traits = [
          otherwise === undefined ? "" : `.or(${quoted(otherwise)})`,
          when === undefined ? "" : `.or(${quoted(when.text)}).when(${this.#choice(when.choice)}, ${!when.isNot})`,
          versions?.defaultBefore === undefined ? "" : `.default_before(${versions.defaultBefore})`,
          versions?.isRequired ? `.required_before(${versions.removed})` : "",
          isNullAbsent ? ".null_is_absent()" : "",
          decides ? ".decides()" : "",
          versions === undefined ? "" : `.versions(${rangeOf(versions)}, &[${former.join(", ")}])`,
        ];
        return `${members[index]?.name}: field(${quoted(name)}, ${this.#shape(shape)})${traits.join("")},`;
      },
    );
    const pairs = Object.entries(constants).map(
      ([name, value]) => `(${quoted(name)}, ${quoted(JSON.stringify(value))})`,
    );
    return block(`record!(${type}, [${pairs.join(", ")}],`, lines, "});");
  }

  #union(type: string, { members }: ItemOf<"union">, { unknown, isFamily = false }: ShapeOf<"union">): Lines {
    const cases = members.filter(({ key }) => key !== "");
    const other = `Self::${members.at(-1)?.name}`;
    const tag = unknown?.fields[0]?.shape;
    const reads = cases.map(({ name, type: held }) => {
      return `context.read_case(node, case).map(${held ? `Self::${name}` : `|NoFields {}| Self::${name}`})`;
    });
    const writes = cases.map(({ name, key, type: held }) => {
      const [pattern, value] = held ? ["(value)", "value"] : ["", "&NoFields {}"];
      return `Self::${name}${pattern} => context.write_case(${value}, case(${quoted(key)})),`;
    });
    const read = [
      `const NAMES: &[&str] = &[${cases.map(({ key }) => quoted(key)).join(", ")}];`,
      ...(tag === undefined
        ? []
        : block("if json::is_unknown_case(node)", [
            `return context.read_unknown(node, ${this.#shape(tag)}).map(${other});`,
          ])),
      "let index = json::case_index(node, shape, NAMES)?;",
      `let case = Case { name: NAMES[index], shape, is_message: ${isFamily} };`,
      ...byIndex("index", reads),
    ];
    const arms = [...writes, ...(tag === undefined ? [] : [`${other}(value) => context.write_unknown(value),`])];
    const write = [`let case = |name| Case { name, shape, is_message: ${isFamily} };`, ...block("match self", arms)];
    return implementation(type, read, write);
  }

  #enum(type: string, { members }: ItemOf<"enum">, { names, numbers, unknown, lifetimes }: ShapeOf<"enum">): Lines {
    const table = `&[${names.map(quoted).join(", ")}]`;
    if (unknown === undefined) {
      const values = `const VALUES: &[${type}] = &[${members.map(({ name }) => `${type}::${name}`).join(", ")}];`;
      return implementation(
        type,
        [values, `Ok(VALUES[json::name_index(node, ${table})?])`],
        ["context.put_string(self)"],
      );
    }
    const read = `context.read_open(node, ${table}, &[${numbers.join(", ")}], ${this.#shape(unknown)}).map(Self)`;
    if (lifetimes === undefined) return implementation(type, [read], ["context.write_open(self.name(), self.0)"]);
    const isIn = Object.entries(lifetimes).map(
      ([name, one]) => `(*name != ${quoted(name)} || context.has(&(${rangeOf(one)})))`,
    );
    const condition = isIn.length === 1 ? isIn.join().slice(1, -1) : isIn.join(" && ");
    const write = [`let name = self.name().filter(|name| ${condition});`, "context.write_open(name, self.0)"];
    return implementation(type, [read], write);
  }

  #shape(shape: Extended): string {
    if (shape.isOptional) return `Shape::Optional(&${this.#shape({ ...shape, isOptional: false })})`;
    switch (shape.kind) {
      case "integer":
        return `Shape::Integer(${shape.min}, ${shape.max})`;
      case "bigint":
        return `Shape::Big(${shape.min}, ${shape.max})`;
      case "nullable":
        return `Shape::Nullable(&${this.#shape(shape.item)})`;
      case "list":
      case "map":
        return `Shape::Items(&${this.#shape(shape.item)})`;
      case "choice":
        return this.#choice(shape);
      case "own":
        return "Shape::Own";
      case "named":
        return this.#named(shape.name);
      default:
        return "Shape::Plain";
    }
  }

  #named(name: string): string {
    const declared = this.#spelling.types.shapes.named(name);
    if (declared.kind !== "alias" || declared.isCircular) return "Shape::Plain";
    const constant = this.#constants.get(name) ?? this.#scope.declare(constantName(name));
    if (!this.#constants.has(name)) {
      this.#constants.set(name, constant);
      this.#unprinted.push([`const ${constant}: Shape = ${this.#shape(this.#shapes[name] as Extended)};`]);
    }
    return constant;
  }

  /** The variants of a chosen value are ordered by the first case that has each type. */
  #choice({ by, cases, otherwise }: ConditionShape): string {
    const all = cases.map(({ is, ranges, shape }) => ({
      values: [...is.map(decidingText), ...ranges.map(({ min, max }) => `Is::Between(${min}, ${max})`)],
      shape: shape as Extended,
    }));
    if (otherwise !== undefined) all.push({ values: ["Is::Other"], shape: otherwise });
    const keys = [...new Set(all.map(({ shape }) => shape.rustKey))];
    const texts = all.map(({ values, shape }) => {
      const text = this.#shape(shape);
      return `(&[${values.join(", ")}], ${keys.length === 1 ? text : `Shape::Variant(${keys.indexOf(shape.rustKey)}, &${text})`})`;
    });
    return `Shape::Choice { by: &[${by.map(quoted).join(", ")}], cases: &[${texts.join(", ")}] }`;
  }
}

function chosen(type: string, { members }: ItemOf<"union">): Lines {
  const reads = members.map(({ name }, index) => {
    return `Shape::Variant(${index}, shape) => context.read(node, shape).map(Self::${name}),`;
  });
  const writes = members.map(({ name }, index) => {
    return `(Self::${name}(value), Shape::Variant(${index}, shape)) => context.write(value, shape),`;
  });
  const other = "_ => Err(json::other_variant()),";
  return implementation(
    type,
    block("match shape", [...reads, other]),
    block("match (self, shape)", [...writes, other]),
  );
}

function implementation(type: string, read: Lines, write: Lines): Lines {
  const parameters = (body: Lines) => {
    const [shape, context] = [/[( ]shape[,) ]/, /\bcontext\./].map((use) => body.some((line) => use.test(line)));
    return `${shape ? "shape" : "_"}: &Shape, ${context ? "context" : "_"}: &mut Context`;
  };
  return block(`impl Json for ${type}`, [
    ...block(`fn read(node: &Node, ${parameters(read)}) -> Result<Self>`, read),
    "",
    ...block(`fn write(&self, ${parameters(write)}) -> Result<()>`, write),
  ]);
}

function rangeOf({ since, removed }: VersionSpan): string {
  return `${since}..${removed ?? "u16::MAX"}`;
}

function byIndex(index: string, results: Lines): Lines {
  const arms = results.map((result, at) => `${at === results.length - 1 ? "_" : at} => ${result},`);
  return results.length === 1 ? results : block(`match ${index}`, arms);
}

function decidingText(value: number | string | false | null): string {
  if (value === false) return "Is::False";
  if (value === null) return "Is::Null";
  return typeof value === "string" ? `Is::Text(${quoted(value)})` : `Is::Between(${value}, ${value})`;
}

function documented(summary: string, errors: string): Lines {
  return [`/// ${summary}`, "///", "/// # Errors", "///", `/// ${errors}`];
}
