import { InvalidArgumentError } from "../protocol/shared/errors.ts";
import type { ConsensusEngine } from "../storage/engine/consensus.ts";
import type { EngineFactory } from "./engine-factory.ts";
import { CLUSTER_SETTINGS, type Membership, placeInCluster, placeOfSingleServer } from "./membership.ts";
import { type SettingName, settingOf } from "./setting-table.ts";
import type { Settings } from "./settings.ts";

/** The membership of a server on the program's own engine. Rejects with `InvalidArgumentError`. */
export async function membershipOn(engine: ConsensusEngine | EngineFactory, settings: Settings): Promise<Membership> {
  const conflict = settingsReplacedBy(engine).find((name) => isInUse(name, settings));
  if (conflict !== undefined) {
    const problem = `${settings.nameOf(conflict)} is for hawser's engines, and this program has the option "engine"`;
    throw new InvalidArgumentError(`${problem}: leave one of them out`);
  }
  const isCluster = settings.text("member") !== undefined || settings.text("members") !== undefined;
  const place = isCluster ? placeInCluster(settings, "a cluster") : placeOfSingleServer(settings);
  if (typeof engine !== "function") {
    // The default directory says nothing about where this engine has its data.
    settings.override({ data: undefined });
    return { ...place, engine };
  }
  const { memberId, members } = place;
  const memberIds = members === undefined ? [memberId] : Object.keys(members);
  return { ...place, engine: await engine({ memberId, memberIds, directory: settings.text("data") ?? "" }) };
}

/** The settings that can have no effect with this value of the option `engine`. */
export function settingsReplacedBy(engine: ConsensusEngine | EngineFactory | undefined): readonly SettingName[] {
  if (engine === undefined) return [];
  return typeof engine === "function" ? ENGINE_SETTINGS : ["data", ...ENGINE_SETTINGS];
}

function isInUse(name: SettingName, settings: Settings): boolean {
  // `data` always has a default, and other programs of the machine may need etcd's password.
  if (name === "data") return settings.has(name);
  if (name === "etcdPassword") return false;
  const isSwitch = settingOf(name).value === undefined;
  return isSwitch ? settings.isOn(name) === true : settings.text(name) !== undefined;
}

const ENGINE_SETTINGS: readonly SettingName[] = [
  "mustExist",
  "createUntil",
  "autoRestore",
  "etcd",
  "etcdPassword",
  ...CLUSTER_SETTINGS.filter((name) => name !== "member" && name !== "members"),
];
