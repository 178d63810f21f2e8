import { withoutSecrets } from "../runtime/security/keys/possible-secret.ts";
import { type Command, CommandError } from "./command.ts";

/** Wraps a command so that its errors never repeat a key, token or password that was given as the wrong argument. */
export function discreet(command: Command): Command {
  return {
    ...command,
    async run(args, output) {
      try {
        return await command.run(args, output);
      } catch (error) {
        if (!(error instanceof CommandError)) throw error;
        throw new CommandError(discreetText(error.message), { cause: error });
      }
    },
  };
}

function discreetText(message: string): string {
  // `split` puts the matches at the odd positions.
  const parts = message.split(SNAPSHOT_FILE);
  return parts.map((part, position) => (position % 2 === 1 ? part : withoutSecrets(part))).join("");
}

/** A member's snapshots are named after their digests, which look like tokens. */
const SNAPSHOT_FILE = /(\b[0-9a-f]{64}\.(?:manifest|parts)\b)/;
