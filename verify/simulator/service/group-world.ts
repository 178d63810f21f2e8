import type { ProtocolVersion } from "../../../generated/protocol/codec.ts";
import { drawServiceProfile } from "./profile.ts";
import { ServiceWorld } from "./world.ts";

/** The world of a service whose clients have `consistentWatches`. Some of its members may be too old for that. */
export class GroupWorld extends ServiceWorld {
  override readonly groupsWatches = true;

  constructor(seed: number, trace?: (line: string) => void) {
    super(seed ^ GROUPS, trace, (random) => {
      const drawn = drawServiceProfile(random);
      const limits = {
        ...drawn.limits,
        watchRoundRunsPerTurn: random.oneOf(1, 2, 16),
        ...(random.happens(0.2) && { watchRoundBytesMax: 40 }),
      };
      return { ...drawn, memberVersions: drawn.memberVersions.map(() => random.oneOf(3, 4, 4, 4, 4, 4)), limits };
    });
  }

  override protocolVersion(): ProtocolVersion {
    return 4;
  }
}

const GROUPS = 0x6709_0000;
