import { commentText } from "../../../model/documentation.ts";
import type { Family, Model } from "../../../model/model.ts";
import { camelCase, pascalCase } from "../../../model/naming.ts";
import { callableFlows } from "../../../plan/callable-flows.ts";
import { isVersioned } from "../../../plan/frame-parts.ts";
import { type FamilyCalls, type PlannedFlow, recordIn } from "../../../plan/plan-calls.ts";
import { type RecordDeclaration, shapesOf } from "../../../plan/shapes.ts";
import { frameEnd } from "../../../stream/frame-ends.ts";
import type { GeneratedFile, GenerateOptions } from "../../generated-file.ts";
import { plannedCalls } from "../../planned-calls.ts";
import { narrowedTypes } from "../narrowed-types.ts";
import { printSourceFile } from "../source-file.ts";
import { flowRows, methodName, negotiationText } from "./flow-rows.ts";

/** Emits `calls.ts`: for each family with requests, the types of its clients and handlers, and its flows as data. */
export function emitCalls(model: Model, options: GenerateOptions): readonly GeneratedFile[] {
  const families = plannedCalls(model, options);
  const hasStreams = families
    .flatMap(({ requests, answers }) => [requests, answers])
    .some((family) => !("reason" in frameEnd(model, family)));
  const statements = [
    'import type * as calls from "hawser/calls";',
    `import * as codec from "./codec${options.importExtension}";`,
    `import type * as messages from "./messages${options.importExtension}";`,
    ...(hasStreams ? [`import * as stream from "./stream${options.importExtension}";`] : []),
    ...callableFlows(model).omissions.map((omission) => `\n// ${omission}`),
    ...families.map((family) => familyText(model, family)),
  ];
  return [{ name: "calls.ts", text: printSourceFile(statements, options) }];
}

function familyText(model: Model, calls: FamilyCalls): string {
  const { requests, answers, flows, versions, negotiation } = calls;
  const name = pascalCase(requests.name);
  const context = `context: calls.FlowContext<${name}Types>`;
  const oneWay = calls.oneWay.map((name) => ({ name, record: recordOf(model, requests, name) }));
  const handlers = [
    ...flows.map((flow) => handlerText(model, flow, context)),
    ...oneWay.map((variant) => {
      const signature = `(message: ${decodedType(model, variant.record)}, ${context}) => unknown`;
      return member(variant.record.doc, `readonly ${variant.name}?: ${signature};`);
    }),
  ];
  const lastAnswers = new Set(
    flows.flatMap((flow) =>
      resultTypes(
        model,
        flow,
        flow.answer.filter((answer) => flow.lastWhen !== undefined || !flow.partial.includes(answer)),
      ),
    ),
  );
  return `
${commentText(`A client that sends the family \`${requests.name}\`.`)}
export type ${name}Client = calls.CallClient<${name}Types>;

export interface ${name}Methods {
${flows.map((flow) => methodText(model, flow)).join("\n")}
}

${commentText("A server has a handler for each flow. Handlers for the messages without an answer are optional.")}
export interface ${name}Handlers {
${handlers.join("\n")}
}

export interface ${name}Types {
  readonly methods: ${name}Methods;
  readonly handlers: ${name}Handlers;
  readonly oneWay: ${oneWay.map(({ record }) => `messages.${record.name}`).join(" | ") || "never"};
  readonly fromServer: messages.${answers.typeName};
  readonly request: ${flows.map((flow) => decodedType(model, recordOf(model, requests, flow.ask))).join(" | ")};
  readonly lastAnswer: ${[...lastAnswers].join(" | ")};
  readonly version: ${versions.join(" | ")};
}

