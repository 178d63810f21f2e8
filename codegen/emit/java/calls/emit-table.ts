/** The class from which the runtime learns a family's codecs and flows. */

import type { Family, Mark } from "../../../model/model.ts";
import type { IdRange } from "../../../plan/callable-flows.ts";
import { isVersioned } from "../../../plan/frame-parts.ts";
import { type FamilyCalls, type FlowRow, markedFields, type PlannedFlow } from "../../../plan/plan-calls.ts";
import type { RecordDeclaration, Shape } from "../../../plan/shapes.ts";
import { frameEnd } from "../../../stream/frame-ends.ts";
import { newRecordText } from "../emit-records.ts";
import { listText, quoted } from "../java-text.ts";
import { memberName, typeName } from "../names.ts";
import { integerText } from "../numbers.ts";
import { Subject } from "../subject.ts";
import { CallFile } from "./call-file.ts";
import { methodName } from "./call-names.ts";
import type { CallTypes } from "./call-types.ts";

export function emitTable(all: CallTypes, calls: FamilyCalls): CallFile {
  return new TablePrinter(all, calls).print();
}

class TablePrinter {
  readonly #all: CallTypes;
  readonly #calls: FamilyCalls;
  readonly #file: CallFile;
  /** The names of the ids and counters. */
  readonly #fields: readonly string[];

  constructor(all: CallTypes, calls: FamilyCalls) {
    this.#all = all;
    this.#calls = calls;
    this.#file = new CallFile(all.names);
    const fields = calls.flows.flatMap(({ rows, counting }) => [...rows.map(({ match }) => match), counting?.field]);
    this.#fields = [...new Set(fields.filter((field) => field !== undefined))];
  }

