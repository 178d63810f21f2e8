import type { Family, Mark } from "../../../model/model.ts";
import { isVersioned } from "../../../plan/frame-parts.ts";
import type { RecordDeclaration } from "../../../plan/shapes.ts";
import { type GoWriter, quoted } from "../go-text.ts";
import type { CallNames } from "./call-names.ts";
import { FieldAccess, idConversion, markCondition } from "./field-access.ts";

/** What the runtime does with a message in one role. */
export interface Role {
  readonly family: Family;
  readonly message: string;
  /** The field with the id. */
  readonly match?: string | undefined;
  /** The id is only read, and stays as the program has set it. */
  readonly keepsId?: boolean;
  /** The client chooses the id unless the program has set it. */
  readonly isCounted?: boolean;
  readonly counter?: string | undefined;
  /** Whether the message ends its direction of the call: always, or if it has a mark. */
  readonly isLast?: true | Mark | undefined;
  /** Set if the runtime sends the message itself: the values of its fields besides the id. */
  readonly own?: Readonly<Record<string, number>>;
}

/** Prints a function that returns the `callPart` for each role. Flows that give a message the same role share it. */
export class PartPrinter {
  readonly #names: CallNames;
  readonly #functions = new Map<string, string>();
  readonly #due: { readonly name: string; readonly role: Role }[] = [];

  constructor(names: CallNames) {
    this.#names = names;
  }

  /** The expression for a part. `writeDue` prints its function. */
  use(role: Role): string {
    const key = JSON.stringify({ ...role, family: role.family.name });
    const name = this.#functions.getOrInsertComputed(key, () => {
      const declared = this.#names.declare(`callsPart${this.#names.message(role.family, role.message)}`);
      this.#due.push({ name: declared, role });
      return declared;
    });
    return `${name}()`;
  }

  writeDue(writer: GoWriter): void {
    for (const { name, role } of this.#due.splice(0)) {
      writer.begin();
      writer.block(`func ${name}() *callPart`, () => this.#writePart(writer, role));
    }
  }

  #writePart(writer: GoWriter, role: Role): void {
    const { types } = this.#names;
    const { match, counter, isLast, own } = role;
    const record = this.#names.record(role.family, role.message);
    const reader = (member: string, result: string, body: () => void) =>
      writer.block(`part.${member} = func(message any) ${result}`, () => {
        writer.line(`m := message.(*${types.text(record)})`);
        body();
      });
    writer.line(`part := &callPart{name: ${quoted(role.message)}}`);
    this.#writeEncoder(writer, role, record);
    if (match !== undefined) {
      const field = new FieldAccess(types, record, match);
      reader("id", "callID", () => {
        // Otherwise all calls without an id would have the field's default, and wait for each other.
        if (role.isCounted && types.shapes.declaredField(record, match).isWrapped)
          writer.returning(`if m.${types.field(record, match)} == nil`, "callID{}");
        if (field.nullable !== undefined) writer.returning(`if ${field.nullable} == nil`, "callID{isNull: true}");
        writer.line(`return ${idConversion(types, field).toId}`);
      });
    }
    if (counter !== undefined)
      reader("count", "uint64", () => writer.line(`return uint64(${new FieldAccess(types, record, counter).value})`));
    if (isLast === true) writer.line("part.isLast = func(any) bool { return true }");
    else if (isLast) reader("isLast", "bool", () => writer.line(`return ${markCondition(types, record, isLast)}`));
    if (own !== undefined) {
      writer.line(`m := new(${types.text(record)})`);
      for (const [name, value] of Object.entries(own))
        writer.line(new FieldAccess(types, record, name).assignment(`${value}`));
      writer.line("part.own = m");
    }
    writer.line("return part");
  }

  #writeEncoder(writer: GoWriter, { family, match, keepsId, counter }: Role, record: RecordDeclaration): void {
    const { types, model } = this.#names;
    writer.block("part.encode = func(dst []byte, message any, assigned callAssigned) ([]byte, error)", () => {
      writer.line(`m := *message.(*${types.text(record)})`);
      if (match !== undefined && !keepsId) {
        const field = new FieldAccess(types, record, match);
        const setId = () => writer.line(field.assignment(idConversion(types, field).fromId));
        if (field.nullable === undefined) setId();
        else writer.either("assigned.id.isNull", () => writer.line(field.nullAssignment), setId);
      }
      if (counter !== undefined) writer.line(new FieldAccess(types, record, counter).assignment("assigned.count"));
      const version = isVersioned(model) ? ", ProtocolVersion(assigned.version)" : "";
      writer.line(`return Append${this.#names.family(family)}(dst, &m${version})`);
    });
  }
}
