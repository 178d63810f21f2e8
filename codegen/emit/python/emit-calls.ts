import type { Model } from "../../model/model.ts";
import { pascalCase } from "../../model/naming.ts";
import type { FamilyCalls, PlannedFlow } from "../../plan/plan-calls.ts";
import { frameEnd } from "../../stream/frame-ends.ts";
import type { GenerateOptions } from "../generated-file.ts";
import { plannedCalls } from "../planned-calls.ts";
import { runtimeSource } from "../runtime-source.ts";
import { Unsupported } from "../unsupported.ts";
import { CallMessages, handlerName, methodName } from "./call-messages.ts";
import { writeCallTable } from "./call-table.ts";
import { streamRuntime } from "./emit-streams.ts";
import { Imports } from "./imports.ts";
import { callModules, packageName } from "./names.ts";
import { docstring, PythonWriter } from "./python-text.ts";

/**
 * Emits `calls.py` with its runtime. The package does not export the module's names, so they cannot clash with those of the
 * schema. What the module imports begins with an underscore, so no field or flow can hide it.
 */
export function emitCalls(
  model: Model,
  options: Partial<Pick<GenerateOptions, "emit" | "python">>,
): Readonly<Record<string, string>> {
  const families = plannedCalls(model, options);
  if (families.length === 0) return {};
  if (!options.python?.isSubpackage && callModules.has(packageName(model.protocol))) {
    const remedy = "put an __init__.py into the output directory, so that it becomes a subpackage";
    throw new Unsupported(
      `in Python, the package ${model.protocol} would hide a module that its calls need: ${remedy}`,
    );
  }
  const [writer, imports] = [new PythonWriter(), new Imports()];
  for (const calls of families) {
    const messages = new CallMessages(model, calls, imports);
    writeCallTable(writer, model, calls, messages);
    writeClients(writer, calls, messages);
    writeServer(writer, calls, messages);
  }
  const hasZeromq = options.emit?.includes("zeromq") === true;
  const runtime = [...runtimeFiles, ...streamRuntime, ...(hasZeromq ? ["call_zeromq.py"] : [])];
  return {
    "calls.py": `${headOf(model, families, imports).join("\n")}\n${writer}\n`,
    ...Object.fromEntries(runtime.map((name) => [name, runtimeSource(`python/runtime/${name}`)])),
  };
}

function headOf(model: Model, families: readonly FamilyCalls[], imports: Imports): readonly string[] {
  const isStreamed = families
    .flatMap(({ requests, answers }) => [requests, answers])
    .some((family) => !("reason" in frameEnd(model, family)));
  const own = families.flatMap(({ requests }) => {
    const name = pascalCase(requests.name);
    return [`Blocking${name}Client`, ...["Client", "Context", "Handlers", "Server"].map((suffix) => name + suffix)];
  });
  const shared = ["Answers", "BlockingAnswers", "CallError", "Peer", "PeerError"];
  const flows = families.flatMap((calls) => calls.flows);
  const hasStreams = flows.some(({ more, partial }) => more !== undefined || partial.length > 0);
  return [
    ...docstring(`Clients and servers for the flows of the protocol ${model.protocol}.`),
    "",
    "import abc as _abc",
    ...(hasStreams ? ["import collections.abc as _collections"] : []),
    ...(families.some(({ oneWay }) => oneWay.length === 0) ? ["import typing as _typing"] : []),
    ...imports.lines(),
    "",
    ...["call_blocking", "call_client", "call_flows", "call_requests", "call_server", "codec", "messages"]
      .concat(isStreamed ? ["streams"] : [])
      .map((module) => `from . import ${module} as _${module.replace("call_", "")}`),
    "from .call_blocking import BlockingAnswers",
    "from .call_client import Answers",
    "from .call_flows import CallError, PeerError",
    "from .call_requests import Peer",
    "",
    "__all__ = [",
    ...[...own, ...shared].sort().map((name) => `    "${name}",`),
    "]",
  ];
}

