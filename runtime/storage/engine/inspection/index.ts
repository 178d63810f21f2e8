/** Reads stores for `hawser log` and `hawser rows`, without changing them. */

export { extensionIn, extensionMessageIn } from "../../../protocol/replicated/jobs/job-extensions.ts";
export { EngineError } from "../consensus.ts";
export { openDirectorySource } from "./directory-source.ts";
export { chunksWithoutRows } from "./log-source.ts";
export { isMemberSource, openMemberSource } from "./member-source.ts";
export {
  hasData,
  type LogItem,
  type LogRecord,
  mayChangeState,
  readLog,
  readSnapshot,
  type SnapshotRecord,
} from "./read-log.ts";
export { adminCommandIn, type Catalog, catalogIn, StateChunks, systemRowIn } from "./state-chunks.ts";
