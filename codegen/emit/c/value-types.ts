import { acronymSnakeCase } from "../../model/naming.ts";
import type {
  Declaration,
  FieldDeclaration,
  IntegerShape,
  Shape,
  Shapes,
  UnionDeclaration,
} from "../../plan/shapes.ts";
import { member, target } from "./c-text.ts";
import { type CNames, schemaName, valueNames } from "./names.ts";

/** A member of a struct. It is a pointer if `isBoxed`. */
export interface Member {
  readonly name: string;
  readonly shape: Shape;
  readonly isBoxed: boolean;
}

/** A member of the union `as`, and the value of `type` that chooses it. */
export interface Alternative extends Member {
  readonly constant: string;
}

type OtherName = readonly [own: string, shared: string];

/** Maps shapes to C types. */
export class CTypes {
  readonly shapes: Shapes;
  readonly names: CNames;
  readonly #circular = new Map<string, boolean>();
  /** By shape key: the fields of a record by name, or the cases of a union by their keys. */
  readonly #members = new Map<string, ReadonlyMap<string, Member>>();
  /** By key, the types of fields with `by`. The first such field names the type. */
  readonly #choices = new Map<string, string>();
  readonly #layouts = new Map<string, Layout>();

  constructor(shapes: Shapes, names: CNames) {
    this.shapes = shapes;
    this.names = names;
    for (const one of this.declarations) this.text(one.kind === "alias" ? { kind: "alias", name: one.name } : one);
    for (const one of this.declarations) {
      if (one.kind === "union") this.alternatives(one);
      if (one.kind === "enum") for (const { name } of one.step.names ?? []) this.constant(one, name);
      for (const { name, shape } of one.kind === "record" ? one.fields : []) {
        const choice = choiceIn(shape);
        if (choice !== undefined && !this.#choices.has(this.key(choice)))
          this.#choices.set(this.key(choice), this.#choiceName(one.name, name));
      }
    }
  }

  /** All declarations, with the records of each union before it. */
  get declarations(): readonly Declaration[] {
    return this.shapes.typesFirst.flatMap((one): Declaration[] =>
      one.kind === "union" ? [...one.variants.map(({ record }) => record), one] : [one],
    );
  }

  #choiceName(record: string, field: string): string {
    return this.names.lower(`the choice of ${record}.${field}`, `${record}_${field}`);
  }

  /**
   * The names that a field with `by` would have had if another field had not named its type first. The last entry of
   * `types` is the field's own type.
   */
  otherNames(record: Shape, field: string): Readonly<Record<"types" | "constants", readonly OtherName[]>> {
    const { names } = this;
    const [{ name }, { shape }] = [this.shapes.declared("record", record), this.field(record, field)];
    const choice = choiceIn(shape);
    const own = choice && this.#choiceName(name, field);
    if (choice === undefined || own === undefined || own === this.text(choice)) return { types: [], constants: [] };
    const [place, label] = [`${name}.${field}`, own.slice(names.prefix.length + 1)];
    const types: OtherName[] = [
      [names.lower(`the selector of ${place}`, `type_of_${label}`), this.selectorText(choice)],
      [own, this.text(choice)],
    ];
    if (shape !== choice) types.push([names.lower(`the option of ${place}`, `optional_${label}`), this.text(shape)]);
    const constants = this.alternatives(choice).map(({ shape: one, constant }): OtherName => {
      return [
        names.upper(`the case ${this.key(one)} of ${place}`, schemaName(`${label}_${this.#label(one)}`)),
        constant,
      ];
    });
    return { types, constants };
  }

  /** Two shapes have the same type if they have the same key. */
  key(wanted: Shape): string {
    const shape = this.shapes.resolved(wanted);
    const inner = (one: Shape) => this.#circularName(one) ?? this.key(one);
    if (shape.kind === "chosen") return `chosen(${shape.among.map(inner).join()})`;
    if ("of" in shape) return `${shape.kind}(${inner(shape.of)})`;
    return "name" in shape ? `${shape.kind} ${shape.name}` : this.#label(shape);
  }

