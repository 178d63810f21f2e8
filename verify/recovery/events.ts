/** What happens to a deployment. Each event begins and ends with a service that serves. */
import { renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import {
  bringUp,
  keepArchive,
  keepStore,
  moveRowsAway,
  repairArchive,
  restoreSnapshots,
  useNewPrefix,
} from "./advice.ts";
import { copyVolume, type Tool } from "./copies.ts";
import { type Code, Deployment, mustSucceed } from "./deployment.ts";
import { Machine } from "./machine.ts";
import { Violation } from "./record.ts";
import type { Profile, Saved, World } from "./world.ts";

interface Event {
  /** Default: in every world. */
  readonly fits?: (profile: Profile) => boolean;
  readonly run: (world: World) => Promise<unknown>;
}

const onOneMachine = ({ isCluster }: Profile) => !isCluster;
const withArchive = ({ hasArchive }: Profile) => hasArchive;

export const events: Readonly<Record<string, Event>> = {
  restart: { run: restart },
  copy: { fits: onOneMachine, run: takeCopy },
  "put-back-snapshot": { fits: onOneMachine, run: (world) => putBack(world, "snapshot") },
  "put-back-rsync": { fits: onOneMachine, run: (world) => putBack(world, "rsync") },
  "miss-mount": { fits: (profile) => onOneMachine(profile) && withArchive(profile), run: missMount },
  "mount-late": { fits: withArchive, run: mountLate },
  "mount-under-copy": { fits: (profile) => onOneMachine(profile) && withArchive(profile), run: mountUnderCopy },
  "lose-etcd": { fits: (profile) => profile.isCluster && withArchive(profile), run: loseEtcd },
  staging: { fits: withArchive, run: startStaging },
  "lose-member": { fits: ({ isCluster }) => isCluster, run: loseMember },
  "lose-volumes": { fits: withArchive, run: (world) => loseVolumes(world).then(() => bringUp(world, useNewPrefix)) },
  release: { run: async (world) => deploy(world, await nextRelease(world)) },
  "release-held": { fits: withArchive, run: async (world) => deployAndLose(world, await nextRelease(world)) },
  "change-file": { run: (world) => deploy(world, nextFee(world)) },
  "change-file-held": { fits: withArchive, run: (world) => deployAndLose(world, nextFee(world)) },
  "roll-back": { run: rollBack },
  backup: { run: takeBackup },
  "restore-backup": { run: restoreBackup },
  "restore-archive": { fits: withArchive, run: restoreArchive },
  "restore-etcd": { fits: ({ isCluster }) => isCluster, run: restoreEtcd },
};

/** Compares the rows with the record, makes more payments, and lets them reach the archive. */
export async function work({ service }: Pick<World, "service">): Promise<void> {
  await service.checkRows();
  await service.pay();
  await service.archived();
}

/** The archive may lack the last payments, which the next start must upload. */
async function restart(world: World): Promise<void> {
  const { service, random } = world;
  await service.pay();
  await random.oneOf<Deployment | Machine>(service, await service.leader()).end(anySignal(world));
  await bringUp(world);
}

async function takeCopy(world: World): Promise<void> {
  const [{ process, volume }] = world.service.setup.machines;
  const copy = saved(world);
  process?.pause();
  // The signal does not interrupt a call of the file system that has begun.
  await delay(200);
  copyVolume(volume, copy.path, "snapshot");
  process?.resume();
  world.copies.push(copy);
}

async function putBack(world: World, tool: Tool): Promise<void> {
  const { service, random, copies } = world;
  if (copies.length === 0) await takeCopy(world).then(() => work(world));
  const copy = random.pick(copies);
  await service.end(anySignal(world));
  copyVolume(copy.path, service.setup.machines[0].volume, tool);
  await startOutdated(world, copy);
}

/** The server restores itself onto the root disk, and the next boot mounts the volume over that. */
async function missMount(world: World): Promise<void> {
  const { service } = world;
  const [{ volume }] = service.setup.machines;
  const unmounted = saved(world);
  await service.end(anySignal(world));
  renameSync(volume, unmounted.path);
  await bringUp(world);
  await work(world);
  await service.end(anySignal(world));
  service.emptyStore();
  renameSync(unmounted.path, volume);
  await startOutdated(world, unmounted);
}

/** The operator starts the service before the archive's disk is mounted. Once it says that it has caught up, a restore must lack nothing. */
async function mountLate(world: World): Promise<void> {
  const { service } = world;
  await service.end(anySignal(world));
  const mount = unmountArchive(world);
  await giveUpArchive(world);
  await work(world);
  mount();
  await work(world);
  await loseVolumes(world);
  await bringUp(world, useNewPrefix);
}

/** The operator starts an older copy before the archive's disk is mounted. It must exit then, and leave the archive to the real store. */
async function mountUnderCopy(world: World): Promise<void> {
  const { service, random, copies, newPath } = world;
  const [machine] = service.setup.machines;
  await takeCopy(world);
  await work(world);
  await service.end(anySignal(world));
  const real = newPath();
  renameSync(machine.volume, real);
  copyVolume((copies.at(-1) as Saved).path, machine.volume, "snapshot");
  const mount = unmountArchive(world);
  await giveUpArchive(world);
  await service.archived();
  mount();
  await machine.post("/commands/Pay", { name: "lost", delayMs: 3_600_000 }, "lost");
  await service.exited();
  rmSync(machine.volume, { recursive: true });
  if (random.happens(0.5)) renameSync(real, machine.volume);
  await bringUp(world);
}

/** The archive is away for the last payments, so only the snapshots of the stop have them when etcd is lost. */
async function loseEtcd(world: World): Promise<void> {
  const { service } = world;
  const mount = unmountArchive(world);
  writeFileSync(archiveOf(world), "");
  await service.pay();
  await service.stop();
  mount();
  service.losePrefix();
  await bringUp(world);
}

/** The start must wait for its archive, and the operator takes that for lost. */
async function giveUpArchive(world: World): Promise<void> {
  const followed = await bringUp(world, keepStore);
  if (followed.length === 0) throw new Violation("right rows", "a store serves that was not compared with its archive");
}

/** The result mounts the disk again, and hides what is at its place. */
function unmountArchive(world: World): () => void {
  const [archive, disk] = [archiveOf(world), world.newPath()];
  renameSync(archive, disk);
  return () => {
    renameSync(archive, world.newPath());
    renameSync(disk, archive);
  };
}

/** With an archive, payments may be lost only if the operator was asked, and has chosen the older history. */
async function startOutdated(world: World, older: Saved): Promise<void> {
  const { service, random } = world;
  const choice = random.oneOf(keepStore, keepArchive(service.code));
  service.code = older.code;
  const followed = await bringUp(world, choice, moveRowsAway);
  if (service.setup.archive === undefined || followed.includes(keepStore)) service.record.payments = older.payments;
}

/** A second deployment gets production's settings, except for a name, while production is stopped or idle. */
async function startStaging(world: World): Promise<void> {
  const { service, random } = world;
  const machine = await Machine.create("staging", service.setup.folder);
  const owner = service.setup.owner && "staging";
  const staging = new Deployment({ ...service.setup, name: "staging", owner, machines: [machine], etcd: undefined });
  staging.code = service.code;
  staging.emptyStore();
  if (random.happens(0.7)) await service.stop();
  if (random.happens(0.3)) await staging.restore(archiveOf(world));
  try {
    if ((await staging.start()) === undefined) await staging.pay().then(() => staging.archived());
  } finally {
    await staging.end("SIGKILL");
  }
  if (random.happens(0.5)) await loseVolumes(world);
  await bringUp(world, useNewPrefix);
}

async function loseMember(world: World): Promise<void> {
  const machine = world.random.pick(world.service.setup.machines);
  await machine.end("SIGKILL");
  rmSync(machine.volume, { recursive: true });
  await bringUp(world);
}

async function loseVolumes({ service }: World): Promise<void> {
  await service.end("SIGKILL");
  for (const { volume } of service.setup.machines) rmSync(volume, { recursive: true });
}

/** There are two releases, so the second may first have to be rolled back. */
async function nextRelease(world: World): Promise<Code> {
  if (world.service.code.release === 2) await rollBack(world).then(() => work(world));
  return { ...world.service.code, release: 2 };
}

function nextFee({ service: { code } }: World): Code {
  return { ...code, fee: code.fee + 1 };
}

async function deploy(world: World, code: Code): Promise<void> {
  await world.service.stop();
  world.service.code = code;
  await bringUp(world);
}

/** The new code's entries reach the archive, its snapshot does not, and then the volumes are lost. */
async function deployAndLose(world: World, code: Code): Promise<void> {
  const { service, random, note } = world;
  const hold = join(service.setup.folder, "hold");
  const repair = repairArchive(service.code);
  if (random.happens(0.5)) {
    note("  the stop uploads no snapshot either");
    writeFileSync(hold, "");
  }
  await service.stop();
  writeFileSync(hold, "");
  service.code = code;
  await bringUp(world);
  await service.pay();
  await service.entriesArchived(archiveOf(world));
  const status = await service.hawser("status", ...adminUrls(world));
  await loseVolumes(world);
  rmSync(hold);
  const verified = await service.hawser("restore", archiveOf(world), "--verify");
  const passed = [status, verified].find(({ isOk }) => isOk);
  if ((await bringUp(world, repair, useNewPrefix)).includes(repair) && passed !== undefined)
    throw new Violation("true checks", `the restore has failed after this check had passed: ${passed.printed}`);
}

async function rollBack(world: World): Promise<void> {
  const { service } = world;
  if (service.code.release === 1) await deploy(world, await nextRelease(world)).then(() => work(world));
  await service.runOnce(service.code, "--roll-back", await service.stop());
  service.code = { ...service.code, release: 1 };
  await bringUp(world);
}

async function takeBackup(world: World): Promise<void> {
  const backup = saved(world);
  mustSucceed(await world.service.hawser("backup", ...adminUrls(world), "--out", backup.path));
  world.backups.push(backup);
}

async function restoreBackup(world: World): Promise<void> {
  const { service, random, backups } = world;
  if (backups.length === 0) await takeBackup(world).then(() => work(world));
  const { path, code, payments } = random.pick(backups);
  await service.end(anySignal(world));
  await service.restore(path);
  // A backup has no entries to replay, so later code can start on it.
  service.code = { ...service.code, release: Math.max(service.code.release, code.release) };
  service.record.payments = payments;
  await bringUp(world, keepStore);
}

async function restoreArchive(world: World): Promise<void> {
  const { service, random } = world;
  const takesOver = random.happens(0.5) && !service.setup.ledger.isOld;
  await service.end(anySignal(world));
  await service.restore(archiveOf(world), ...(takesOver ? ["--take-over"] : []));
  await bringUp(world, ...(takesOver ? [] : [keepStore]));
}

/** etcd goes back to a state that names snapshots which the members have replaced since. */
async function restoreEtcd(world: World): Promise<void> {
  const { service } = world;
  const { etcd, folder, archive } = service.setup;
  const data = join(folder, "etcd");
  async function copyEtcd(from: string, to: string): Promise<void> {
    await etcd?.kill();
    copyVolume(from, to, "snapshot");
    await etcd?.restart();
  }
  await replaceSnapshots(world);
  const backup = saved(world);
  await copyEtcd(data, backup.path);
  await bringUp(world);
  const fromSnapshots = restoreSnapshots(await replaceSnapshots(world));
  await copyEtcd(backup.path, data);
  const followed = await bringUp(world, keepStore, fromSnapshots);
  // If etcd's backup still had the whole log, it is an older copy like any other.
  const isChosen = archive === undefined || followed.includes(keepStore);
  if (isChosen && !followed.includes(fromSnapshots)) service.record.payments = backup.payments;
}

/** Each member stores a snapshot at its stop. This leaves the service stopped, and returns its last leader. */
async function replaceSnapshots(world: World): Promise<Machine> {
  for (let round = 0; round < 2; round++) {
    await deploy(world, world.service.code);
    await work(world);
  }
  return world.service.stop();
}

function saved({ service: { code, record }, newPath }: World): Saved {
  return { path: newPath(), code, payments: record.payments };
}

function anySignal({ random, note }: World): "SIGTERM" | "SIGKILL" {
  const signal = random.oneOf("SIGTERM", "SIGKILL");
  note(`  ${signal}`);
  return signal;
}

function archiveOf({ service }: World): string {
  return service.setup.archive as string;
}

function adminUrls({ service }: World): readonly string[] {
  return service.setup.machines.map(({ addresses }) => addresses.admin);
}
