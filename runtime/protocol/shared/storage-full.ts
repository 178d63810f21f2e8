/** What clients and probes learn about a store without space. The engine's own text may name directories and endpoints. */
export const STORAGE_FULL = "the disk is full, or the store has reached its quota";
