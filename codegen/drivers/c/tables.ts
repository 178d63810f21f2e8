import { familyNames } from "../../emit/c/emit-entries.ts";
import type { CTypes, Member } from "../../emit/c/value-types.ts";
import type { Family, Model } from "../../model/model.ts";
import { isVersioned } from "../../plan/frame-parts.ts";
import type { Shape } from "../../plan/shapes.ts";
import type { OwnType } from "./own-types.ts";

/** The types of a schema in C. */
export interface CSpelling {
  readonly types: CTypes;
  readonly ownType: (functionName: string) => OwnType;
}

/** The arrays `layouts` and `families` of program.h. */
export class Tables {
  readonly #model: Model;
  readonly #ownType: CSpelling["ownType"];
  readonly #header: string;
  readonly #types: CTypes;
  readonly #layouts: string[] = [];
  readonly #indexes = new Map<string, number>();
  readonly #functions: string[] = [];

  constructor(model: Model, { types, ownType }: CSpelling, header: string) {
    this.#model = model;
    this.#ownType = ownType;
    this.#header = header;
    this.#types = types;
  }

  toString(): string {
    const families = this.#model.all.families.map((family) => this.#family(family));
    return [
      ...this.#functions,
      `static const type_layout layouts[] = {\n${this.#layouts.join(",\n")}};`,
      `static const family_table families[] = {\n${families.join(",\n")}};`,
    ].join("\n");
  }

  #family(family: Family): string {
    const names = familyNames(this.#types, family);
    const version = isVersioned(this.#model) ? "version, " : "";
    const has = (name: string) => new RegExp(`^\\S+ ${name}\\b`, "m").test(this.#header);
    const define = (result: string, parameters: string, value: string) => {
      const name = `call${this.#functions.length}`;
      this.#functions.push(`static ${result} ${name}(${parameters}) { return ${value}; }`);
      return name;
    };
    const giving = "WIRE(arena) *arena, void *message, uint32_t *version, WIRE(error) *error";
    const given = `arena, message, ${version}error`;
    const writing =
      "const void *message, uint32_t version, uint8_t *frame, size_t room, size_t *size, WIRE(error) *error";
    const measuring = "const void *message, uint32_t version, size_t *size, WIRE(error) *error";
    const members = [
      this.#shape({ kind: "union", name: family.typeName }),
      define("WIRE(code)", `const uint8_t *frame, size_t size, ${giving}`, `${names.decode}(frame, size, ${given})`),
      define("WIRE(code)", writing, `${names.encode}(message, ${version}frame, room, size, error)`),
      define("WIRE(code)", measuring, `${names.sizeOf}(message, ${version}size, error)`),
      define("size_t", "size_t size", has(names.arenaFor) ? `${names.arenaFor}(size)` : "SIZE_MAX"),
      ...[names.arenaMax, names.frameMax, names.lineMax].map((name) => (has(name) ? name : "SIZE_MAX")),
      ...[names.next, names.find, names.open].map((name) =>
        has(name) ? define("WIRE(code)", `void *reader, ${giving}`, `${name}(reader, ${given})`) : "NULL",
      ),
    ];
    return `{${members.join(", ")}}`;
  }

  /** Returns the index of a type's layout. */
  #layout(type: string, kind: string, otherSize = "0", members: () => readonly string[] = () => []): number {
    const known = this.#indexes.get(type);
    if (known !== undefined) return known;
    const index = this.#layouts.push("") - 1;
    this.#indexes.set(type, index);
    const all = members();
    const array = all.length === 0 ? "NULL" : `(const type_member[]){${all.join(", ")}}`;
    this.#layouts[index] = `{${kind}, sizeof(${type}), ${otherSize}, ${all.length}, ${array}}`;
    return index;
  }

  #shape(wanted: Shape): number {
    const types = this.#types;
    const shape = types.shapes.resolved(wanted);
    const type = types.text(shape);
    const members = (prefix: string) => () => types.members(shape).map((one) => this.#member(type, one, prefix));
    switch (shape.kind) {
      case "float":
        return this.#layout(type, "AS_FLOAT");
      case "text":
      case "bytes":
        return this.#layout(type, "AS_VIEW");
      case "list":
        return this.#layout(type, "AS_LIST", `sizeof(${types.itemText(shape)})`, () => [
          `{0, ${this.#shape(shape.of)}, false}`,
        ]);
      case "map": {
        const entry = types.itemText(shape);
        return this.#layout(type, "AS_MAP", `sizeof(${entry})`, () => [this.#member(entry, types.value(shape))]);
      }
      case "option":
        return this.#layout(type, "AS_OPTION", "sizeof(bool)", members(""));
      case "record":
        return this.#layout(type, "AS_RECORD", "0", members(""));
      case "union":
      case "chosen":
        return this.#layout(type, "AS_UNION", `sizeof(((${type} *)0)->type)`, members("as."));
      case "unknownCase":
        return this.#struct(type, { tag: { kind: "integer", bits: 64, isSigned: true }, bytes: { kind: "bytes" } });
      case "custom":
        return this.#own(this.#ownType(shape.name));
      default:
        return this.#layout(type, types.isScalar(shape) ? "AS_NUMBER" : "AS_ARRAY");
    }
  }

  #own(own: OwnType): number {
    const { name } = own;
    if (own.kind === "plain") return this.#shape(own.shape);
    if (own.kind === "list")
      return this.#layout(name, "AS_LIST", `sizeof(${own.item.name})`, () => [`{0, ${this.#own(own.item)}, false}`]);
    const fields = own.kind === "struct" ? own.fields : [];
    const members = () => fields.map(({ field, type }) => `{offsetof(${name}, ${field}), ${this.#own(type)}, false}`);
    return this.#layout(name, "AS_RECORD", "0", members);
  }

  #struct(type: string, fields: Readonly<Record<string, Shape>>): number {
    const members = () =>
      Object.entries(fields).map(([name, shape]) => this.#member(type, { name, shape, isBoxed: false }));
    return this.#layout(type, "AS_RECORD", "0", members);
  }

  #member(owner: string, { name, shape, isBoxed }: Member, prefix = ""): string {
    return `{offsetof(${owner}, ${prefix}${name}), ${this.#shape(shape)}, ${isBoxed}}`;
  }
}
