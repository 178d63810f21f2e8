import type { Family } from "../../../model/model.ts";
import type { IdRange } from "../../../plan/callable-flows.ts";
import { isVersioned } from "../../../plan/frame-parts.ts";
import type { FamilyCalls, FlowRow, Negotiation } from "../../../plan/plan-calls.ts";
import { frameEnd } from "../../../stream/frame-ends.ts";
import { maxSizeText } from "../emit-streams.ts";
import { type GoWriter, quoted } from "../go-text.ts";
import { callStd } from "../libraries.ts";
import { goName } from "../names.ts";
import type { CallNames, FamilyNames, FlowNames, OneWayNames } from "./call-names.ts";
import { FieldAccess } from "./field-access.ts";
import { PartPrinter, type Role } from "./print-parts.ts";

/** Prints the `callTable` of each family, from which the runtime runs its flows. */
export class TablePrinter {
  readonly #names: CallNames;
  readonly #parts: PartPrinter;
  readonly #codecs = new Map<string, string>();

  constructor(names: CallNames) {
    this.#names = names;
    this.#parts = new PartPrinter(names);
  }

  write(writer: GoWriter, family: FamilyNames): void {
    const { calls } = family;
    const [requests, answers] = [calls.requests, calls.answers].map((one) => this.#codec(writer, one));
    const flows = family.flows.flatMap((one) => one.flow.rows.map((row) => this.#flow(writer, family, one, row)));
    writer.begin();
    writer.line(`var ${family.table} = ${callStd.sync}.OnceValue(func() *callTable {`);
    writer.indented(() => {
      writer.line(`table := &callTable{versions: ${ints(calls.versions)}, requests: ${requests}, answers: ${answers}}`);
      for (const flow of flows) writer.line(`table.flows = append(table.flows, ${flow})`);
      for (const message of family.oneWay) this.#writeOneWay(writer, calls, message);
      if (calls.negotiation !== undefined) this.#writeNegotiation(writer, calls, calls.negotiation);
      writer.line("return table");
    });
    writer.line("})");
    this.#parts.writeDue(writer);
  }

  /** Returns the expression for a family's `callCodec`. Two clients may share it. */
  #codec(writer: GoWriter, family: Family): string {
    return this.#codecs.getOrInsertComputed(family.name, () => {
      const name = this.#names.declare(`callsCodecOf${goName(family.name)}`);
      writer.begin();
      writer.block(`func ${name}() (codec callCodec)`, () => {
        this.#writeNameOf(writer, family);
        this.#writeConversions(writer, family);
        writer.line("return codec");
      });
      return `${name}()`;
    });
  }

