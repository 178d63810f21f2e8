import type { Capabilities } from "../../../generated/protocol/messages.ts";
import { limits } from "./limits.ts";

/**
 * Describes the problem with a client's capabilities, with the value and the limit. Returns `undefined` if there is
 * none.
 */
export function capabilityProblem(capabilities: Capabilities): string | undefined {
  const entries = Object.entries(capabilities);
  if (entries.length === 0) return "there are no capabilities, at least one is needed";
  if (entries.length > limits.capabilitiesMax) {
    return `there are ${entries.length} capabilities, the limit is ${limits.capabilitiesMax}`;
  }
  const byteLength = entries.flat().reduce((sum, text) => sum + new TextEncoder().encode(text).length, 0);
  if (byteLength > limits.capabilityBytesMax) {
    return `the capabilities are ${byteLength} bytes, the limit is ${limits.capabilityBytesMax}`;
  }
  return undefined;
}
