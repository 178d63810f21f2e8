import { ListenError, messageOf } from "../../protocol/shared/errors.ts";
import { aboutOption, type MessageBuilder } from "../../protocol/shared/option-errors.ts";

/** Creates the error for a server that cannot listen. `address`: as the user wrote it. `cause`: the system's error. */
export function listenError(address: string, cause: unknown): ListenError {
  const isInUse = cause instanceof Error && "code" in cause && cause.code === "EADDRINUSE";
  const why = messageOf(cause);
  const buildMessage: MessageBuilder = (name, the) =>
    isInUse
      ? `${name} "${address}" is in use: stop what listens there, or choose another port by ${the("address")}`
      : `cannot listen at "${address}", ${why}: use an address of this machine, or * for all of them`;
  const code = isInUse ? "ERR_ADDRESS_IN_USE" : "ERR_ADDRESS_UNAVAILABLE";
  return aboutOption("address", buildMessage, (message) => new ListenError(code, message, { cause }));
}

/** Creates the error for an address that another server of this process has. */
export function addressInUse(buildMessage: MessageBuilder): ListenError {
  return aboutOption("address", buildMessage, (message) => new ListenError("ERR_ADDRESS_IN_USE", message));
}
