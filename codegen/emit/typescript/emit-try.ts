import type CodeBlockWriter from "code-block-writer";
import { operand } from "../arithmetic-text.ts";

/** Emits a block that adds `path` to the errors within it. `before` emits the checks whose errors go first. */
export function catchWithin(writer: CodeBlockWriter, path: string, body: () => void, before?: () => void): void {
  emitTry(writer, `wire.within(error, ${path})`, body, before);
}

/** Emits a block whose errors name the byte `at`, where the value begins. */
export function catchBeginning(writer: CodeBlockWriter, at: string, body: () => void): void {
  emitTry(writer, `wire.beginningAt(error, ${at})`, body);
}

/** Emits a block that reads a copy of the bytes from `start` on. Its errors name the bytes of the frame. */
export function catchShifted(writer: CodeBlockWriter, start: string, body: () => void): void {
  emitTry(writer, `wire.fromFrameStart(error, -${operand(start)})`, body);
}

/** Emits a block that throws `thrown` in place of any `error` within it. */
export function emitTry(writer: CodeBlockWriter, thrown: string, body: () => void, before?: () => void): void {
  writer
    .write("try ")
    .inlineBlock(body)
    .write(" catch (error)")
    .block(() => {
      before?.();
      writer.writeLine(`throw ${thrown};`);
    });
}
