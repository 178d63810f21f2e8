import { InvalidArgumentError } from "../../protocol/shared/errors.ts";
import { unquoted } from "./certificate.ts";
import { type KeyPair, keyBytes, keyPairOf } from "./key-pair.ts";
import { mayHoldSecret } from "./possible-secret.ts";

/**
 * Reads a secret key from the variable `name` in `env`, and returns its key pair. Throws `InvalidArgumentError` if the
 * variable is not set or holds an invalid key.
 */
export function keyPairFromEnvironment(env: NodeJS.ProcessEnv = process.env, name = "HAWSER_SECRET_KEY"): KeyPair {
  // Some programs that read env files keep the quotes, and some commands that fill a variable add a line break.
  const secretKey = unquoted(env[name]?.trim() ?? "");
  if (secretKey === "") {
    const shown = mayHoldSecret(name) ? "whose name was given (it looks like a key, and is not shown)" : name;
    throw new InvalidArgumentError(
      `the environment variable ${shown} is not set: put a secret key of hawser keygen into it`,
    );
  }
  try {
    keyBytes(`the secret key in the environment variable ${name}`, secretKey).fill(0);
  } catch (error) {
    if (error instanceof InvalidArgumentError) throw new InvalidArgumentError(`${error.message}; ${quotesHint}`);
    throw error;
  }
  return keyPairOf(secretKey);
}

const quotesHint = "write it in single quotes in env files and shells, where # starts a comment and $ names a variable";