  print(): CallFile {
    const [file, calls] = [this.#file, this.#calls];
    const name = this.#all.names.ofFamily(calls, "Calls");
    const rows = calls.flows.flatMap((flow) => flow.rows.map((row) => ({ flow, row })));
    file.doc([`The rules of the calls that the family {@code ${calls.requests.name}} starts.`]);
    file.block(`final class ${name}`, () => {
      // Each constant has an underscore, so that it hides no type of the schema.
      for (const [index, field] of this.#fields.entries()) {
        const parts = [quoted(field), `${name}::get${index + 1}`, `${name}::with${index + 1}`];
        file.list(
          `private static final ${file.own("CallField")} FIELD_${index + 1} = new ${file.own("CallField")}(`,
          parts,
          ");",
        );
      }
      const flows = `List.of(${rows.map((_, index) => `flow${index + 1}()`).join(", ")})`;
      const parts = [
        "requests()",
        "answers()",
        listOf(calls.versions),
        flows,
        calls.negotiation ? "negotiation()" : "null",
      ];
      file.list(
        `static final ${file.own("CallProtocol")} CALL_RULES = new ${file.own("CallProtocol")}(`,
        [...parts, `${calls.oneWay.length > 0}`],
        ");",
      );
      file.member();
      file.line(`private ${name}() {}`);
      this.#writeCodec("requests", calls.requests);
      this.#writeCodec("answers", calls.answers);
      this.#writeNegotiation();
      for (const [index, { flow, row }] of rows.entries())
        file.method(`private static ${file.own("CallFlow")} flow${index + 1}()`, `return ${this.#rowText(flow, row)};`);
      for (const [index, field] of this.#fields.entries()) this.#writeField(field, index + 1);
    });
    return file;
  }

  #writeCodec(method: string, family: Family): void {
    const [file, { model }] = [this.#file, this.#all];
    const type = typeName(family.typeName);
    const end = frameEnd(model, family);
    const message = `${file.own("CallMessage")}.of`;
    const parts = [
      `(message, version) -> ((${type}) message).encode(${isVersioned(model) ? "ProtocolVersion.of(version)" : ""})`,
      isVersioned(model)
        ? `frame -> {\n      var decoded = ${type}.decode(frame);\n      return ${message}(decoded.message(), decoded.version().number(), frame);\n    }`
        : `frame -> ${message}(${type}.decode(frame), ${this.#calls.versions.at(-1)}, frame)`,
      "reason" in end ? "null" : `${type}::decoder`,
      "reason" in end || end.line === undefined ? "frame -> frame" : `${type}::toLine`,
    ];
    const codec = file.own("CallCodec");
    file.method(`private static ${codec} ${method}()`, `return new ${codec}(\n    ${parts.join(",\n    ")});`);
  }

  #writeNegotiation(): void {
    const { negotiation, requests, answers, versions } = this.#calls;
    if (negotiation === undefined) return;
    const protocol = this.#file.own("CallProtocol");
    const make = (family: Family, message: string, values: Readonly<Record<string, number | undefined>>) => {
      const record = this.#all.record(family, message);
      const texts = record.fields.flatMap(({ name, shape }) => {
        const value = Object.hasOwn(values, name) ? values[name] : undefined;
        return value === undefined ? [] : [[name, this.#numberText(value, shape)] as const];
      });
      return newRecordText(this.#all.types, record, new Map(texts));
    };
    const id = { [negotiation.match]: negotiation.id };
    const answer = this.#all.classOf(answers, negotiation.answer);
    const parts = [
      make(requests, negotiation.ask, id),
      make(answers, negotiation.answer, { ...id, oldest: versions[0], newest: versions.at(-1) }),
      this.#constantOf(negotiation.match),
      `answer -> new ${protocol}.Span(((${answer}) answer).oldest(), ((${answer}) answer).newest())`,
      listOf(negotiation.repeated.map(({ start, end }) => `new ${protocol}.Slice(${start}, ${end})`)),
    ];
    this.#file.method(
      `private static ${protocol}.Negotiation negotiation()`,
      listText(`return new ${protocol}.Negotiation(`, parts, ");"),
    );
  }

  #numberText(value: number, shape: Shape): string {
    const type = this.#all.types.local(shape);
    return type === "String" ? `"${value}"` : integerText(BigInt(value), type);
  }

  #rowText(flow: PlannedFlow, { match, ids, versions }: FlowRow): string {
    const { requests, answers, partial, more, end = [], counting, cancelling, failing } = flow;
    const classes = (family: Family, messages: readonly string[]) =>
      listOf(messages.map((message) => `${this.#all.classOf(family, message)}.class`));
    const own = (family: Family, message: string) =>
      newRecordText(this.#all.types, this.#all.record(family, message), new Map());
    const head = [
      quoted(methodName(flow)),
      `${this.#all.classOf(requests, flow.ask)}.class`,
      classes(answers, flow.answer),
      listOf(versions),
    ];
    const rules = [`new ${this.#file.own("CallFlow")}(${head.join(", ")})`];
    if (match !== undefined) {
      const shape = this.#all.types.shapes.declaredField(this.#all.record(requests, flow.ask), match).shape;
      rules.push(`match(${this.#constantOf(match)}, ${ids ? this.#rangeText(ids, this.#valueType(shape)) : "null"})`);
    }
    if (partial.length > 0) {
      const goesOn = flow.lastWhen && { ...flow.lastWhen, isNot: !flow.lastWhen.isNot };
      rules.push(`partial(${this.#testText(answers, partial, goesOn)})`);
    }
    if (more !== undefined)
      rules.push(
        `more(${classes(requests, more)}, ${this.#testText(requests, flow.endWhen ? more : end, flow.endWhen)})`,
      );
    if (counting !== undefined)
      rules.push(
        `counter(${this.#constantOf(counting.field)}, ${this.#rangeText(counting, "Long")}, ${classes(answers, counting.answers)})`,
      );
    if (cancelling?.versions.length)
      rules.push(
        `cancel(${own(requests, cancelling.ask)}, ${own(answers, cancelling.answer)}, ${listOf(cancelling.versions)})`,
      );
    if (failing?.versions.length) rules.push(`failure(${own(answers, failing.answer)}, ${listOf(failing.versions)})`);
    if (flow.quiet) rules.push("quiet()");
    return rules.join("\n    .");
  }

  #rangeText({ min, max }: IdRange, type: string): string {
    const typed = { Integer: "number -> (int) number", String: "Long::toString" }[type] ?? "number -> number";
    return `new ${this.#file.own("CallFlow")}.Range(${min}L, ${max}L, ${typed})`;
  }

  /** A function that says whether a message is one of some, and has the mark if there is one. */
  #testText(family: Family, messages: readonly string[], mark: Mark | undefined): string {
    const { types } = this.#all;
    const tests = messages.map((message, index) => {
      const record = this.#all.record(family, message);
      const test = `message instanceof ${typeName(record.name)}`;
      if (mark === undefined) return test;
      const fields = markedFields(types.shapes, record, mark);
      const value = fields.reduce((outer, { name, shape }) => types.field(outer, name, shape), `marked${index + 1}`);
      const subject = new Subject(types, value, (fields.at(-1) as (typeof fields)[number]).shape, "program");
      return `${test} marked${index + 1} && (${subject.among(mark, mark.isNot)})`;
    });
    return `message -> ${tests.join("\n        || ") || "false"}`;
  }

