import type { Material } from "./material.ts";
import type { SampleFlow } from "./sample-flow.ts";

/** A test of a client or a server. */
export interface Conversation<Stage> {
  /** What must hold. */
  readonly note: string;
  /** The flows that suit it. It runs with the first one. */
  flows(material: Material): readonly SampleFlow[];
  /** Set if it runs with each of them. */
  readonly isForEach?: boolean;
  play(stage: Stage, flow: SampleFlow, material: Material): Promise<void>;
}

/** By the last part of their ids. */
export type Conversations<Stage> = Readonly<Record<string, Conversation<Stage>>>;

export function onlyIf(condition: unknown, flows: readonly SampleFlow[]): readonly SampleFlow[] {
  return condition ? flows : [];
}
