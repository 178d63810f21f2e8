// This is not in check-options.ts, because the command line loads that module before anything is generated.

import type { ProtocolVersion } from "../../../generated/protocol/codec.ts";
import { newestVersion, versions } from "../../../generated/protocol/versions.ts";
import { numberAmong } from "./check-options.ts";

/** Checks the newest protocol version to speak. Default: the newest version of all. */
export function protocolVersion(value: number | undefined): ProtocolVersion {
  return value === undefined ? newestVersion : numberAmong("protocolVersionMax", value, versions);
}
