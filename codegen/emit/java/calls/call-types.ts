import type { Family, Model } from "../../../model/model.ts";
import { type FamilyCalls, type PlannedFlow, recordIn } from "../../../plan/plan-calls.ts";
import type { RecordDeclaration } from "../../../plan/shapes.ts";
import { frameEnd } from "../../../stream/frame-ends.ts";
import type { RecordRole } from "../emit-records.ts";
import { JavaWriter, listText } from "../java-text.ts";
import type { JavaTypes } from "../java-types.ts";
import { typeName } from "../names.ts";
import { CallNames } from "./call-names.ts";

/** A sealed interface of some messages of a family, such as the answers of one flow. */
interface Subset {
  readonly name: string;
  readonly doc: string;
  readonly family: Family;
  readonly records: readonly RecordDeclaration[];
}

/** The types in the signatures of calls, and what they add to the types of the schema. */
export class CallTypes {
  readonly names: CallNames;
  readonly types: JavaTypes;
  readonly model: Model;
  readonly families: readonly FamilyCalls[];
  readonly #subsets = new Map<string, Subset>();
  /** By record: the fields that the runtime sets in each of the record's uses. */
  readonly #filled = new Map<string, readonly string[]>();

  constructor(model: Model, types: JavaTypes, families: readonly FamilyCalls[]) {
    const { declarations } = types.shapes;
    const variants = declarations.flatMap((one) => (one.kind === "union" ? one.variants : []));
    const classes = declarations.filter((one) => one.kind !== "alias" || one.isCircular);
    this.names = new CallNames([...classes, ...variants.map(({ record }) => record)].map(({ name }) => typeName(name)));
    this.types = types;
    this.model = model;
    this.families = families;
    for (const calls of families) {
      this.oneWayOf(calls);
      for (const flow of calls.flows) this.#add(flow);
    }
  }

  record(family: Family, message: string): RecordDeclaration {
    return recordIn(this.types.shapes, family, message);
  }

  classOf(family: Family, message: string): string {
    return typeName(this.record(family, message).name);
  }

  answerOf(flow: PlannedFlow): string {
    const doc = `An answer of the flow {@code ${flow.name}}.`;
    return this.#narrowest(flow.answers, flow.answer, doc, () => this.names.ofFlow(flow, "Answer"));
  }

  /** `undefined` if the flow has no further requests. */
  moreOf(flow: PlannedFlow): string | undefined {
    const doc = `A further request of the flow {@code ${flow.name}}.`;
    return flow.more && this.#narrowest(flow.requests, flow.more, doc, () => this.names.ofFlow(flow, "More"));
  }

  /** `undefined` if all requests belong to calls. */
  oneWayOf(calls: FamilyCalls): string | undefined {
    if (calls.oneWay.length === 0) return undefined;
    const doc = "A message that belongs to no call.";
    return this.#narrowest(calls.requests, calls.oneWay, doc, () => this.names.ofFamily(calls, "OneWay"));
  }

  /** Whether a byte stream can carry the calls. */
  hasStreams({ requests, answers }: FamilyCalls): boolean {
    return [requests, answers].every((family) => !("reason" in frameEnd(this.model, family)));
  }

  roleOf(record: RecordDeclaration): RecordRole {
    const interfaces = [...this.#subsets.values()].filter(({ records }) => records.includes(record));
    return { interfaces: interfaces.map(({ name }) => name), filled: this.#filled.get(record.name) ?? [] };
  }

  /** The interfaces that a family's own must permit. */
  subsetsOf(family: Family | undefined): readonly string[] {
    return [...this.#subsets.values()].filter((one) => one.family.name === family?.name).map(({ name }) => name);
  }

  subsetClasses(): readonly (readonly [string, string])[] {
    return [...this.#subsets.values()].map(({ name, doc, family, records }) => {
      const writer = new JavaWriter();
      const permitted = records.map((record) => typeName(record.name));
      writer.doc([doc]);
      writer.block(
        listText(`public sealed interface ${name} extends ${typeName(family.typeName)} permits `, permitted, ""),
        () => {},
      );
      return [name, writer.toString()];
    });
  }

  #add(flow: PlannedFlow): void {
    const { requests, answers, counting } = flow;
    const id = flow.match === undefined ? [] : [flow.match];
    const counter = counting === undefined ? [] : [counting.field];
    this.answerOf(flow);
    this.moreOf(flow);
    this.#fill(requests, flow.ask, flow.choosesIds ? id : []);
    for (const message of flow.more ?? []) this.#fill(requests, message, [...id, ...counter]);
    for (const answer of flow.answer)
      this.#fill(answers, answer, counting?.answers.includes(answer) ? [...id, ...counter] : id);
  }

  #fill(family: Family, message: string, fields: readonly string[]): void {
    const { name } = this.record(family, message);
    this.#filled.set(name, this.#filled.get(name)?.filter((field) => fields.includes(field)) ?? fields);
  }

  #narrowest(family: Family, messages: readonly string[], doc: string, nameOf: () => string): string {
    const records = [...new Set(messages)].map((message) => this.record(family, message));
    if (records.length === 1 && records[0] !== undefined) return typeName(records[0].name);
    const name = nameOf();
    this.#subsets.set(name, { name, doc, family, records });
    return name;
  }
}
