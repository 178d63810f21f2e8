import { decodeServerMessage, encodeClientMessage, type ProtocolVersion } from "../../generated/protocol/codec.ts";
import type { ServerMessage } from "../../generated/protocol/messages.ts";
import type { ClientEffect } from "../../runtime/protocol/client/client-events.ts";
import type { ClientIdentity } from "../../runtime/protocol/shared/client-identity.ts";
import type { ClientWorld, ConnectionEnd, Link } from "./network.ts";

/** A client's second connection, over which it asks a member who leads. */
export class LeaderProbe implements ConnectionEnd {
  readonly name: string;
  readonly versionMax: ProtocolVersion;
  readonly identity: ClientIdentity;
  link: Link | undefined;
  readonly #ended: (answer: ServerMessage | undefined) => void;

  constructor(
    world: ClientWorld,
    client: ConnectionEnd,
    { member, message, version }: ClientEffect & { type: "ask" },
    ended: (answer: ServerMessage | undefined) => void,
  ) {
    this.name = client.name;
    this.versionMax = client.versionMax;
    this.identity = client.identity;
    this.#ended = ended;
    this.link = world.dial(this, member.address);
    this.link?.sendUp(encodeClientMessage(message, version));
    world.count("member asked who leads");
  }

  received(_link: Link, frame: Uint8Array): void {
    this.#ended(decodeServerMessage(frame).message);
  }

  lost(): void {
    this.#ended(undefined);
  }
}
