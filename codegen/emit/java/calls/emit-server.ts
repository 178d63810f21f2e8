import { pascalCase } from "../../../model/naming.ts";
import type { FamilyCalls, PlannedFlow } from "../../../plan/plan-calls.ts";
import { docText, listText } from "../java-text.ts";
import { typeName } from "../names.ts";
import { CallFile } from "./call-file.ts";
import { methodName } from "./call-names.ts";
import type { CallTypes } from "./call-types.ts";
import { configureClient } from "./emit-client.ts";

/** Emits the interface that a server's program implements. */
export function emitHandlers(all: CallTypes, calls: FamilyCalls): CallFile {
  const file = new CallFile(all.names);
  const context = `${file.own("CallContext")}<${typeName(calls.answers.typeName)}> context`;
  const end = `) throws ${file.library("java.lang.Exception")}`;
  file.doc([
    `Answers the calls of the family {@code ${calls.requests.name}}. Each handler runs on a virtual thread of its own, so it may block, and calls run concurrently. The thread is interrupted if its call ends early.`,
    "The server fills in the id and the counter of each answer. What a handler throws goes to {@code onError}, and fails its call.",
  ]);
  file.block(`public interface ${all.names.ofFamily(calls, "Handlers")}`, () => {
    for (const flow of calls.flows) {
      const [request, answer, more] = [all.classOf(flow.requests, flow.ask), all.answerOf(flow), all.moreOf(flow)];
      const isStream = flow.partial.length > 0;
      const parameters = [
        `${request} request`,
        ...(more === undefined ? [] : [`${file.library("java.lang.Iterable")}<${more}> more`]),
        ...(isStream ? [`${file.own("CallSink")}<${answer}> answers`] : []),
        context,
      ];
      file.member(
        `Answers {@link ${request}}${isStream ? ", and returns after its last answer" : ""}.`,
        docText(flow.doc),
      );
      file.list(`${isStream ? "void" : answer} ${methodName(flow)}(`, parameters, `${end};`);
    }
    for (const message of calls.oneWay) {
      const type = all.classOf(calls.requests, message);
      file.method(
        listText(`default void ${oneWayName(message)}(`, [`${type} message`, context], end),
        `throw new ${file.own("CallUnhandled")}(message);`,
        [
          `Takes {@link ${type}}, which has no answer. Later requests of the connection wait for it. By default the connection ends.`,
        ],
      );
    }
  });
  return file;
}

/** A flow of this name has another parameter, so the two can share it. */
export function oneWayName(message: string): string {
  return `on${pascalCase(message)}`;
}

