/**
 * Errors about an option. A program such as `runService` takes its options from flags, so its users need the same
 * message with other names. Each of these errors therefore keeps the function that built its message.
 */

import { InvalidArgumentError } from "./errors.ts";
import { withoutSecrets } from "./without-secrets.ts";

/** Builds a message. `name` is the name of the wrong option, and `the("tls")` gives "the option tls". */
export type MessageBuilder = (name: string, the: (option: string) => string) => string;

/** Creates the error for a wrong option. A `problem` that is a text follows the option's name: "is 0, it must be …". */
export function wrongOption(
  option: string,
  problem: string | MessageBuilder,
  options?: ErrorOptions,
): InvalidArgumentError {
  const buildMessage: MessageBuilder = typeof problem === "string" ? (name) => `${name} ${problem}` : problem;
  const make = (message: string) => new InvalidArgumentError(message, options);
  // The checks of options also check arguments, which they call "the capability" or the like.
  return option.includes(" ") ? make(buildMessage(option, theOption)) : aboutOption(option, buildMessage, make);
}

/** Like `wrongOption`, for an error of any class. */
export function aboutOption<Made extends Error>(
  option: string,
  buildMessage: MessageBuilder,
  make: (message: string) => Made,
): Made {
  const error = Object.assign(make(buildMessage(option, theOption)), { option });
  builders.set(error, buildMessage);
  return error;
}

/** The error's message with other names for options. `nameOf` returns `undefined` for an option that keeps its name. */
export function withOptionNames(error: Error, option: string, nameOf: (option: string) => string | undefined): string {
  const [buildMessage, name] = [builders.get(error), nameOf(option)];
  if (buildMessage === undefined) return name === undefined ? error.message : `${name}: ${error.message}`;
  return withoutSecrets(buildMessage(name ?? option, (other) => nameOf(other) ?? theOption(other)));
}

export function theOption(option: string): string {
  return `the option ${option}`;
}

const builders = new WeakMap<Error, MessageBuilder>();
