import type { Family, Mark, Model } from "../../model/model.ts";
import { snakeCase } from "../../model/naming.ts";
import { type FamilyCalls, markedFields, type PlannedFlow, recordIn } from "../../plan/plan-calls.ts";
import { type FieldDeclaration, type RecordDeclaration, type Shapes, shapesOf } from "../../plan/shapes.ts";
import { Unsupported } from "../unsupported.ts";
import { hasDefault } from "./emit-messages.ts";
import type { Imports } from "./imports.ts";
import { className, fieldNames, memberName, unusedName } from "./names.ts";
import { quoted } from "./python-text.ts";
import { type TypeContext, typeText, valueText } from "./value-types.ts";

/** The request of a method: its parameters, the expression that builds it, and whether the client chooses its id. */
export interface RequestText {
  readonly parameters: readonly string[];
  readonly request: string;
  readonly choosesId: string;
}

/** How `calls.py` spells the messages of one family's calls. */
export class CallMessages {
  readonly #calls: FamilyCalls;
  readonly #shapes: Shapes;
  readonly #context: TypeContext;

  constructor({ all }: Model, calls: FamilyCalls, imports: Imports) {
    this.#calls = calls;
    this.#shapes = shapesOf(all);
    this.#context = { all, family: calls.requests, use: qualified, need: (name) => imports.use(name) };
  }

  get tableName(): string {
    return `_${snakeCase(this.#calls.requests.name).toUpperCase()}_CALLS`;
  }

  get fromServer(): string {
    return qualified(this.#calls.answers.typeName);
  }

  requestTypes(messages: readonly string[], separator = " | "): string {
    return messages.map((name) => qualified(this.#record(this.#calls.requests, name).name)).join(separator);
  }

  answerTypes(messages: readonly string[], separator = " | "): string {
    return messages.map((name) => qualified(this.#record(this.#calls.answers, name).name)).join(separator);
  }

  docOf(flow: PlannedFlow): string {
    return flow.doc ?? this.#record(flow.requests, flow.ask).doc;
  }

  requestOf(flow: PlannedFlow): RequestText {
    const record = this.#record(flow.requests, flow.ask);
    const attributes = fieldNames(record.fields.map(({ part }) => part));
    const taken = new Set(["self", "timeout"]);
    let choosesId = "False";
    const fields = record.fields.map((field) => {
      const attribute = attributes.get(field.part) ?? "";
      const name = unusedName(taken, attribute);
      const [type, fallback] = [typeText(field.shape, this.#context), this.#defaultOf(field)];
      if (!flow.choosesIds || field.name !== flow.match)
        return { parameter: `${name}: ${type}${fallback ? ` = ${fallback}` : ""}`, argument: `${attribute}=${name}` };
      choosesId = `${name} is None`;
      const unset = fallback ?? (this.#shapes.resolved(field.shape).kind === "text" ? '""' : "0");
      return {
        parameter: `${name}: ${type} | None = None`,
        argument: `${attribute}=${unset} if ${choosesId} else ${name}`,
      };
    });
    const request = `${qualified(record.name)}(${fields.map(({ argument }) => argument).join(", ")})`;
    return { parameters: fields.map(({ parameter }) => parameter), request, choosesId };
  }

  /** The attribute of an id or a counter, as a literal. The runtime has one name for it in all messages of a flow. */
  attributeOf({ name, requests, answers, ask, more = [], answer }: PlannedFlow, field: string): string {
    const records = [
      ...[ask, ...more].map((one) => this.#record(requests, one)),
      ...answer.map((one) => this.#record(answers, one)),
    ];
    const [attribute = "", other] = new Set(records.flatMap((record) => attributeIn(record, field) ?? []));
    if (other === undefined) return quoted(attribute);
    throw new Unsupported(
      `in Python, ${field} of the flow ${name} would be both ${attribute} and ${other}; rename a field`,
    );
  }

  /** The condition that `message`, of one of these types, has a mark. */
  markText(family: Family, types: readonly string[], mark: Mark): string {
    const conditions = new Map<string, string[]>();
    for (const record of types.map((type) => this.#record(family, type))) {
      const condition = this.#markIn(record, mark);
      conditions.set(condition, [...(conditions.get(condition) ?? []), qualified(record.name)]);
    }
    if (conditions.size === 1) return [...conditions.keys()].join("");
    return [...conditions].map(([text, own]) => `(isinstance(message, ${own.join(" | ")}) and ${text})`).join(" or ");
  }

  #markIn(record: RecordDeclaration, mark: Mark): string {
    const fields = markedFields(this.#shapes, record, mark);
    const holders = [record, ...fields.slice(0, -1).map(({ shape }) => this.#shapes.declared("record", shape))];
    const value = [
      "message",
      ...fields.map(({ name }, at) => attributeIn(holders[at] as RecordDeclaration, name)),
    ].join(".");
    const shape = this.#shapes.resolved((fields.at(-1) as FieldDeclaration).shape);
    const literal = (one: boolean | number | string) => {
      if (typeof one === "boolean") return one ? "True" : "False";
      if (typeof one === "number") return String(one);
      return shape.kind === "enum" ? `${qualified(shape.name)}.${memberName(one)}` : quoted(one);
    };
    const tests = [
      ...(mark.is.length === 0 ? [] : [`${value} in (${mark.is.map(literal).join(", ")},)`]),
      ...mark.ranges.map(({ min, max }) => `${min} <= ${value} <= ${max}`),
    ];
    return `${mark.isNot ? "not " : ""}(${tests.join(" or ")})`;
  }

  #defaultOf({ part }: FieldDeclaration): string | undefined {
    if (!hasDefault(part)) return undefined;
    return part.default === undefined || part.default === null
      ? "None"
      : valueText(part.default, part.step, this.#context);
  }

  #record(family: Family, message: string): RecordDeclaration {
    return recordIn(this.#shapes, family, message);
  }
}

/** Within a class, a method would also hide a built-in type from the annotations of the others. */
export function methodName({ name }: Pick<PlannedFlow, "name">): string {
  return unusedName(
    new Set("bool bytes close connect float functions int send str wait_closed".split(" ")),
    snakeCase(name),
  );
}

/** The handler of a message without an answer, such as `on_touch`. */
export function handlerName({ flows }: FamilyCalls, message: string): string {
  const name = `on_${snakeCase(message)}`;
  const flow = flows.find((one) => methodName(one) === name);
  if (flow === undefined) return name;
  throw new Unsupported(`in Python, ${name} would be the handler of both ${message} and ${flow.name}; rename the flow`);
}

function attributeIn({ fields }: RecordDeclaration, name: string): string | undefined {
  const field = fields.find((one) => one.name === name);
  return field && fieldNames(fields.map(({ part }) => part)).get(field.part);
}

function qualified(name: string): string {
  return `_messages.${className(name)}`;
}
