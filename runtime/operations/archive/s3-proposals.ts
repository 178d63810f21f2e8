/**
 * Lets the writers of one new file agree on its bytes. Some providers refuse `If-None-Match`, and others ignore it without
 * a sign. So this needs only what all of the archive needs: a listing shows every file that was stored before it began.
 *
 * The writers go through rounds. In each, a writer proposes a value by storing the file `NAME.ROUND.WRITER.DIGEST`. It adopts a value
 * that the round already has, and otherwise keeps its own. Its value is chosen if a listing after its proposal shows no other
 * value in the round before. Any writer with another value has then not finished that round, so it finds this proposal and
 * adopts it. Nobody waits for a writer that has stopped: the next one continues with its proposals.
 */
import { createHash, randomUUID } from "node:crypto";
import type { Place } from "./place.ts";

export type ProposalPlace = Pick<Place, "read" | "write" | "files" | "remove">;

/** Creates a file unless it exists. All calls of `store` for one path get the same bytes, whichever writer makes them. */
export async function createByProposals(
  place: ProposalPlace,
  path: string,
  own: Uint8Array,
  store: (chosen: Uint8Array) => Promise<void>,
): Promise<void> {
  const [folder = "", name = ""] = path.split("/");
  const proposalsIn = (names: readonly string[], round: number) =>
    names.filter((other) => other.startsWith(`${name}.${round}.`));
  const digestIn = (proposal: string) => proposal.slice(proposal.lastIndexOf(".") + 1);
  // Some providers refuse writes to one name at the same time, so each writer has names of its own.
  const writer = randomUUID();
  let value = own;
  let names = await place.files(folder, name);
  for (let round = 1; !names.includes(name); round++) {
    const [earlier] = proposalsIn(names, round).sort((a, b) => (digestIn(a) < digestIn(b) ? -1 : 1));
    if (earlier !== undefined) value = (await place.read(`${folder}/${earlier}`)) ?? value;
    const digest = createHash("sha256").update(value).digest("hex");
    const proposal = `${name}.${round}.${writer}.${digest}`;
    await place.write(`${folder}/${proposal}`, value);
    names = await place.files(folder, name);
    const isUnopposed = round > 1 && proposalsIn(names, round - 1).every((other) => digestIn(other) === digest);
    const isListed = names.includes(proposal);
    if (isListed && !isUnopposed) continue;
    // Proposals are deleted only once the file exists. So if it is still missing, the listings have lacked none.
    if ((await place.read(path)) !== undefined) break;
    if (!isListed) throw new Error(STALE_LISTING);
    await store(value);
    break;
  }
  const proposals = names.filter((other) => other.startsWith(`${name}.`));
  // A proposal that stays does no harm, and some credentials may not delete.
  await place.remove(folder, proposals).catch(() => {});
}

const STALE_LISTING =
  "the provider's listing lacks a file that was just stored, so a server could miss newer entries or another owner. Use a provider whose listings are strongly consistent, or a directory";
