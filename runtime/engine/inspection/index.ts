/** Reads stores for `hawser log`, without changing them. */

export { extensionIn } from "../../protocol/replicated/work-extensions.ts";
export { EngineError } from "../consensus.ts";
export { openDirectorySource } from "./directory-source.ts";
export { type LogItem, type LogRecord, readLog, readSnapshot, type SnapshotRecord } from "./read-log.ts";