function writeClients(writer: PythonWriter, calls: FamilyCalls, messages: CallMessages): void {
  const { requests, flows, oneWay } = calls;
  const name = pascalCase(requests.name);
  const types = `${messages.fromServer}, ${oneWay.length === 0 ? "_typing.Never" : messages.requestTypes(oneWay)}`;
  writer.raw(["", ""]);
  writer.block(`class ${name}Client(_client.Client[${types}])`, () => {
    writer.raw([...docstring(`A client for asyncio that sends the family \`\`${requests.name}\`\`.`), ""]);
    writer.line(`_calls = ${messages.tableName}`);
    for (const flow of flows) writeMethod(writer, flow, messages, false);
  });
  writer.raw(["", ""]);
  writer.block(`class Blocking${name}Client(_blocking.BlockingClient[${types}])`, () => {
    writer.raw([...docstring(`A client for threads that sends the family \`\`${requests.name}\`\`.`), ""]);
    writer.line(`_asynchronous = ${name}Client`);
    for (const flow of flows) writeMethod(writer, flow, messages, true);
  });
}

function writeMethod(writer: PythonWriter, flow: PlannedFlow, messages: CallMessages, isBlocking: boolean): void {
  const { parameters, request, choosesId } = messages.requestOf(flow);
  const answer = messages.answerTypes(flow.answer);
  const isSingle = flow.partial.length === 0;
  const more =
    flow.more && `${isBlocking ? "_collections.Iterable" : "_client.More"}[${messages.requestTypes(flow.more)}]`;
  const all = ["self", ...(more ? [`_more: ${more}`, "/"] : []), "*", ...parameters, "timeout: float | None = None"];
  const result = isSingle ? answer : `${isBlocking ? "BlockingAnswers" : "Answers"}[${answer}]`;
  const isAsync = isSingle && !isBlocking;
  const args = [`"${methodName(flow)}"`, "_request", choosesId, "timeout", ...(more ? ["_more"] : [])].join(", ");
  writer.line("");
  writer.block(`${isAsync ? "async " : ""}def ${methodName(flow)}(${all.join(", ")}) -> ${result}`, () => {
    writeDoc(writer, messages.docOf(flow));
    writer.line(`_request = ${request}`);
    if (isSingle) {
      writer.line(`_answer: ${answer} = ${isAsync ? "await " : ""}self._call(${args})`);
      writer.line("return _answer");
    } else writer.line(`return self._stream(${args})`);
  });
}

function writeServer(writer: PythonWriter, calls: FamilyCalls, messages: CallMessages): void {
  const name = pascalCase(calls.requests.name);
  const context = `context: ${name}Context`;
  writer.raw(["", ""]);
  writer.line(`type ${name}Context = _requests.Context[${messages.fromServer}]`);
  writer.raw(["", ""]);
  writer.block(`class ${name}Handlers(_abc.ABC)`, () => {
    writer.raw(
      docstring("A server has an ``async def`` for each flow. One for a flow with several answers yields them."),
    );
    for (const flow of calls.flows) {
      const answer = messages.answerTypes(flow.answer);
      const more = flow.more?.length ? [`more: _collections.AsyncIterator[${messages.requestTypes(flow.more)}]`] : [];
      const parameters = ["self", `request: ${messages.requestTypes([flow.ask])}`, ...more, context, "/"].join(", ");
      // Type checkers take an `async def` without a `yield` for a coroutine.
      const [keyword, result] =
        flow.partial.length === 0 ? ["async def", answer] : ["def", `_collections.AsyncIterator[${answer}]`];
      writer.raw(["", "@_abc.abstractmethod"]);
      writer.block(`${keyword} ${methodName(flow)}(${parameters}) -> ${result}`, () =>
        writeDoc(writer, messages.docOf(flow)),
      );
    }
    for (const type of calls.oneWay) {
      const parameters = `self, message: ${messages.requestTypes([type])}, ${context}, /`;
      writer.line("");
      writer.block(`async def ${handlerName(calls, type)}(${parameters}) -> None`, () => {
        writer.raw(docstring(`Optional. Without it, a peer that sends ${type} loses its connection.`));
        writer.line("raise NotImplementedError");
      });
    }
  });
  writer.raw(["", ""]);
  writer.block(`class ${name}Server(_server.Server[${name}Handlers, ${messages.fromServer}])`, () => {
    writer.raw([...docstring(`Answers the family \`\`${calls.requests.name}\`\`.`), ""]);
    writer.line(`_calls = ${messages.tableName}`);
    writer.line(`_defaults = ${name}Handlers`);
  });
}

function writeDoc(writer: PythonWriter, doc: string): void {
  if (doc.trim() !== "") writer.raw(docstring(doc));
}

const runtimeFiles: readonly string[] =
  "blocking client core dialer flows links requests served server states streams thread unfinished versions"
    .split(" ")
    .map((name) => `call_${name}.py`);
