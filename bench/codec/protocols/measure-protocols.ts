import { type Plan, takeTurns } from "../turns.ts";
import type { Protocol } from "./contest.ts";

/** The time of one library for one message. What the library cannot do is missing. */
export interface SideFigures {
  readonly encodeNs?: number | undefined;
  readonly decodeNs?: number | undefined;
}

export interface MessageFigures {
  readonly protocol: string;
  readonly package: string;
  readonly message: string;
  readonly hawser: SideFigures;
  readonly rival: SideFigures;
}

export async function measureProtocol(protocol: Protocol, plan: Plan): Promise<readonly MessageFigures[]> {
  const script = new URL("./protocol.child.ts", import.meta.url);
  const sides = ["hawser", "rival"].map((side) => [protocol.name, side]);
  const [hawser, rival] = await takeTurns(script, sides, protocol.contests.length, plan);
  return protocol.contests.map(({ name }, index) => ({
    protocol: protocol.name,
    package: protocol.package,
    message: name,
    hawser: hawser?.[index] ?? {},
    rival: rival?.[index] ?? {},
  }));
}
