import type { FamilyCalls } from "../../../codegen/plan/plan-calls.ts";
import { WireError } from "../../../runtime/wire/index.ts";
import { CommandError } from "../../command.ts";
import type { FamilyCodecs } from "../../frames/family-codecs.ts";
import { AdapterError } from "../answers.ts";
import type { Test, TestResult } from "../vector-tests.ts";
import type { Adapter, LinkName } from "./adapter.ts";
import { clientCalls } from "./client-calls.ts";
import { clientConnections } from "./client-connections.ts";
import { ClientStage } from "./client-stage.ts";
import type { Conversations } from "./conversation.ts";
import { Deviation } from "./inbox.ts";
import { Material } from "./material.ts";
import { serverCalls } from "./server-calls.ts";
import { serverConnections } from "./server-connections.ts";
import { ServerStage } from "./server-stage.ts";
import { Steered } from "./steered.ts";
import { zeromqPackage } from "./zeromq-package.ts";

export interface ConversationSettings {
  readonly link: LinkName;
  readonly timeoutMs: number;
  start(): Promise<Adapter>;
}

type StageClass<Stage> = new (
  steered: Steered,
  material: Material,
  timeoutMs: number,
  cleanup: DisposableStack,
) => Stage;

/** The conversations that a schema's flows allow. An id looks like `client/request/late-answer`. */
export function conversationTests(
  codecs: FamilyCodecs,
  families: readonly FamilyCalls[],
  settings: ConversationSettings,
): readonly Test[] {
  // A missing package must not look like a failure of the tested code.
  if (settings.link === "zeromq") zeromqPackage();
  return families.flatMap((calls) => {
    const material = new Material(codecs, calls, settings.link);
    for (const { codec } of material.isTcp ? [material.requests, material.answers] : []) {
      if ("reason" in codec.end)
        throw new CommandError(`TCP cannot carry ${codec.name}, because ${codec.end.reason}: use --calls zeromq`);
    }
    return [
      ...testsOf("client", ClientStage, { ...clientCalls, ...clientConnections }, material, settings),
      ...testsOf("server", ServerStage, { ...serverCalls, ...serverConnections }, material, settings),
    ];
  });
}

function testsOf<Stage>(
  side: string,
  Stage: StageClass<Stage>,
  conversations: Conversations<Stage>,
  material: Material,
  { timeoutMs, start }: ConversationSettings,
): readonly Test[] {
  return Object.entries(conversations).flatMap(([name, { note, flows, isForEach, play }]) =>
    flows(material)
      .slice(0, isForEach ? undefined : 1)
      .map((flow) => ({
        id: [side, material.calls.requests.name, name, ...(isForEach ? [flow.plan.name] : [])].join("/"),
        note,
        input: `the flow ${flow.plan.name}`,
        async run() {
          using cleanup = new DisposableStack();
          const steered = new Steered(await start(), timeoutMs);
          cleanup.defer(() => steered.kill());
          return await resultOf(steered, () => play(new Stage(steered, material, timeoutMs, cleanup), flow, material));
        },
      })),
  );
}

async function resultOf(steered: Steered, play: () => Promise<void>): Promise<TestResult> {
  try {
    await play();
    await steered.finish();
    return { differences: [] };
  } catch (error) {
    if (!(error instanceof Deviation || error instanceof AdapterError || error instanceof WireError)) throw error;
    // An adapter that has never printed an event is probably of no use for any conversation.
    if (steered.history.length === 0) throw new AdapterError(error.message, { cause: error });
    return { differences: [error.message] };
  }
}
