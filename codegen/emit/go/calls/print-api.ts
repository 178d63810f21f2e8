/** Prints the client of a family, the interfaces of its handlers, and the types of their arguments and results. */

import { type GoWriter, quoted } from "../go-text.ts";
import { callStd } from "../libraries.ts";
import type { CallNames, FamilyNames, FlowNames, MessageSet } from "./call-names.ts";

const { context, iter } = callStd;

export function writeClient(writer: GoWriter, names: CallNames, family: FamilyNames): void {
  const { client, options, wrap, sendable, calls } = family;
  writer.begin(
    `${client} has a method for each flow, and is safe for concurrent use. A refusal is an answer. The error is a [*${names.runtime("CallError")}] if a call gets no answer, and a [*WireError] if its request is invalid.`,
    "The client fills in counters, and ids that are zero and can be counted. It does so on a copy of the request.",
  );
  writer.line(`type ${client} struct{ calls callHandle }`);
  writer.begin();
  writer.returning(`func ${wrap}(calls callHandle) *${client}`, `&${client}{calls}`);
  writer.begin(`${options} has the options of a [${client}].`);
  writer.line(`type ${options} = ${names.runtime("CallClientOptions")}[*${client}, ${names.family(calls.answers)}]`);
  for (const one of family.flows) {
    const { flow, method, ask, answer, more } = one;
    const isStream = flow.partial.length > 0;
    const result = isStream
      ? "yields its answers. The one loop over them makes the call, and leaving it cancels the call. An error is the last item"
      : "returns its answer";
    const waits = isStream ? "" : " The call returns only after that iterator has.";
    const further = more && `Another goroutine iterates over more, until the request that ends the requests.${waits}`;
    writer.begin(`${method} sends [${ask}], and ${result}.`, further, flow.doc);
    const rest = `${quoted(flow.name)}, request, ${more === undefined ? "nil" : "callUntyped(more)"}`;
    writer.returning(
      `func (c *${client}) ${signature(one)}`,
      `${isStream ? "callSeveral" : "callOnce"}[${answer.type}](ctx, c.calls, ${rest})`,
    );
  }
  if (sendable !== undefined) {
    writer.begin(
      "Send sends a message that has no answer. It returns when the connection has taken it, which does not prove its arrival.",
    );
    writer.returning(
      `func (c *${client}) Send(ctx ${context}.Context, message ${sendable.type}) error`,
      "c.calls.send(ctx, message)",
    );
  }
  writer.begin(
    `Close closes the connection, and calls without an answer fail. It returns a [*${names.runtime("CallPeerError")}] if a message without an answer may not have been handled.`,
  );
  writer.returning(`func (c *${client}) Close() error`, "c.calls.client.close()");
  writer.begin("Done returns a channel that is closed when the client has closed, for any reason.");
  writer.returning(`func (c *${client}) Done() <-chan struct{}`, "c.calls.client.done");
}

export function writeHandlers(writer: GoWriter, names: CallNames, family: FamilyNames): void {
  const { handlers, peer, peerOf, table, oneWay, calls } = family;
  const optional = oneWay.map(({ handler }) => `[${handler}]`).join(", ");
  writer.begin(
    `${handlers} has a server's method for each flow. Each call has its own goroutine. Its context is done when the call is cancelled or over, or its time has passed. An error or a panic fails the call, and only OnError gets the cause.`,
    optional && `To take the messages that have no answer, also implement ${optional}.`,
  );
  writer.block(`type ${handlers} interface`, () => {
    for (const [index, one] of family.flows.entries()) {
      if (index > 0) writer.line("");
      writer.doc(`${one.method} answers [${one.ask}].`, one.flow.doc);
      writer.line(signature(one));
    }
  });
  for (const { handler, method, type } of oneWay) {
    writer.begin(
      `${handler} takes [${type}], which has no answer. Later requests of the connection wait until it returns. Without it, that message ends the connection.`,
    );
    writer.block(`type ${handler} interface`, () =>
      writer.line(`${method}(ctx ${context}.Context, message *${type}) error`),
    );
  }
  const message = names.family(calls.answers);
  writer.begin(`${peer} is the client of one connection.`);
  writer.line(`type ${peer} = ${names.runtime("CallPeer")}[${message}]`);
  writer.begin(`${peerOf} returns the peer for the context of a handler or of OnConnect, and nil for any other one.`);
  writer.returning(`func ${peerOf}(ctx ${context}.Context) *${peer}`, `callPeerOf[${message}](ctx, ${table}())`);
}

export function writeMessageSets(writer: GoWriter, names: CallNames, { flows, sendable }: FamilyNames): void {
  const write = (set: MessageSet | undefined, what: string) => {
    if (set === undefined || set.members.length === 1) return;
    writer.begin(`${set.type} ${what}. It is one of ${set.members.map((member) => `[${member}]`).join(", ")}.`);
    writer.block(`type ${set.type} interface`, () => {
      writer.line(names.family(set.family));
      writer.line(`is${set.type}()`);
    });
    for (const member of set.members) {
      writer.begin();
      writer.line(`func (${member}) is${set.type}() {}`);
    }
  };
  for (const { ask, answer, more } of flows) {
    write(answer, `answers [${ask}]`);
    write(more, `follows [${ask}] within its call`);
  }
  write(sendable, "has no answer");
}

/** A client's method and its handler have the same one. */
function signature({ flow, method, ask, answer, more }: FlowNames): string {
  const further = more === undefined ? "" : `, more ${iter}.Seq2[${more.type}, error]`;
  const result = flow.partial.length > 0 ? `${iter}.Seq2[${answer.type}, error]` : `(${answer.type}, error)`;
  return `${method}(ctx ${context}.Context, request *${ask}${further}) ${result}`;
}
