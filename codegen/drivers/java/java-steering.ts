/** The generated part of the adapter for calls. It lies in the schema's package, but uses only what is public. */

import { CallFile } from "../../emit/java/calls/call-file.ts";
import { asyncName, methodName } from "../../emit/java/calls/call-names.ts";
import type { CallTypes } from "../../emit/java/calls/call-types.ts";
import { oneWayName } from "../../emit/java/calls/emit-server.ts";
import { newRecordText } from "../../emit/java/emit-records.ts";
import { memberName, typeName } from "../../emit/java/names.ts";
import { isVersioned } from "../../plan/frame-parts.ts";
import type { FamilyCalls, PlannedFlow } from "../../plan/plan-calls.ts";

/** A class with `main`. No type of a schema has an underscore within its name. */
export const steeringClass = "Steer_Calls";

export function emitSteering(all: CallTypes, hasZeromq: boolean): CallFile {
  const file = new CallFile(all.names);
  file.block(`public final class ${steeringClass}`, () => {
    const entries = all.families.map(({ requests }, index) => `Map.entry("${requests.name}", new Family_${index}())`);
    file.line(`private ${steeringClass}() {}`);
    file.method(
      "public static void main(String[] args)",
      `steering.SteerCalls.run(Map.ofEntries(${entries.join(", ")}));`,
    );
    for (const [index, calls] of all.families.entries()) {
      const types = `${all.names.ofFamily(calls, "Client")}, ${typeName(calls.answers.typeName)}`;
      file.member();
      file.block(`private static final class Family_${index} implements steering.SteeredFamily<${types}>`, () => {
        writeCodecs(file, all, calls);
        writeClient(file, all, calls, hasZeromq);
        writeServer(file, all, calls, hasZeromq);
      });
    }
  });
  return file;
}

function writeCodecs(file: CallFile, { model }: CallTypes, { requests, answers, versions }: FamilyCalls): void {
  const [message, version] = isVersioned(model) ? [".message()", `ProtocolVersion.V${versions.at(-1)}`] : ["", ""];
  for (const [role, family] of Object.entries({ Request: requests, Answer: answers })) {
    const type = typeName(family.typeName);
    file.method(`public ${type} decode${role}(byte[] frame)`, `return ${type}.decode(frame)${message};`);
    file.method(`public byte[] encode${role}(Object message)`, `return ((${type}) message).encode(${version});`);
  }
}

function writeClient(file: CallFile, all: CallTypes, calls: FamilyCalls, hasZeromq: boolean): void {
  const client = all.names.ofFamily(calls, "Client");
  const options = `${file.own("CallClientOptions")}<${client}, ${typeName(calls.answers.typeName)}>`;
  const overZeromq = `${all.names.ofFamily(calls, "Zeromq")}.connect(steering.SteeredSockets.dealer(address), configure)`;
  file.method(
    `public ${client} connect(boolean isZeromq, String address, java.util.function.Consumer<${options}> configure)`,
    linkChoice(hasZeromq && overZeromq, all.hasStreams(calls) && `${client}.connect(address, configure)`),
  );
  file.method(
    `public ${client} withTimeout(${client} client, java.time.Duration limit)`,
    "return client.withTimeout(limit);",
  );
  const arms = calls.flows.map(
    (flow) => `  case ${all.classOf(flow.requests, flow.ask)} one -> ${callText(all, calls, flow)};\n`,
  );
  file.method(
    `public Object call(${client} client, Object request, boolean keepsId, java.lang.Iterable<Object> more)`,
    `return switch (request) {\n${arms.join("")}  default -> throw new IllegalArgumentException(request + " starts no call");\n};`,
  );
  const oneWay = all.oneWayOf(calls);
  file.method(
    `public java.util.concurrent.CompletableFuture<?> send(${client} client, Object message)`,
    oneWay
      ? `return client.sendAsync((${oneWay}) message);`
      : 'throw new IllegalArgumentException("all requests belong to calls");',
  );
}

function callText(all: CallTypes, calls: FamilyCalls, flow: PlannedFlow): string {
  const record = all.record(flow.requests, flow.ask);
  const kept = record.fields.filter(({ name }) => name !== flow.match);
  const values = new Map(kept.map(({ name }) => [name, `one.${memberName(name)}()`]));
  const withoutId = newRecordText(all.types, record, values, [flow.match ?? ""]);
  const request = flow.choosesIds && flow.match !== undefined ? `keepsId ? one : ${withoutId}` : "one";
  const more = all.moreOf(flow);
  const method = flow.partial.length > 0 ? methodName(flow) : asyncName(flow, calls);
  return `client.${method}(${request}${more ? `, steering.SteeredFamily.typed(more, ${more}.class)` : ""})`;
}

function writeServer(file: CallFile, all: CallTypes, calls: FamilyCalls, hasZeromq: boolean): void {
  const [answers, handlers] = [typeName(calls.answers.typeName), all.names.ofFamily(calls, "Handlers")];
  const end = `${file.own("CallContext")}<${answers}> context) throws java.lang.Exception`;
  const steered = `steering.SteeredServer<${answers}> server`;
  const configure = `java.util.function.Consumer<${file.own("CallServerOptions")}<${answers}>> configure`;
  const overZeromq = `${all.names.ofFamily(calls, "Zeromq")}.serve(steering.SteeredSockets.router(), new Handlers_(server), configure)`;
  const overTcp = `${all.names.ofFamily(calls, "Server")}.serve("tcp://127.0.0.1:0", new Handlers_(server), configure)`;
  file.method(
    `public ${file.own("CallServer")} serve(boolean isZeromq, ${steered}, ${configure}) throws java.io.IOException`,
    linkChoice(hasZeromq && overZeromq, all.hasStreams(calls) && overTcp),
  );
  file.member();
  file.block(`private record Handlers_(${steered}) implements ${handlers}`, () => {
    for (const flow of calls.flows) {
      const [answer, more] = [all.answerOf(flow), all.moreOf(flow)];
      const first = `${methodName(flow)}(${all.classOf(flow.requests, flow.ask)} request, ${more ? `java.lang.Iterable<${more}> more, ` : ""}`;
      const handle = (sink: string) => `server.handle(request, ${more ? "more" : "null"}, ${sink}, context);`;
      if (flow.partial.length === 0)
        file.method(`public ${answer} ${first}${end}`, `return (${answer}) ${handle("null")}`);
      else
        file.method(
          `public void ${first}${file.own("CallSink")}<${answer}> answers, ${end}`,
          handle(`answer -> answers.send((${answer}) answer)`),
        );
    }
    for (const message of calls.oneWay) {
      const head = `public void ${oneWayName(message)}(${all.classOf(calls.requests, message)} message, ${end}`;
      file.method(head, "server.handle(message, null, null, context);");
    }
  });
}

function linkChoice(overZeromq: string | false, overTcp: string | false): string {
  const use = (text: string | false) =>
    text ? `return ${text};` : 'throw new IllegalArgumentException("the package lacks this link");';
  return `if (isZeromq) {\n  ${use(overZeromq)}\n}\n${use(overTcp)}`;
}
