/** Prints the functions that open clients and start servers. */

import type { GoWriter } from "../go-text.ts";
import { callStd } from "../libraries.ts";
import type { CallNames, FamilyNames } from "./call-names.ts";

const { context, net, zmq4 } = callStd;

export function writeStreamEntries(writer: GoWriter, names: CallNames, family: FamilyNames): void {
  const { dial, connect, listen, serve, serveConn, table, wrap } = family;
  writer.begin(
    `${dial} connects to an address such as tcp://127.0.0.1:7100. The context limits only the connecting. With the option Reconnect it returns at once, and calls wait for a connection.`,
  );
  writer.returning(
    clientHead(family, dial, `ctx ${context}.Context, address string`),
    `callDial(ctx, ${table}(), address, ${wrap}, options)`,
  );
  writer.begin(`${connect} makes calls over a connection, which the client owns from now on.`);
  writer.returning(clientHead(family, connect, `conn ${net}.Conn`), `callConnect(${table}(), conn, ${wrap}, options)`);
  const servers = [
    [
      listen,
      "callListen",
      "address",
      "string",
      "serves in the background, at an address such as tcp://127.0.0.1:7100.",
    ],
    [serve, "callServe", "listener", `${net}.Listener`, "serves in the background, and owns the listener from now on."],
    [serveConn, "callServeConn", "conn", `${net}.Conn`, "serves one connection in the background, and closes with it."],
  ] as const;
  for (const [name, entry, parameter, type, doc] of servers) {
    writer.begin(`${name} ${doc}`);
    writer.returning(
      serverHead(names, family, name, `${parameter} ${type}`),
      `${entry}(${table}(), ${parameter}, handlers, options)`,
    );
  }
}

export function writeZeromqEntries(writer: GoWriter, names: CallNames, family: FamilyNames): void {
  const { connectDealer, serveRouter, table, wrap } = family;
  writer.begin(
    `${connectDealer} makes calls over a DEALER, which the program must not use any more. libzmq reconnects without telling its user, so calls that a lost connection took with it fail only at their timeout.`,
  );
  writer.returning(
    clientHead(family, connectDealer, `dealer *${zmq4}.Socket`),
    `callConnectDealer(${table}(), dealer, ${wrap}, options)`,
  );
  writer.begin(
    `${serveRouter} serves the DEALER and REQ peers of a ROUTER in the background. Bind the socket first, because the program must not use it any more.`,
  );
  writer.returning(
    serverHead(names, family, serveRouter, `router *${zmq4}.Socket`),
    `callServeRouter(${table}(), router, handlers, options)`,
  );
}

function clientHead({ client, options }: FamilyNames, name: string, parameters: string): string {
  return `func ${name}(${parameters}, options ...${options}) (*${client}, error)`;
}

function serverHead(names: CallNames, { handlers }: FamilyNames, name: string, parameter: string): string {
  const [options, server] = ["CallServerOptions", "CallServer"].map((one) => names.runtime(one));
  return `func ${name}(${parameter}, handlers ${handlers}, options ...${options}) (*${server}, error)`;
}