  #writeNameOf(writer: GoWriter, family: Family): void {
    const { types } = this.#names;
    const { variants } = types.shapes.declared("union", { kind: "union", name: family.typeName });
    writer.block("codec.nameOf = func(message any) string", () => {
      writer.choose(
        "m := message.(type)",
        variants.map(({ name, record }) => [
          `case *${types.text(record)}`,
          () => writer.line(`return callNameOf(m, ${quoted(name)})`),
        ]),
      );
      writer.line('return ""');
    });
  }

  #writeConversions(writer: GoWriter, family: Family): void {
    const { model } = this.#names;
    const type = this.#names.family(family);
    const hasVersions = isVersioned(model);
    writer.returning(
      "codec.encode = func(dst []byte, message any, version int) ([]byte, error)",
      `Append${type}(dst, message.(${type})${hasVersions ? ", ProtocolVersion(version)" : ""})`,
    );
    writer.block("codec.decode = func(frame []byte) (any, int, error)", () => {
      writer.line(`message, ${hasVersions ? "version, " : ""}err := Decode${type}(frame)`);
      writer.line(`return message, ${hasVersions ? "int(version)" : model.versions.at(-1)?.number}, err`);
    });
    const end = frameEnd(model, family);
    if ("reason" in end) return;
    writer.block(`codec.frames = func(reader ${callStd.io}.Reader, maxSize int) func() ([]byte, error)`, () => {
      writer.line(`stream, limit := &wireStream{reader: reader}, ${callStd.cmp}.Or(maxSize, ${maxSizeText(end)})`);
      writer.returning("return func() ([]byte, error)", `stream.next(wireStreamOf${type}, limit, nil)`);
    });
    if (end.line !== undefined) writer.line("codec.toLine = wireStreamTheLine.carrying");
  }

  /** Returns the expression for a row's `callFlow`. */
  #flow(writer: GoWriter, family: FamilyNames, names: FlowNames, row: FlowRow): string {
    const { flow } = names;
    const name = this.#names.declare(`callsFlow${goName(flow.name)}`);
    const members = {
      match: row.match && quoted(row.match),
      ids: row.ids && rangeText(row.ids),
      counter: flow.counting && rangeText(flow.counting),
      ...this.#partsOf(names, row),
      hasSeveralAnswers: flow.partial.length > 0 ? "true" : undefined,
      isQuiet: flow.quiet ? "true" : undefined,
    };
    writer.begin();
    writer.block(`func ${name}() *callFlow`, () => {
      writer.line(`flow := &callFlow{name: ${quoted(flow.name)}, versions: ${ints(row.versions)}}`);
      for (const [member, value] of Object.entries(members)) if (value) writer.line(`flow.${member} = ${value}`);
      writer.returning("flow.serve = func(handlers any, r *callRequest) (any, error)", serveText(family, names));
      writer.line("return flow");
    });
    return `${name}()`;
  }

  #partsOf({ flow }: FlowNames, { match, ids }: FlowRow): Readonly<Record<string, string | undefined>> {
    const { counting, cancelling, failing } = flow;
    const request = (message: string, role?: Partial<Role>) =>
      this.#parts.use({ family: flow.requests, message, match, ...role });
    const answer = (message: string, role: Partial<Role>) =>
      this.#parts.use({ family: flow.answers, message, match, ...role });
    const more = flow.more?.map((message) =>
      request(message, { counter: counting?.field, isLast: flow.end?.includes(message) || flow.endWhen }),
    );
    const answers = flow.answer.map((message) =>
      answer(message, {
        counter: counting?.answers.includes(message) ? counting.field : undefined,
        isLast: !flow.partial.includes(message) || flow.lastWhen,
      }),
    );
    const own = (one: NonNullable<typeof failing>) =>
      `answer: ${answer(one.answer, { own: {} })}, versions: ${ints(one.versions)}`;
    return {
      ask: request(flow.ask, { isCounted: ids !== undefined }),
      more: more && `[]*callPart{${more.join(", ")}}`,
      answers: `[]*callPart{${answers.join(", ")}}`,
      cancel: cancelling && `&callOwn{ask: ${request(cancelling.ask, { own: {} })}, ${own(cancelling)}}`,
      failure: failing && `&callOwn{${own(failing)}}`,
    };
  }

  #writeOneWay(writer: GoWriter, calls: FamilyCalls, { message, type, handler, method }: OneWayNames): void {
    const part = this.#parts.use({ family: calls.requests, message, match: calls.negotiation?.match, keepsId: true });
    writer.line(`table.oneWay = append(table.oneWay, callOneWayOf(${part}, func(h ${handler}, r *callRequest) error {`);
    writer.indented(() => writer.line(`return h.${method}(r, r.message.(*${type}))`));
    writer.line("}))");
  }

  #writeNegotiation(writer: GoWriter, calls: FamilyCalls, negotiation: Negotiation): void {
    const { match, id, idType, repeated } = negotiation;
    const range = { oldest: Math.min(...calls.versions), newest: Math.max(...calls.versions) };
    const record = this.#names.record(calls.answers, negotiation.answer);
    const members = {
      ask: this.#parts.use({ family: calls.requests, message: negotiation.ask, match, own: {} }),
      answer: this.#parts.use({ family: calls.answers, message: negotiation.answer, match, own: range }),
      id: idType === "string" ? `callID{text: "${id}"}` : `callID{number: ${id}}`,
      repeated: `[][2]int{${repeated.map(({ start, end }) => `{${start}, ${end}}`).join(", ")}}`,
    };
    writer.line(`table.negotiation = &callNegotiation{match: ${quoted(match)}}`);
    for (const [member, value] of Object.entries(members)) writer.line(`table.negotiation.${member} = ${value}`);
    writer.block("table.negotiation.rangeIn = func(answer any) (oldest, newest int)", () => {
      const ends = Object.keys(range).map((name) => `int(${new FieldAccess(this.#names.types, record, name).value})`);
      writer.line(`m := answer.(*${this.#names.types.text(record)})`);
      writer.line(`return ${ends.join(", ")}`);
    });
  }
}

function serveText({ handlers }: FamilyNames, { flow, method, ask, more }: FlowNames): string {
  const further = more === undefined ? "" : `, callFurtherRequests[${more.type}](r)`;
  const call = `handlers.(${handlers}).${method}(r, r.message.(*${ask})${further})`;
  return flow.partial.length > 0 ? `nil, callSendAll(r, ${call})` : call;
}

function rangeText({ type, min, max }: IdRange): string {
  return `&callRange{min: ${min}, max: ${max}${type === "string" ? ", isText: true" : ""}}`;
}

function ints(numbers: readonly number[]): string {
  return `[]int{${numbers.join(", ")}}`;
}
