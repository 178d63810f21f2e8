/**
 * The operator. After a refused start it does only what the message says, so a message without a cure that works is a bug.
 * Each event names the cures that suit it, so a needless refusal is a bug too.
 */
import { rmSync } from "node:fs";
import { type Code, type Deployment, mustSucceed } from "./deployment.ts";
import type { Machine } from "./machine.ts";
import { Violation } from "./record.ts";
import type { World } from "./world.ts";

export interface Cure {
  /** The words with which a message offers the cure. */
  readonly advice: RegExp;
  /** `value`: the first group of those words. */
  follow(service: Deployment, value: string): Promise<void> | void;
}

/** Starts the service, and follows each piece of advice at most once. Returns the cures that it took. */
export async function bringUp({ service, note }: World, ...cures: readonly Cure[]): Promise<readonly Cure[]> {
  const followed = new Map<string, Cure>();
  const all = service.setup.owner === undefined ? [fillEmptyStore, ...cures] : cures;
  for (;;) {
    const refusal = await service.start();
    if (refusal === undefined) return [...followed.values()];
    const cure = all.find(({ advice }) => advice.test(refusal));
    const [words = "", value = ""] = cure?.advice.exec(refusal) ?? [];
    if (cure === undefined || followed.has(words)) throw new Violation("recovers", `no advice helps: ${refusal}`);
    note(`  follows "${words.slice(0, NOTED_LENGTH_MAX)}"`);
    // Another cure may have emptied the store again.
    if (cure !== fillEmptyStore)
      for (const [key, taken] of followed) if (taken === fillEmptyStore) followed.delete(key);
    followed.set(words, cure);
    await cure.follow(service, value);
  }
}

export const keepStore: Cure = {
  advice: /start once with BACKUP_TAKE_OVER=([\w-]+)/,
  follow(service, code) {
    service.added["BACKUP_TAKE_OVER"] = code;
  },
};

export const moveRowsAway: Cure = {
  advice: /move (\S+) away/,
  follow: (_, path) => rmSync(path, { recursive: true }),
};

/** Without a name, a service that has lost its data does not restore itself. */
const fillEmptyStore: Cure = {
  advice: /((?:this store is empty|the store has no data, and is not restored).*)/,
  follow: followRestore,
};

export const useNewPrefix: Cure = {
  advice: /With these settings: (.*)/,
  follow: followRestore,
};

/** `code` has written the archive's newest entries. */
export function keepArchive(code: Code): Cure {
  return {
    advice: /To continue the archive's history, (.*?)\. To continue this store's/,
    async follow(service, advice) {
      service.code = code;
      await followRestore(service, advice);
    },
  };
}

export function repairArchive(former: Code): Cure {
  return {
    advice: /former code [^.]*(--repair-archive), and [^.]*into an empty store/,
    async follow(service, flag) {
      await service.runOnce(former, flag);
      service.emptyStore();
    },
  };
}

/** Follows the message of the machine with the newest snapshot. */
export function restoreSnapshots(machine: Machine): Cure {
  return {
    advice: /(With these settings|If this member has the newest snapshot):/,
    async follow(service, words) {
      // The machine was stopped before it gave up, if another one was faster.
      for (let starts = 0; starts < STARTS_MAX && !machine.lastWords?.includes(words); starts++) await service.start();
      await followRestore(service, machine.lastWords?.split(words)[1] ?? "");
    },
  };
}

/** Pastes the command of the advice into a shell, and takes its settings. */
async function followRestore(service: Deployment, advice: string): Promise<void> {
  const [, command] = /`(.*?)`/.exec(advice) ?? [];
  if (command !== undefined) {
    const pasted = await service.paste(command);
    const choices = [...pasted.printed.matchAll(/(\S+\.manifest) \(entry \d+ of (\S+)\)/g)];
    const [, newest] = choices.toSorted((one, other) => `${other[2]}`.localeCompare(`${one[2]}`))[0] ?? [];
    mustSucceed(
      newest === undefined ? pasted : await service.paste(command.replace(/restore \S+/, `restore ${newest}`)),
    );
  }
  for (const [, name = "", value] of advice.matchAll(/(ETCD_PREFIX|AUTO_RESTORE|BACKUP_TAKE_OVER)=([\w/-]+)/g))
    service.added[name] = value;
}

const NOTED_LENGTH_MAX = 80;
const STARTS_MAX = 5;
