import type { Checksum } from "hawser/wire";

export const sumOfBytes: Checksum = (bytes) => bytes.reduce((sum, byte) => sum + byte, 0);
