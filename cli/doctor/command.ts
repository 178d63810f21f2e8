import { limits as clientSessionLimits } from "../../runtime/protocol/client/limits.ts";
import { InvalidArgumentError } from "../../runtime/protocol/shared/errors.ts";
import type { CurveOptions } from "../../runtime/security/keys/curve-options.ts";
import { keyPairFromEnvironment } from "../../runtime/security/keys/environment.ts";
import { readKeyPair, readPublicKey } from "../../runtime/security/keys/key-file.ts";
import { KeyFileError } from "../../runtime/security/keys/key-file-error.ts";
import type { KeyPair } from "../../runtime/security/keys/key-pair.ts";
import { decodeZ85 } from "../../runtime/security/keys/z85.ts";
import { type Command, CommandError, type CommandOutput, parseOptions, usageError } from "../command.ts";
import { discreet } from "../discreet-command.ts";
import type { Examination, ExaminationOptions } from "./index.ts";
import { conclusion, stepLine } from "./report.ts";

export const doctorCommand: Command = discreet({
  name: "doctor",
  summary: "try to reach a server, and explain what blocks the connection",
  usage: `Connects like a client, step by step: finds the host, connects, makes the handshake, opens a session and closes it. The
command measures each step, and explains problems and their solutions. If the member does not lead, the command
continues at the leader. It always closes its session, even when it is interrupted.

Usage:
  hawser doctor ENDPOINT [--key FILE --server-key KEY|FILE] [--timeout MS] [--json]

  ENDPOINT    the tcp:// address of a server, such as tcp://10.0.0.1:7000

Options:
  --key FILE               the key file of this client, such as hawser keygen writes as NAME.key. Without it the secret
                           key in the environment variable HAWSER_SECRET_KEY
  --server-key KEY|FILE    the public key of the servers, in Z85 or in a file, such as NAME.pub
  --timeout MS             how long each step may take (default: ${clientSessionLimits.connectionTimeoutMs})
  --json                   print one JSON object: endpoint, healthy, steps and findings

Exit codes: 0 clients can connect, perhaps with warnings; 1 there is a problem; 2 the check could not run, or was
interrupted.

Example:
  hawser doctor tcp://10.0.0.1:7000 --key keys/operator.key --server-key keys/server.pub`,

  async run(args, output) {
    const { values, positionals } = parseOptions("doctor", args, {
      key: { type: "string" },
      "server-key": { type: "string" },
      timeout: { type: "string" },
      json: { type: "boolean" },
    });
    const endpoint = onlyEndpoint(positionals);
    const timeoutMs = timeoutOption(values.timeout);
    const { json: asJson = false } = values;
    const interruption = new AbortController();
    const interrupt = (): void => interruption.abort(new CommandError("interrupted before the check was complete"));
    for (const signal of endSignals) process.once(signal, interrupt);
    try {
      const curve = curveOption(values.key, values["server-key"]);
      const examination = await examineEndpoint(
        { endpoint, curve, timeoutMs, signal: interruption.signal },
        asJson ? undefined : output,
      );
      output.print(asJson ? JSON.stringify(examination, undefined, 2) : `\n${conclusion(examination, output.paint)}`);
      return examination.healthy ? 0 : 1;
    } catch (error) {
      if (error instanceof InvalidArgumentError || error instanceof KeyFileError) {
        throw new CommandError(error.message, { cause: error });
      }
      throw error;
    } finally {
      for (const signal of endSignals) process.off(signal, interrupt);
    }
  },
});

const endSignals = ["SIGINT", "SIGTERM"] as const;

/** Runs the examination, and prints each step when it is done if there is an output. */
async function examineEndpoint(
  options: Omit<ExaminationOptions, "unixMs" | "onStep">,
  output: CommandOutput | undefined,
): Promise<Examination> {
  // The doctor needs generated code. It is imported here because the other commands must run without that code.
  const { examine } = await import("./index.ts");
  let shownAddress: string | undefined;
  return await examine({
    ...options,
    unixMs: Date.now,
    onStep(step) {
      if (output === undefined) return;
      if (step.address !== shownAddress) output.print(output.paint("strong", step.address));
      shownAddress = step.address;
      output.print(stepLine(step, output.paint));
    },
  });
}

function onlyEndpoint(operands: readonly string[]): string {
  const [endpoint, ...more] = operands;
  if (endpoint === undefined) {
    throw usageError("doctor", "doctor needs the address of a server, such as tcp://10.0.0.1:7000");
  }
  if (/^(http|ws)s?:/.test(endpoint)) {
    const others = "Check an admin endpoint with hawser status URL, and HTTP or WebSocket by a GET of /hawser/readyz";
    throw new CommandError(`doctor checks only the tcp:// address of a server, which is its ADDRESS. ${others}`);
  }
  if (more.length > 0) throw new CommandError(`doctor takes one address, got ${operands.join(" ")}`);
  return endpoint;
}

function timeoutOption(text: string | undefined): number {
  if (text === undefined) return clientSessionLimits.connectionTimeoutMs;
  const timeoutMs = /^\d{1,9}$/.test(text) ? Number(text) : 0;
  if (timeoutMs >= 1 && timeoutMs <= timeoutMaxMs) return timeoutMs;
  throw new CommandError(`--timeout is "${text}", it must be a whole number of milliseconds from 1 to ${timeoutMaxMs}`);
}

/** The client's keys for CURVE; `undefined` if no option gives them. */
function curveOption(keyPath: string | undefined, serverKeyText: string | undefined): CurveOptions | undefined {
  if (serverKeyText === undefined) {
    if (keyPath === undefined) return undefined;
    throw new CommandError("--key is given without --server-key: give the public key of the server too");
  }
  return { keys: ownKeys(keyPath), serverKey: serverKeyOf(serverKeyText) };
}

function ownKeys(keyPath: string | undefined): KeyPair {
  if (keyPath !== undefined) return readKeyPair(keyPath);
  const { [secretKeyVariable]: secretKey = "" } = process.env;
  if (secretKey !== "") return keyPairFromEnvironment(process.env, secretKeyVariable);
  throw new CommandError(
    `--server-key is given without keys of this client: give --key FILE, or a secret key in ${secretKeyVariable}`,
  );
}

/** Returns the server's key. The option takes the key itself as well as a file, because a public key is not secret. */
function serverKeyOf(text: string): string {
  return decodeZ85(text)?.byteLength === keyByteLength ? text : readPublicKey(text);
}

const secretKeyVariable = "HAWSER_SECRET_KEY";
/** Length of a CURVE key in bytes. */
const keyByteLength = 32;
const timeoutMaxMs = 600_000;