${commentText("The first argument of `connectStream`, `serveStream` and the other functions of `hawser/calls`.")}
export const ${requests.name}Calls: calls.Calls<${name}Types> = {
  versions: [${versions.join(", ")}],
  requests: ${codecText(model, requests)},
  answers: ${codecText(model, answers)},
  flows: [
${flows.flatMap(flowRows).join("\n")}
  ],
  hasOneWay: ${oneWay.length > 0},${negotiation === undefined ? "" : `\n  negotiation: ${negotiationText(negotiation)},`}
};`;
}

function methodText(model: Model, flow: PlannedFlow): string {
  const ask = recordOf(model, flow.requests, flow.ask);
  const id = ask.fields.find(({ name }) => flow.choosesIds && name === flow.match);
  const type = `messages.${ask.name}`;
  const optional = id === undefined ? '"type"' : `"type" | "${id.name}"`;
  const isEmpty = flow.more === undefined && ask.fields.every((field) => field === id);
  const request = `request${isEmpty ? "?" : ""}: Omit<${type}, ${optional}> & Partial<Pick<${type}, ${optional}>>`;
  const answer = flow.answer.map((name) => decodedType(model, recordOf(model, flow.answers, name))).join(" | ");
  const result = flow.partial.length === 0 ? "Promise" : "AsyncIterableIterator";
  const given = flow.more?.map((name) => givenType(model, flow.requests, name, [flow.match, flow.counter])).join(" | ");
  const more = given === undefined ? "" : `, more: Iterable<${given}> | AsyncIterable<${given}>`;
  const signature = `(${request}${more}, options?: calls.FlowCallOptions) => ${result}<${answer}>`;
  return member(flow.doc ?? ask.doc, `readonly ${methodName(flow)}: ${signature};`);
}

function handlerText(model: Model, flow: PlannedFlow, context: string): string {
  const ask = recordOf(model, flow.requests, flow.ask);
  const answer = resultTypes(model, flow, flow.answer).join(" | ");
  const result =
    flow.partial.length === 0 ? `${answer} | PromiseLike<${answer}>` : `Iterable<${answer}> | AsyncIterable<${answer}>`;
  const taken = flow.more?.map((name) => decodedType(model, recordOf(model, flow.requests, name))).join(" | ");
  const more = taken === undefined ? "" : `, more: AsyncIterable<${taken}>`;
  const signature = `(request: ${decodedType(model, ask)}${more}, ${context}) => ${result}`;
  return member(flow.doc ?? ask.doc, `readonly ${methodName(flow)}: ${signature};`);
}

/** The types of answers as a server gives them. */
function resultTypes(model: Model, flow: PlannedFlow, answers: readonly string[]): readonly string[] {
  const counterIn = (name: string) => (flow.counting?.answers.includes(name) ? flow.counter : undefined);
  return answers.map((name) => givenType(model, flow.answers, name, [flow.match, counterIn(name)]));
}

/** The type of a message without the fields that hawser fills in. */
function givenType(model: Model, family: Family, message: string, filled: readonly (string | undefined)[]): string {
  const type = `messages.${recordOf(model, family, message).name}`;
  const keys = filled.filter((field) => field !== undefined).map((field) => `"${field}"`);
  return keys.length === 0 ? type : `Omit<${type}, ${keys.join(" | ")}>`;
}

function codecText(model: Model, family: Family): string {
  const { typeName } = family;
  const end = frameEnd(model, family);
  const withVersion = `(frame) => ({ message: codec.decode${typeName}(frame), version: ${model.versions.at(-1)?.number} })`;
  return `{
    encode: codec.encode${typeName},
    decode: ${isVersioned(model) ? `codec.decode${typeName}` : withVersion},
    frameEnd: ${"reason" in end ? JSON.stringify({ reason: end.reason }) : `stream.${camelCase(typeName)}Stream.frameEnd`},
  }`;
}

function member(doc: string, declaration: string): string {
  return `${doc.trim() && `${commentText(doc)}\n`}${declaration}`.replaceAll(/^/gm, "  ");
}

function decodedType(model: Model, record: RecordDeclaration): string {
  return `messages.${narrowedTypes(model).exact(record.name)}`;
}

function recordOf({ all }: Model, family: Family, message: string): RecordDeclaration {
  return recordIn(shapesOf(all), family, message);
}
