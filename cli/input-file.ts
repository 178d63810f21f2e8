import { createReadStream, fstatSync, open } from "node:fs";
import { Socket } from "node:net";
import type { Readable } from "node:stream";
import { isatty, ReadStream as TerminalStream } from "node:tty";
import { promisify } from "node:util";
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

/**
 * `-` is standard input. With `endsAtInterrupt`, Ctrl+C ends a pipe or a serial port like a file, instead of stopping
 * the process.
 */
export function inputFile(
  path: string,
  { endsAtInterrupt = false }: { readonly endsAtInterrupt?: boolean } = {},
): InputFile {
  const name = path === "-" ? "standard input" : path;
  let stream: Readable | undefined;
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
      stream = path === "-" ? process.stdin : await streamOf(path);
      if (endsAtInterrupt && stream instanceof Socket) process.once("SIGINT", interrupt);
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

/**
 * Opens a path as a stream. Pipes and terminals get a kind of `Socket`, because a file stream cannot be ended while its
 * read waits for a silent sender.
 */
async function streamOf(path: string): Promise<Readable> {
  const fd = await promisify(open)(path, "r");
  if (isatty(fd)) return new TerminalStream(fd);
  // On macOS a `Socket` would miss the end of a named pipe.
  const isPipe = process.platform === "linux" && fstatSync(fd).isFIFO();
  return isPipe ? new Socket({ fd, writable: false }) : createReadStream(path, { fd });
}

const lastBytesMs = 200;