  /** An id that a later version has added can be optional, and the runtime sees only its value. */
  #writeField(field: string, number: number): void {
    const [file, { types }] = [this.#file, this.#all];
    const cases = this.#recordsWith(field).map((record) => {
      const { shape } = types.shapes.declaredField(record, field);
      const isOptional = shape.kind === "option";
      const copied = record.fields.map(({ name }) => [name, `old.${memberName(name)}()`] as const);
      const value = castText(this.#valueType(shape));
      return {
        type: typeName(record.name),
        get: `one.${memberName(field)}()${isOptional ? ".orElse(null)" : ""}`,
        copy: newRecordText(types, record, new Map([...copied, [field, isOptional ? `Optional.of(${value})` : value]])),
        isGeneric: value.includes("<"),
      };
    });
    const switchText = (arms: readonly string[]) =>
      `return switch (message) {\n${arms.map((arm) => `  ${arm};\n`).join("")}};`;
    const getters = cases.map(({ type, get }) => `case ${type} one -> ${get}`);
    const copies = cases.map(({ type, copy }) => `case ${type} old -> ${copy}`);
    const lacks = `default -> throw new IllegalArgumentException(message + " has no ${field}")`;
    const annotation = cases.some(({ isGeneric }) => isGeneric) ? '@SuppressWarnings("unchecked")\n' : "";
    file.method(`private static Object get${number}(Object message)`, switchText([...getters, "default -> null"]));
    file.method(
      `${annotation}private static Object with${number}(Object message, Object value)`,
      switchText([...copies, lacks]),
    );
  }

  #recordsWith(field: string): readonly RecordDeclaration[] {
    const { shapes } = this.#all.types;
    const families = new Set([this.#calls.requests.typeName, this.#calls.answers.typeName]);
    const variants = [...families].flatMap((name) => shapes.declared("union", { kind: "union", name }).variants);
    return variants.map(({ record }) => record).filter(({ fields }) => fields.some(({ name }) => name === field));
  }

  #valueType(shape: Shape): string {
    return this.#all.types.boxed(shape.kind === "option" ? shape.of : shape);
  }

  #constantOf(field: string): string {
    return `FIELD_${this.#fields.indexOf(field) + 1}`;
  }
}

/** A counter can have different widths in requests and answers. */
function castText(type: string): string {
  if (type === "Integer" || type === "Long") return `((Number) value).${type === "Long" ? "long" : "int"}Value()`;
  return type === "Object" ? "value" : `(${type}) value`;
}

function listOf(items: readonly (number | string)[]): string {
  return `List.of(${items.join(", ")})`;
}
