/**
 * A server that writes a file after each answer, so that a test in another process can check it without its own event
 * loop. Argument: the file.
 */
import { writeFileSync } from "node:fs";
import { type CommandContext, startServer } from "hawser/server";
import { memoryEngine } from "hawser/server/memory";
import { Notebook } from "../support/notebook.ts";

const [, , file = ""] = process.argv;

class Reporting extends Notebook {
  override apply(command: Uint8Array, context: CommandContext): Uint8Array {
    // Answers are sent at the end of the turn in which a command is applied.
    setImmediate(() => setImmediate(() => writeFileSync(file, command)));
    return super.apply(command, context);
  }
}

const server = await startServer({
  memberId: "a",
  address: "tcp://127.0.0.1:0",
  engine: memoryEngine(),
  stateMachine: new Reporting(),
});
process.stdout.write(`${server.address}\n`);
