import type { CommandContext, StateMachine } from "hawser/server";

/**
 * The application whose state is in the fixtures. Commands: `note TEXT`, `tell SESSION TEXT` (a server request), `job
 * CAPABILITY TEXT` (work, sent as `job ID TEXT`) and `done ID`. `slip` is like `job`, but throws afterwards. It refuses
 * other commands. The result is the number of notes. Every query returns all notes, one on each line.
 */
export class Ledger implements StateMachine {
  notes: string[] = [];

  apply(command: Uint8Array, { send, work }: CommandContext): Uint8Array {
    const [verb = "", first = "", ...rest] = textOf(command).split(" ");
    const text = rest.join(" ");
    if (verb === "note") this.notes.push([first, ...rest].join(" "));
    else if (verb === "tell") send(first, bytesOf(text));
    else if (verb === "job") work.add(first, (workId) => bytesOf(`job ${workId} ${text}`));
    else if (verb === "slip") {
      work.add(first, (workId) => bytesOf(`job ${workId} ${text}`));
      throw new Error("the ledger has slipped");
    } else if (verb !== "done") throw new Error(`the ledger knows no ${verb}`);
    else if (!work.complete(Number(first))) throw new Error(`job ${first} is somebody else's`);
    return bytesOf(String(this.notes.length));
  }

  query(): Uint8Array {
    return bytesOf(this.notes.join("\n"));
  }

  *snapshot(): Generator<Uint8Array> {
    for (const note of this.notes) yield bytesOf(note);
  }

  async restore(chunks: AsyncIterable<Uint8Array>): Promise<void> {
    this.notes = [];
    for await (const chunk of chunks) this.notes.push(textOf(chunk));
  }
}

export function textOf(bytes: Uint8Array): string {
  return new TextDecoder().decode(bytes);
}

export function bytesOf(text: string): Uint8Array {
  return new TextEncoder().encode(text);
}
