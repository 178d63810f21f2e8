import { KeyFileError } from "../../runtime/security/keys/key-file-error.ts";
import { type KeyFilePlace, type KeyFiles, writeKeyFiles } from "../../runtime/security/keys/key-file-writing.ts";
import { generateKeyPair, type KeyPair } from "../../runtime/security/keys/key-pair.ts";
import { type Command, CommandError, parseOptions, usageError } from "../command.ts";
import { discreet } from "../discreet-command.ts";

export const keygenCommand: Command = discreet({
  name: "keygen",
  summary: "make a pair of keys, for a server or a client of CURVE",
  usage: `Makes a key pair for CURVE, with which servers and clients prove their identity and encrypt their traffic. Writes
NAME.key with both keys, which only its owner can read, and NAME.pub with the public key, which you give to others. Both
are ZeroMQ certificates. The command never prints the secret key.

Usage:
  hawser keygen NAME [--directory DIR] [--force]

Options:
  --directory DIR    directory for the files; created if it does not exist. Default: the working directory
  --force            replace existing keys of this name. The old keys are lost

Exit codes: 0 written; 2 the files exist already, or cannot be written.

Example:
  hawser keygen server --directory keys`,

  async run(args, output) {
    const { values, positionals } = parseOptions("keygen", args, {
      directory: { type: "string" },
      force: { type: "boolean" },
    });
    const name = onlyName(positionals);
    const keys = generateKeyPair();
    const files = write(keys, { directory: values.directory ?? ".", name, force: values.force ?? false });
    output.print(report(keys, files));
    return 0;
  },
});

function onlyName(operands: readonly string[]): string {
  const [name, ...more] = operands;
  if (name === undefined || more.length > 0) {
    throw usageError("keygen", "keygen needs one name for the keys");
  }
  // The name becomes a file name and must not lead to another directory.
  if (/^[A-Za-z0-9_][A-Za-z0-9._-]*$/.test(name)) return name;
  throw new CommandError(`"${name}" cannot be the name of keys: use letters, digits, ".", "_" and "-"`);
}

function write(keys: KeyPair, place: KeyFilePlace): KeyFiles {
  try {
    return writeKeyFiles(keys, place);
  } catch (error) {
    if (error instanceof KeyFileError) throw new CommandError(error.message, { cause: error });
    throw error;
  }
}

function report({ publicKey }: KeyPair, { secretPath, publicPath }: KeyFiles): string {
  return `${secretPath}  both keys: keep it on the machine that uses it, and never share it
${publicPath}  the public key: give it to the peers that must authenticate its owner

public key: ${publicKey}

With these functions of hawser/keys,
  a server: startServer({ curve: { keys: readKeyPair(${JSON.stringify(secretPath)}), clientKeys: readPublicKeys("DIRECTORY OF .pub FILES") }, ... })
  a client: connect({ curve: { keys: readKeyPair(${JSON.stringify(secretPath)}), serverKey: readPublicKey("SERVER.pub") }, ... })`;
}
