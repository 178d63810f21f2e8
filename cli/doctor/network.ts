import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { resolveAll } from "../../runtime/transport/host-addresses.ts";
import { formatTcpAddress, type TcpAddress } from "../../runtime/transport/network/tcp-address.ts";
import { type Finding, type Outcome, problem } from "./finding.ts";
import type { StepTime } from "./step-time.ts";

/** Resolves a host name to its addresses, in the order in which clients try them. */
export async function resolveName(host: string, time: StepTime): Promise<Outcome<readonly string[]>> {
  try {
    const addresses = await time.limit(resolveAll(host));
    return { value: addresses, detail: addresses.join(", ") };
  } catch (error) {
    time.throwIfInterrupted();
    return notResolved(host, time.hasRunOut ? undefined : codeOf(error), time);
  }
}

/** A TCP connection, with the address at its other end. */
export interface OpenSocket {
  readonly socket: Socket;
  readonly host: string;
}

/**
 * Opens a TCP connection to the first address that accepts one. The connection belongs to the caller. Each address that
 * failed earlier causes a warning, because a client loses an attempt there.
 */
export async function openSocket(hosts: readonly string[], port: number, time: StepTime): Promise<Outcome<OpenSocket>> {
  const failures: Finding[] = [];
  for (const host of hosts) {
    const outcome = await openOne({ host, port }, time, time.limitMs / hosts.length);
    if ("problem" in outcome) {
      failures.push(outcome.problem);
      continue;
    }
    const to = hosts.length > 1 ? `to ${host} ` : "";
    const warnings = failures.map((failure): Finding => ({ ...failure, severity: "warning" }));
    return { value: { socket: outcome.value, host }, detail: `${to}${outcome.detail}`, warnings };
  }
  const [first] = failures;
  if (first === undefined) throw new Error("a name that is resolved has an address");
  return { problem: { ...first, what: failures.map(({ what }) => what).join(" ") } };
}

async function openOne({ host, port }: TcpAddress, time: StepTime, limitMs: number): Promise<Outcome<Socket>> {
  const socket = connect({ host, port, noDelay: true });
  // Errors after the step are ignored.
  socket.on("error", () => {});
  const signal = AbortSignal.any([time.signal, AbortSignal.timeout(Math.ceil(limitMs))]);
  try {
    await once(socket, "connect", { signal });
    return { value: socket, detail: `from ${formatTcpAddress(localEnd(socket))}` };
  } catch (error) {
    socket.destroy();
    time.throwIfInterrupted();
    const address = formatTcpAddress({ host, port });
    return signal.aborted ? timedOut(address, limitMs) : notConnected(address, port, codeOf(error));
  }
}

function localEnd({ localAddress = "", localPort = 0 }: Socket): TcpAddress {
  return { host: localAddress, port: localPort };
}

function notResolved(host: string, code: string | undefined, time: StepTime): Outcome<never> {
  if (code === "ENOTFOUND") {
    return problem(
      "name-not-resolved",
      `The name servers do not know the host "${host}".`,
      "Check the spelling of the name, and the name servers of this machine. You can also use the server's IP address.",
    );
  }
  const why = code === undefined ? `within ${time.limitMs} ms` : `(${code})`;
  return problem(
    "name-not-resolved",
    `This machine's name servers gave no answer for the host "${host}" ${why}.`,
    "Check this machine's network and its name servers (/etc/resolv.conf). You can also use the server's IP address.",
  );
}

function timedOut(address: string, limitMs: number): Outcome<never> {
  return problem(
    "unreachable",
    `Nothing answered at ${address} within ${Math.round(limitMs)} ms. Packets may be lost, or a firewall may drop them.`,
    "Check the address and whether the machine is running. Also check that firewalls and security groups allow TCP connections to this port.",
  );
}

function notConnected(address: string, port: number, code: string): Outcome<never> {
  if (code === "ECONNREFUSED") {
    return problem(
      "port-closed",
      `The machine answers, but nothing listens at ${address}.`,
      `Start the server, or use the port that it reports. A server at 127.0.0.1 can be reached only from its own machine. A firewall that rejects port ${port} has the same effect.`,
    );
  }
  return problem(
    "unreachable",
    `There is no route to ${address} (${code}).`,
    "Check the address, this machine's network and routes, and the firewalls in between.",
  );
}

function codeOf(error: unknown): string {
  if (error instanceof Error && "code" in error) return String(error.code);
  return String(error);
}
