import type { FamilyCalls, PlannedFlow } from "../../../plan/plan-calls.ts";
import { newRecordText, requiredFields } from "../emit-records.ts";
import { docText, listText } from "../java-text.ts";
import { memberName, typeName } from "../names.ts";
import { CallFile } from "./call-file.ts";
import { asyncName, methodName } from "./call-names.ts";
import type { CallTypes } from "./call-types.ts";

/** Emits the class with a method for each flow. */
export function emitClient(all: CallTypes, calls: FamilyCalls): CallFile {
  const file = new CallFile(all.names);
  const name = all.names.ofFamily(calls, "Client");
  const [core, answers] = [file.own("CallClient"), typeName(calls.answers.typeName)];
  file.doc([
    `Makes the calls of the family {@code ${calls.requests.name}} over one connection. Any number of threads can share it.`,
    `A call without an answer throws {@link ${file.own("CallException")}}, and an invalid request {@link WireException}. Interrupting a call, or cancelling its future, cancels it. The stages of a future can run on the thread that reads the answers, so they must not block.`,
  ]);
  file.block(`public final class ${name} implements ${file.library("java.lang.AutoCloseable")}`, () => {
    const parts = [`${all.names.ofFamily(calls, "Calls")}.CALL_RULES`, `${answers}.class`, `${name}::new`];
    file.list(`static final ${core}.Kind<${name}, ${answers}> CLIENT_KIND = new ${core}.Kind<>(`, parts, ");");
    file.member();
    file.line(`private final ${core} calls;`);
    file.method(`private ${name}(${core} calls)`, "this.calls = calls;");
    if (all.hasStreams(calls)) writeConnect(file, name, configureClient(file, all, calls));
    for (const flow of calls.flows) writeFlow(file, all, calls, flow);
    writeSend(file, all.oneWayOf(calls));
    writeOthers(file, name);
  });
  return file;
}

/** The parameter for the options of a client. */
export function configureClient(file: CallFile, all: CallTypes, calls: FamilyCalls): string {
  const options = `${file.own("CallClientOptions")}<${all.names.ofFamily(calls, "Client")}, ${typeName(calls.answers.typeName)}>`;
  return `${file.library("java.util.function.Consumer")}<${options}> configure`;
}

function writeConnect(file: CallFile, name: string, configure: string): void {
  const opener = `${file.library("java.util.concurrent.Callable")}<${file.own("CallSocket")}>`;
  const throws = [`@throws ${file.own("CallException")} if there is no connection within 20 s`];
  const targets = [
    ["String", "address", "Connects to {@code tcp://host:port}"],
    [opener, "open", "Connects by a function of the program, such as one that opens a Unix socket"],
  ];
  for (const [type, target, doc] of targets) {
    const head = (...more: readonly string[]) =>
      listText(`public static ${name} connect(`, [`${type} ${target}`, ...more], ")");
    file.method(head(), `return connect(${target}, _ -> {});`, [`${doc}.`], throws);
    const statement = `return CLIENT_KIND.connect(${target}, new ${file.own("CallClientOptions")}<>(configure));`;
    file.method(
      head(configure),
      statement,
      [`${doc}, with options. With {@code reconnect} it returns at once.`],
      throws,
    );
  }
}

function writeFlow(file: CallFile, all: CallTypes, calls: FamilyCalls, flow: PlannedFlow): void {
  const { types } = all;
  const record = all.record(flow.requests, flow.ask);
  const [request, answer, further] = [typeName(record.name), all.answerOf(flow), all.moreOf(flow)];
  const chosen = flow.choosesIds && flow.match !== undefined ? [flow.match] : [];
  const fields = requiredFields(types, record).filter(({ name }) => !chosen.includes(name));
  // No name of a field has an underscore.
  const source = fields.some(({ name }) => name === "more") ? "more_" : "more";
  const more = further === undefined ? [] : [`${file.library("java.lang.Iterable")}<? extends ${further}> ${source}`];
  const future = () => `${file.library("java.util.concurrent.CompletableFuture")}<${answer}>`;
  const forms: readonly (readonly [result: string, method: string, core: string, doc: string])[] =
    flow.partial.length > 0
      ? [[`${file.own("CallAnswers")}<${answer}>`, methodName(flow), "stream", "and returns its answers as they come"]]
      : [
          [answer, methodName(flow), "call", "and waits for its answer"],
          [future(), asyncName(flow, calls), "callAsync", "without waiting"],
        ];
  const notes = [
    docText(flow.doc),
    further
      ? `A thread of the client takes the further requests from {@code ${source}}, and is interrupted if the call ends early.`
      : "",
  ];
  const values = new Map(fields.map(({ name }) => [name, memberName(name)]));
  // A version without the id takes only the field's default.
  const unset = flow.rows.every(({ match }) => match !== undefined) ? chosen : [];
  const made = [newRecordText(types, record, values, unset), ...(further ? [source] : [])];
  const parameters = fields.map(({ name, shape }) => `${types.stored(shape)} ${memberName(name)}`);
  for (const [result, method, core, doc] of forms) {
    const head = (first: readonly string[]) => listText(`public ${result} ${method}(`, [...first, ...more], ")");
    const summary = `Sends {@link ${request}}, ${doc}.`;
    if (
      types.fitsParameters(
        fields.map(({ shape }) => shape),
        1 + more.length,
      )
    )
      file.method(head(parameters), listText(`return ${method}(`, made, ");"), [summary, ...notes]);
    const id = chosen.length === 0 ? "" : ` The client chooses the {@code ${flow.match}} if it is 0 or empty.`;
    const statement = `return calls.${core}(request, ${further ? source : "null"}, ${answer}.class);`;
    file.method(head([`${request} request`]), statement, [summary + id, ...notes]);
  }
}

function writeSend(file: CallFile, oneWay: string | undefined): void {
  if (oneWay === undefined) return;
  const future = `${file.library("java.util.concurrent.CompletableFuture")}<${file.library("java.lang.Void")}>`;
  file.method(`public void send(${oneWay} message)`, "calls.send(message);", [
    "Sends a message that has no answer, and waits until the connection has taken it. That does not prove its arrival, but a later answer does, or {@link #close}. In {@code onMessage} it does not wait.",
  ]);
  file.method(`public ${future} sendAsync(${oneWay} message)`, "return calls.sendAsync(message);", [
    "Sends a message that has no answer, without waiting.",
  ]);
}

function writeOthers(file: CallFile, name: string): void {
  const stage = `${file.library("java.util.concurrent.CompletionStage")}<${file.library("java.lang.Void")}>`;
  file.method(
    `public ${name} withTimeout(${file.library("java.time.Duration")} limit)`,
    `return new ${name}(calls.withTimeout(limit));`,
    [
      "Returns a view whose calls have another time limit, also those of quiet flows. It shares this client's connection.",
    ],
  );
  file.method(`public ${stage} closed()`, "return calls.closed();", [
    "Returns a stage that completes when the client has closed, for any reason.",
  ]);
  file.method(
    "@Override\npublic void close()",
    "calls.close();",
    [
      "Closes the connection. Calls without an answer fail with {@code ERR_CLOSED}. In {@code onMessage} and {@code onError} it does not wait, and reports its failure to {@code onError}.",
    ],
    [`@throws ${file.own("CallPeerException")} if a message without an answer may not have been handled`],
  );
}
