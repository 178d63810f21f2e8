import { createReadStream, fstatSync, statSync } from "node:fs";
import { reasonOf } from "../codegen/output.ts";
import { CommandError } from "./command.ts";

/** A file or standard input, read in chunks. */
export interface InputFile {
  /** For messages. */
  readonly name: string;
  /** Throws CommandError if the input cannot be read. */
  readonly chunks: AsyncIterable<Uint8Array>;
  /** An open pipe would keep the process alive. */
  close(): void;
}

/** `-` is standard input. With `endsAtInterrupt`, Ctrl+C ends a pipe or a device like a file, and not the process. */
export function inputFile(
  path: string,
  { endsAtInterrupt = false }: { readonly endsAtInterrupt?: boolean } = {},
): InputFile {
  const name = path === "-" ? "standard input" : path;
  let stream: NodeJS.ReadStream | ReturnType<typeof createReadStream> | undefined;
  let isInterrupted = false;
  const interrupt = () => {
    // The writer of a pipe gets the signal too, and sends what it has left.
    setTimeout(() => {
      isInterrupted = true;
      stream?.destroy();
    }, lastBytesMs).unref();
  };
  async function* chunks(): AsyncGenerator<Uint8Array> {
    try {
      if (endsAtInterrupt && !(path === "-" ? fstatSync(0) : statSync(path)).isFile())
        process.once("SIGINT", interrupt);
      stream = path === "-" ? process.stdin : createReadStream(path);
      yield* stream;
    } catch (error) {
      if (isInterrupted) return;
      throw new CommandError(`cannot read ${name}: ${reasonOf(error)}`, { cause: error });
    } finally {
      process.off("SIGINT", interrupt);
    }
  }
  return { name, chunks: chunks(), close: () => stream?.destroy() };
}

const lastBytesMs = 200;