/** Emits the functions that start a server on streams, and the choice of the handler for all kinds of servers. */
export function emitServer(all: CallTypes, calls: FamilyCalls): CallFile {
  const file = new CallFile(all.names);
  const [name, handlers] = [all.names.ofFamily(calls, "Server"), all.names.ofFamily(calls, "Handlers")];
  const [service, answers] = [file.own("CallService"), typeName(calls.answers.typeName)];
  const hasStreams = all.hasStreams(calls);
  file.doc([`Starts servers for the calls of the family {@code ${calls.requests.name}}.`]);
  file.block(`${hasStreams ? "public " : ""}final class ${name}`, () => {
    file.line(`private ${name}() {}`);
    if (hasStreams) writeServe(file, all, calls);
    const rules = `${all.names.ofFamily(calls, "Calls")}.CALL_RULES`;
    file.method(
      listText(`static ${service}<${answers}> service(`, [`${handlers} handlers`, configureServer(file, calls)], ")"),
      `if (handlers == null) {\n  throw new IllegalArgumentException("handlers is null");\n}\n${listText(`return new ${service}<>(`, [rules, "call -> handle(handlers, call)", `new ${file.own("CallServerOptions")}<>(configure)`], ");")}`,
    );
    const arms = [
      ...calls.flows.map((flow) => armOf(all, flow)),
      ...calls.oneWay.map(
        (one) => `case ${all.classOf(calls.requests, one)} message -> handlers.${oneWayName(one)}(message, call)`,
      ),
      `default -> throw new ${file.own("CallUnhandled")}(call.message())`,
    ];
    const parameters = [`${handlers} handlers`, `${file.own("CallRequest")}<${answers}> call`];
    file.method(
      listText("private static void handle(", parameters, `) throws ${file.library("java.lang.Exception")}`),
      `switch (call.message()) {\n${arms.map((arm) => `  ${arm};\n`).join("")}}`,
    );
  });
  return file;
}

/** Emits the only generated class that needs JeroMQ. */
export function emitZeromq(all: CallTypes, calls: FamilyCalls): CallFile {
  const file = new CallFile(all.names);
  const [name, client] = [all.names.ofFamily(calls, "Zeromq"), all.names.ofFamily(calls, "Client")];
  const socket = `${file.library("org.zeromq.ZMQ")}.Socket`;
  file.doc([
    `Runs the calls of the family {@code ${calls.requests.name}} over sockets of JeroMQ. A client or server owns its socket from then on, and closes it. Close it before the socket's context.`,
  ]);
  file.block(`public final class ${name}`, () => {
    file.line(`private ${name}() {}`);
    const connect = (...more: readonly string[]) =>
      listText(`public static ${client} connect(`, [`${socket} dealer`, ...more], ")");
    const connects = "Makes calls over a DEALER. It reconnects silently, so a lost call fails only at its timeout.";
    file.method(connect(), "return connect(dealer, _ -> {});", [connects]);
    file.method(
      connect(configureClient(file, all, calls)),
      `return ${file.own("CallDealer")}.connect(${client}.CLIENT_KIND, dealer, new ${file.own("CallClientOptions")}<>(configure));`,
      [connects],
    );
    const parameters = [`${socket} router`, `${all.names.ofFamily(calls, "Handlers")} handlers`];
    const serve = (...more: readonly string[]) =>
      listText(`public static ${file.own("CallServer")} serve(`, [...parameters, ...more], ")");
    const serves = "Answers the DEALER and REQ peers of a bound ROUTER, also through proxies.";
    file.method(serve(), "return serve(router, handlers, _ -> {});", [serves]);
    file.method(
      serve(configureServer(file, calls)),
      `return ${file.own("CallRouter")}.serve(${all.names.ofFamily(calls, "Server")}.service(handlers, configure), router);`,
      [serves],
    );
  });
  return file;
}

function writeServe(file: CallFile, all: CallTypes, calls: FamilyCalls): void {
  const failure = file.library("java.io.IOException");
  const targets = [
    ["String", "address", "Listens at {@code tcp://host:port}. With port 0 it takes a free one."],
    [file.library("java.net.ServerSocket"), "listener", "Serves a bound socket, which the server owns from now on."],
    [
      file.library("java.nio.channels.ServerSocketChannel"),
      "listener",
      "Serves a bound channel, such as a Unix socket, which the server owns from now on.",
    ],
  ] as const;
  for (const [type, target, doc] of targets) {
    const parameters = [`${type} ${target}`, `${all.names.ofFamily(calls, "Handlers")} handlers`];
    const head = (...more: readonly string[]) =>
      listText(`public static ${file.own("CallServer")} serve(`, [...parameters, ...more], `) throws ${failure}`);
    const tags = [`@throws ${failure} if it cannot listen`];
    file.method(head(), `return serve(${target}, handlers, _ -> {});`, [doc], tags);
    const statement = `return new ${file.own("CallListener")}<>(service(handlers, configure)).listen(${target});`;
    file.method(head(configureServer(file, calls)), statement, [doc], tags);
  }
}

function configureServer(file: CallFile, { answers }: FamilyCalls): string {
  const options = `${file.own("CallServerOptions")}<${typeName(answers.typeName)}>`;
  return `${file.library("java.util.function.Consumer")}<${options}> configure`;
}

function armOf(all: CallTypes, flow: PlannedFlow): string {
  const more = all.moreOf(flow);
  const isStream = flow.partial.length > 0;
  const values = [
    "request",
    ...(more ? [`call.more(${more}.class)`] : []),
    ...(isStream ? ["call::send"] : []),
    "call",
  ];
  const handled = `handlers.${methodName(flow)}(${values.join(", ")})`;
  return `case ${all.classOf(flow.requests, flow.ask)} request -> ${isStream ? handled : `call.answer(${handled})`}`;
}
