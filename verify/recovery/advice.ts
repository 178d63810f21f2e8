/**
 * The operator. After a refused start it does only what the message says, so a message without a cure that works is a bug.
 * Each event names the cures that suit it, so a needless refusal is a bug too.
 */
import { renameSync, rmSync } from "node:fs";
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
  for (;;) {
    const refusal = await service.start();
    if (refusal === undefined) return [...followed.values()];
    const cure = cures.find(({ advice }) => advice.test(refusal));
    const [words = "", value = ""] = cure?.advice.exec(refusal) ?? [];
    if (cure === undefined || followed.has(words)) throw new Violation("recovers", `no advice helps: ${refusal}`);
    note(`  follows "${words}"`);
    followed.set(words, cure);
    await cure.follow(service, value);
  }
}

export const keepStore: Cure = {
  advice: /BACKUP_TAKE_OVER=([\w-]+)/,
  follow(service, code) {
    service.added["BACKUP_TAKE_OVER"] = code;
  },
};

export const moveRowsAway: Cure = {
  advice: /move (\S+) away/,
  follow: (_, path) => rmSync(path, { recursive: true }),
};

export const useNewPrefix: Cure = {
  advice: /AUTO_RESTORE also needs a new prefix/,
  follow: (service) => service.emptyStore(),
};

/** `code` has written the archive's newest entries. */
export function keepArchive(code: Code): Cure {
  return {
    advice: /hawser restore (\S+) --(?:data NEW_DIR|etcd ETCD).*? --take-over/,
    async follow(service, archive) {
      service.code = code;
      await service.restore(archive, "--take-over");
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

/** Runs the command that the member with the highest entry has printed. */
export const restoreLaterSnapshot: Cure = {
  advice: /(To continue from the snapshot), run this/,
  async follow(service) {
    const offers = service.setup.machines.flatMap(({ lastWords = "" }) => {
      const [, index, command] = /a snapshot of entry (\d+).*? hawser (restore .*?)\. /.exec(lastWords) ?? [];
      return command === undefined ? [] : { index: Number(index), command };
    });
    const [latest] = offers.sort((a, b) => b.index - a.index);
    mustSucceed(await service.hawser(...(latest?.command.split(" ") ?? [])));
  },
};

export function restoreSnapshots({ volume }: Machine, aside: string): Cure {
  return {
    advice: /hawser restore SNAPSHOTS/,
    async follow(service) {
      renameSync(volume, aside);
      await service.restore(aside);
    },
  };
}