  #circularName(shape: Shape): string | undefined {
    if (shape.kind !== "alias") return undefined;
    const { isCircular, of, name } = this.shapes.declared("alias", shape);
    return isCircular ? name : this.#circularName(of);
  }

  /** What the names of other types call a shape: `u8`, `list_of_member`. */
  #label(wanted: Shape): string {
    const shape = this.shapes.resolved(wanted);
    const inner = (one: Shape) => acronymSnakeCase(this.#circularName(one) ?? this.#label(one));
    if (shape.kind === "integer") return `${shape.isSigned ? "i" : "u"}${shape.bits}`;
    if (shape.kind === "float") return `f${shape.bits}`;
    if (shape.kind === "chosen") return this.text(shape).slice(this.names.prefix.length + 1);
    if ("of" in shape) return `${shape.kind === "option" ? "optional" : `${shape.kind}_of`}_${inner(shape.of)}`;
    if (shape.kind === "custom") return valueNames(shape.name)[0];
    if (!("name" in shape)) return acronymSnakeCase(shape.kind);
    // Keeps a struct named `Text` apart from the built-in text type.
    return acronymSnakeCase(shape.name).replace(/^(?:[uif]\d+|bool|bytes|text|uuid|ipv[46]|unknown_case)$/, "$&_");
  }

  text(shape: Shape): string {
    const { names } = this;
    switch (shape.kind) {
      case "integer":
        return integerType(shape);
      case "float":
        return shape.bits === 32 ? "float" : "double";
      case "bool":
        return "bool";
      case "offset":
        return "ptrdiff_t";
      case "length":
        return "int64_t";
      case "list":
      case "map":
      case "option":
        return names.lower(`the type ${this.key(shape)}`, this.#label(shape));
      case "chosen":
        return this.#choices.get(this.key(shape)) ?? names.lower(`the type ${this.key(shape)}`, "choice");
      case "custom":
        return `${names.prefix}_${valueNames(shape.name)[0]}`;
      default:
        return "name" in shape
          ? names.lower(`the type ${shape.name}`, schemaName(shape.name))
          : `${names.prefix}_wire_${acronymSnakeCase(shape.kind)}`;
    }
  }

  /** The type of the elements of a list, or of the entries of a map. */
  itemText(wanted: Shape): string {
    const shape = this.shapes.resolved(wanted);
    if (shape.kind === "map")
      return this.names.lower(`the entry of ${this.key(shape)}`, `entry_of_${this.#label(shape)}`);
    return this.text(this.shapes.resolved(this.shapes.inside(shape)));
  }

  /** The type of the member `type`. */
  selectorText(shape: Shape): string {
    return this.names.lower(`the selector of ${this.key(shape)}`, `type_of_${this.#label(shape)}`);
  }

  isScalar(shape: Shape): boolean {
    return ["integer", "float", "bool", "enum", "offset", "length"].includes(this.shapes.resolved(shape).kind);
  }

  constant(shape: Shape, name: string): string {
    const owner = this.shapes.declared("enum", shape).name;
    return this.names.upper(`the value ${owner}.${name}`, schemaName(`${owner}_${name}`));
  }

  field(record: Shape, name: string): Member {
    const found = this.#membersOf(record).get(name);
    if (found === undefined) throw new Error(`${this.key(record)} has no field ${name}`);
    return found;
  }

  /** The member `value` of an option, or of an entry of a map. */
  value(owner: Shape): Member {
    const shape = this.shapes.inside(owner);
    return { name: "value", shape, isBoxed: this.isBoxed(shape) };
  }

  /** The cases of a union, or the shapes among which an earlier field chooses. */
  alternatives(owner: Shape): readonly Alternative[] {
    return [...this.#membersOf(owner).values()] as Alternative[];
  }

  /** The case of a union that has a shape, if there is one. */
  caseWith(owner: Shape, shape: Shape): Alternative | undefined {
    return this.#membersOf(owner).get(this.key(shape)) as Alternative | undefined;
  }

  #membersOf(wanted: Shape): ReadonlyMap<string, Member> {
    const owner = this.shapes.resolved(wanted);
    const known = this.#members.get(this.key(owner));
    if (known !== undefined) return known;
    const nameOf = this.names.members();
    // Under its own name, an older program's `.retries = 3` would compile, set only `has_value`, and send 0.
    const fieldMember = ({ name, shape, isWrapped }: FieldDeclaration): [string, Member] => [
      name,
      { name: nameOf(isWrapped ? `${name}OrDefault` : name), shape, isBoxed: this.isBoxed(shape) },
    ];
    const members = new Map<string, Member>(
      owner.kind === "record"
        ? this.shapes.declared("record", owner).fields.map(fieldMember)
        : this.#cases(owner, nameOf).map((one) => [this.key(one.shape), one]),
    );
    this.#members.set(this.key(owner), members);
    return members;
  }

  #cases(owner: Shape, nameOf: (name: string) => string): readonly Alternative[] {
    const alternative = (shape: Shape, title: string, name: string, constant: string, isBoxed: boolean) => ({
      name: nameOf(name),
      constant: this.names.upper(
        `the ${title} of ${"name" in owner ? owner.name : this.key(owner)}`,
        schemaName(constant),
      ),
      ...{ shape, isBoxed },
    });
    if (owner.kind === "chosen")
      return [...new Map(owner.among.map((one) => [this.key(one), one])).values()].map((one) =>
        alternative(
          one,
          `case ${this.key(one)}`,
          this.#label(one),
          `${this.#label(owner)}_${this.#label(one)}`,
          this.isBoxed(one),
        ),
      );
    const { variants, isOpen, name, family }: UnionDeclaration = this.shapes.declared("union", owner);
    return [
      ...variants.map((one) =>
        alternative(
          { kind: "record", name: one.record.name },
          `${family ? "message" : "case"} ${one.name}`,
          one.name,
          one.record.name,
          false,
        ),
      ),
      ...(isOpen ? [alternative({ kind: "unknownCase" }, "unknown case", "unknown", `${name}Unknown`, false)] : []),
    ];
  }

  alternative(owner: Shape, shape: Shape): Alternative {
    const found = this.caseWith(owner, shape);
    if (found === undefined) throw new Error(`${this.key(owner)} cannot be ${this.key(shape)}`);
    return found;
  }

  /** The value of a member, even if it is behind a pointer. */
  read(of: string, one: Member | Alternative): string {
    const place = member(of, "constant" in one ? `as.${one.name}` : one.name);
    return one.isBoxed ? target(place) : place;
  }

  /**
   * Whether a value is behind a pointer. That holds for a struct or union that contains itself with no list in between,
   * except where it is a list element.
   */
  isBoxed(wanted: Shape): boolean {
    const shape = this.shapes.resolved(wanted);
    if (shape.kind !== "record" && shape.kind !== "union") return false;
    const key = this.key(shape);
    if (!this.#circular.has(key)) {
      const reached = new Map(this.#parts(shape).map((one) => [this.key(one), one]));
      for (const one of reached.values()) for (const part of this.#parts(one)) reached.set(this.key(part), part);
      this.#circular.set(key, reached.has(key));
    }
    return this.#circular.get(key) === true;
  }

  /** What a value contains directly, without the elements of lists. */
  #parts(wanted: Shape): readonly Shape[] {
    const shape = this.shapes.resolved(wanted);
    if (shape.kind === "record") return this.shapes.declared("record", shape).fields.map((one) => one.shape);
    if (shape.kind === "union")
      return this.shapes.declared("union", shape).variants.map(({ record }) => ({ kind: "record", name: record.name }));
    return shape.kind === "chosen" ? shape.among : shape.kind === "option" ? [shape.of] : [];
  }

  /** The members of a struct that hold values of the schema. */
  members(wanted: Shape): readonly Member[] {
    const shape = this.shapes.resolved(wanted);
    if (["record", "union", "chosen"].includes(shape.kind)) return [...this.#membersOf(shape).values()];
    return shape.kind === "option" ? [this.value(shape)] : [];
  }

  /**
   * An upper bound for `sizeof` on a machine with pointers of this size. The type of a custom function has no bound.
   */
  sizeOf(wanted: Shape, pointer: number): number {
    return this.#layout(wanted, pointer).size;
  }

  #layout(shape: Shape, pointer: number): Layout {
    const key = `${pointer} ${this.key(shape)}`;
    const layout = this.#layouts.get(key) ?? this.#computeLayout(shape, pointer);
    this.#layouts.set(key, layout);
    return layout;
  }

  #computeLayout(wanted: Shape, pointer: number): Layout {
    const shape = this.shapes.resolved(wanted);
    const plain = (size: number, align = size) => ({ size, align });
    const parts = this.members(shape).map((one) => (one.isBoxed ? plain(pointer) : this.#layout(one.shape, pointer)));
    if (shape.kind === "integer" || shape.kind === "float") return plain(shape.bits / 8);
    if (shape.kind === "enum") return this.#layout(this.shapes.declared("enum", shape).number, pointer);
    if (shape.kind === "record" || shape.kind === "bool") return structOf(parts.length === 0 ? [plain(1)] : parts);
    if (shape.kind === "option") return structOf([plain(1), ...parts]);
    if (shape.kind === "union" || shape.kind === "chosen") {
      const most = (name: keyof Layout) => parts.reduce((most, one) => Math.max(most, one[name]), 1);
      return structOf([plain(4), plain(most("size"), most("align"))]);
    }
    if (shape.kind === "uuid" || shape.kind === "ipv4" || shape.kind === "ipv6")
      return plain(shape.kind === "ipv4" ? 4 : 16, 1);
    if (shape.kind === "custom") return plain(Number.POSITIVE_INFINITY, 8);
    return shape.kind === "unknownCase" ? plain(8 + 2 * pointer, 8) : plain(2 * pointer, pointer);
  }
}

/** Returns the choice in a shape, if any. Only a field has `by`, so only an option can wrap the choice. */
function choiceIn(shape: Shape): Shape | undefined {
  const inner = shape.kind === "option" ? shape.of : shape;
  return inner.kind === "chosen" ? inner : undefined;
}

interface Layout {
  readonly size: number;
  readonly align: number;
}

function structOf(members: readonly Layout[]): Layout {
  const up = (size: number, align: number) => Math.ceil(size / align) * align;
  const align = Math.max(...members.map((one) => one.align));
  const size = members.reduce((end, one) => up(end, one.align) + one.size, 0);
  return { size: up(size, align), align };
}

/** `uint32_t` */
function integerType({ bits, isSigned }: IntegerShape): string {
  return `${isSigned ? "int" : "uint"}${bits}_t`;
}
