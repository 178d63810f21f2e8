import type { Socket } from "node:net";
import { expect } from "vitest";
import type { Transport } from "../../runtime/transport/transport.ts";
import { Child } from "../support/child-process.ts";
import type { ClientEnd } from "../support/ends.ts";
import { portIn, type Stage } from "../support/interop.ts";

/** An echoing server in its own process, whose memory can be measured. */
export interface AttackedServer {
  readonly port: number;
  /** A client that takes no part in the attack. */
  readonly bystander: ClientEnd;
  /** Requests a figure: `memory`, `descriptors` or `cpu`. */
  ask(question: string): Promise<number>;
}

/** Starts the server. `transport`: `zmtp`, or one over WebSocket. */
export async function attackedServer(stage: Stage, transport: Transport, shell?: string): Promise<AttackedServer> {
  const child = new Child("transport/attacked-server.child.ts", [transport.name], shell);
  stage.defer(() => child.kill());
  const address = (await child.said("listens ")).slice("listens ".length);
  const bystander = stage.connect(transport, address);
  expect(await bystander.echo("before")).toBe("before");
  async function ask(question: string): Promise<number> {
    child.tell(question);
    const answer = await child.said(`${question} `);
    child.lines.splice(child.lines.indexOf(answer), 1);
    return Number(answer.slice(question.length + 1));
  }
  return { bystander, port: portIn(address), ask };
}

/** Writes until the server accepts nothing more and is idle. Returns the number of written bytes. */
export async function flood(guest: Socket, piece: Buffer, { bystander, ask }: AttackedServer): Promise<number> {
  for (let sent = piece.byteLength; ; sent += piece.byteLength) {
    let isTaken = false;
    guest.write(piece, () => {
      isTaken = true;
    });
    for (let round = 0; round < 50; round++) expect(await bystander.echo("during")).toBe("during");
    while (!isTaken && (await ask("cpu")) > 0.2);
    if (!isTaken || sent > 200 * MiB) return sent;
  }
}

const MiB = 1024 * 1024;
