import { wrongOption } from "../protocol/shared/option-errors.ts";
import type { CurveOptions } from "../security/keys/curve-options.ts";
import { describe, withMethods } from "../shared/shell/check-options.ts";
import type { Transport } from "./transport.ts";
import { createZeromqTransport, zeromq } from "./zeromq/index.ts";
import { createZmtpTransport, zmtp } from "./zmtp/index.ts";

/** The transports that you can choose by name. Both speak ZMTP over TCP and can connect to each other. */
export type TransportName = "zmtp" | "zeromq";

const named: Readonly<Record<TransportName, Transport>> = { zmtp, zeromq };

const withCurve: Readonly<Record<TransportName, (options: { readonly curve: CurveOptions }) => Transport>> = {
  zmtp: createZmtpTransport,
  zeromq: createZeromqTransport,
};

/** Returns the transport that the options choose; `zmtp` by default. Throws `InvalidArgumentError`. */
export function resolveTransport(
  choice: TransportName | Transport | undefined,
  curve: CurveOptions | undefined,
  acceptDealers = false,
): Transport {
  if (acceptDealers) {
    if (choice === undefined || choice === "zmtp") return withoutProbes(createZmtpTransport({ curve, acceptDealers }));
    throw wrongOption(
      "acceptDealers",
      'needs the transport "zmtp"; for a transport that you make, give it to createZmtpTransport',
    );
  }
  if (typeof choice === "object") {
    withMethods("transport", choice, ["checkAddress", "connect", "listen"]);
    if (curve === undefined) return withoutProbes(choice);
    throw wrongOption(
      "curve",
      "is given beside a transport that is made already: give it to createZmtpTransport or createZeromqTransport",
    );
  }
  const name = choice ?? "zmtp";
  if (!Object.hasOwn(named, name)) {
    const names = Object.keys(named).map((known) => `"${known}"`);
    throw wrongOption("transport", `is ${describe(choice)}, it must be ${names.join(", ")} or a transport`);
  }
  return curve === undefined ? named[name] : withCurve[name]({ curve });
}

/** No message of a service is empty. Other listeners get a DEALER's probe, because it may be a message of their protocol. */
function withoutProbes(transport: Transport): Transport {
  if (transport.acceptsDealers !== true) return transport;
  const listen: Transport["listen"] = (address, handlers) =>
    transport.listen(address, { ...handlers, ignoresProbes: true });
  // A copy would lack the methods that a program's transport inherits.
  return Object.create(transport, { listen: { value: listen } });
}
