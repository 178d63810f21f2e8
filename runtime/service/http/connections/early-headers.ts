import type { OutgoingMessage } from "node:http";

/**
 * Sends the headers of a message before its body. Each character of a header stands for one byte, but Node's `flushHeaders`
 * writes them in UTF-8, which would turn each byte above 127 into two.
 */
export function sendHeaders(message: OutgoingMessage): void {
  message.write(Buffer.alloc(0));
}
