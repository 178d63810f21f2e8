import { ClientProcess } from "./client-process.ts";
import { Intruder } from "./intruder.ts";
import type { FaultKind } from "./profile.ts";
import type { SessionProcess } from "./session-process.ts";
import type { World } from "./world.ts";

/** Schedules each timed fault of the world's profile repeatedly, until the faults end. */
export function scheduleFaults(world: World): void {
  for (const [kind, meanMs] of world.profile.faultEveryMs) {
    const happen = () => {
      if (world.isCalm) return;
      if (inject(world, kind)) {
        world.count(kind);
        world.note(() => `fault: ${kind}`);
      }
      world.after(world.random.around(meanMs), happen);
    };
    world.after(world.random.around(meanMs), happen);
  }
}

/** Causes a fault. Returns false if there is nothing that it could affect. */
function inject(world: World, kind: FaultKind): boolean {
  const { random } = world;
  const client = random.pickIfAny(world.clients);
  const member = random.pickIfAny(world.members);
  if (client === undefined || member === undefined) return false;
  const link = client.isUp ? client.link : undefined;
  switch (kind) {
    case "connection cut":
      link?.cut();
      return link !== undefined;
    case "connection silent":
      link?.silence();
      return link !== undefined;
    case "slow link":
      if (link !== undefined) client.crawl(link, random.around(random.oneOf(500, 4_000)));
      return link !== undefined;
    case "garbage frame":
      link?.garble();
      return link !== undefined;
    case "partition":
      return world.partition(client, member, random.oneOf(200, 2_000, 45_000));
    case "member crash":
      if (!member.isUp) return false;
      member.crash();
      world.after(random.around(random.oneOf(100, 3_000)), () => world.revive(member));
      return true;
    case "member stop":
      if (member.isUp) member.stop();
      return member.isUp;
    case "member pause":
      member.pause(random.around(random.oneOf(50, 3_000, 40_000)));
      return true;
    case "client pause":
      client.pause(random.around(random.oneOf(50, 3_000)));
      return true;
    case "client crash":
      if (!client.isUp) return false;
      client.crash();
      world.after(random.around(random.oneOf(100, 3_000)), () => world.revive(client));
      return true;
    case "client closed":
      if (!client.isUp) return false;
      if (random.happens(0.5)) client.close();
      else client.pauseConnection();
      return true;
    case "call aborted":
      return client.isUp && client.abortOne();
    case "leader change":
      return world.consensus.elect({ isFormerToldLate: false });
    case "leader deposed unawares":
      if (world.consensus.leader === undefined || !world.consensus.elect({ isFormerToldLate: true })) return false;
      if (random.happens(0.7)) leadBack(world, client);
      return true;
    case "wall clock set":
      member.wallClock.step(random.between(-60_000, 60_000));
      return true;
    case "snapshot installed": {
      const snapshot = random.pickIfAny(world.members)?.stored;
      return snapshot !== undefined && member.isUp && member.install(snapshot);
    }
    case "intruder":
      if (!(client instanceof ClientProcess)) return false;
      return new Intruder(client.world, client).come(client, `tcp://${(world.consensus.leader ?? member).memberId}`);
    default: // The consensus causes these faults.
      return false;
  }
}

/**
 * Connects a client to the new leader, perhaps with a new session, and then back to the old leader, which does not know
 * yet that it was replaced.
 */
function leadBack(world: World, client: SessionProcess): void {
  const { random, consensus } = world;
  if (client.isUp && random.happens(0.5)) {
    client.crash();
    world.after(random.around(50), () => world.revive(client));
  }
  world.after(random.around(1_000), () => {
    if (world.isCalm || consensus.leader === undefined) return;
    world.partition(client, consensus.leader, 5_000);
    if (client.isUp && client.link?.member === consensus.leader) client.link.cut();
  });
}
