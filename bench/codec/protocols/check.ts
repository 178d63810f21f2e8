import type { Protocol, Side } from "./contest.ts";

/** Fails unless both codecs write the same bytes and read every value. */
export function checkProtocol({ name: protocol, contests }: Protocol): void {
  for (const { name, hawser, rival, differentBytes } of contests) {
    const frame = frameOf(hawser);
    const place = `${protocol}, ${name}`;
    if (rival.encode !== undefined && differentBytes !== true && !frame.equals(frameOf(rival)))
      throw new Error(`${place}: hawser writes ${frame.toString("hex")}, the other ${frameOf(rival).toString("hex")}`);
    for (const { decode, decoded, message } of [hawser, rival]) {
      const missing = decode === undefined ? undefined : missingIn(decode(Buffer.from(frame)), decoded ?? message);
      if (missing !== undefined) throw new Error(`${place}: a decoder does not return ${missing}`);
    }
  }
}

export function frameOf({ encode, message }: Side): Buffer {
  if (encode === undefined) throw new Error("this side has no encoder");
  return Buffer.from(encode(message as never));
}

/** The path of the first expected value that is missing or different in `found`. */
function missingIn(found: unknown, expected: unknown): string | undefined {
  if (expected instanceof Uint8Array)
    return found instanceof Uint8Array && Buffer.compare(found, expected) === 0 ? undefined : "";
  if (typeof expected !== "object" || expected === null) return Object.is(found, expected) ? undefined : "";
  if (typeof found !== "object" || found === null) return "";
  for (const [name, value] of Object.entries(expected)) {
    const missing = missingIn(Reflect.get(found, name), value);
    if (missing !== undefined) return `${name}${missing === "" ? "" : `.${missing}`}`;
  }
  return undefined;
}
