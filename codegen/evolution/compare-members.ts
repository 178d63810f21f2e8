import type { SequenceStep } from "../model/model.ts";
import { answeringFamilies } from "../model/service-model.ts";
import { type Phrase, phrase, terms } from "../schema/vocabulary.ts";
import { type Comparison, isVersionless, newVersionHint, removalHint } from "./comparison.ts";
import type { Place } from "./findings.ts";
import type { TagProjection } from "./projection.ts";
import { memberRenameHint } from "./service-renames.ts";
import { isSameTag, showTag } from "./taken.ts";

/** A message, a case of a union or a value of an enum. */
export interface TaggedMember {
  readonly name: string;
  readonly tag: TagProjection;
  readonly sequence: SequenceStep;
  /** Equal for members whose fields have the same bytes. */
  readonly wire: string;
  /** Whether it is the message for unlisted tags. Older programs refuse those tags as they always did. */
  readonly isUnlisted?: boolean;
}

/** A group of members with different tags: a family, an enum or a union. */
interface TaggedGroup {
  readonly noun: "message" | "value" | "case";
  /** Whether older decoders accept unknown tags. */
  readonly keepsUnknown: boolean;
  readonly place: (name: string) => Place;
}

/**
 * C013, C020, C021, C022 and C030: compares members by name and tag. Returns the pairs that are still the same, for
 * further comparison.
 */
export function compareMembers<Member extends TaggedMember>(
  comparison: Comparison,
  group: TaggedGroup,
  before: readonly Member[],
  after: readonly Member[],
): (readonly [Member, Member])[] {
  const pairs: (readonly [Member, Member])[] = [];
  const added = new Set(after.filter((member) => before.every(({ name }) => name !== member.name)));
  for (const member of before) {
    const same = after.find(({ name }) => name === member.name);
    if (same === undefined) {
      const successor = [...added].find(({ tag }) => isSameTag(tag, member.tag));
      if (successor !== undefined) added.delete(successor);
      if (replaceMember(comparison, group, member, successor) && successor !== undefined)
        pairs.push([member, successor]);
      continue;
    }
    if (!isSameTag(same.tag, member.tag)) {
      const { label, pointer } = group.place(member.name);
      const change = `had ${isTagless(member) ? "no tag" : `tag ${showTag(member.tag)}`} and has ${showTag(same.tag)}`;
      comparison.findings.report("C022", "refused", { label, pointer: `${pointer}/tag` }, change, tagHint(member));
    }
    pairs.push([member, same]);
  }
  for (const member of added) reportAdded(comparison, group, member);
  return pairs;
}

function isTagless({ tag, isUnlisted }: TaggedMember): boolean {
  return !isUnlisted && typeof tag === "object" && tag.length === 0;
}

function tagHint(member: TaggedMember): string {
  if (member.isUnlisted) return "write unknown: keep";
  if (isTagless(member)) return "remove the tag";
  return `write tag: ${typeof member.tag === "object" ? `[${showTag(member.tag)}]` : showTag(member.tag)}`;
}

/**
 * Reports a member that is gone, and the one that has its tag now. Returns whether they are the same thing with a new
 * name.
 */
function replaceMember(
  comparison: Comparison,
  group: TaggedGroup,
  gone: TaggedMember,
  successor: TaggedMember | undefined,
): boolean {
  const { findings } = comparison;
  const place = group.place(gone.name);
  const isElsewhere = comparison.isDeclared(place.pointer);
  if (successor === undefined) {
    const change = isElsewhere ? phrase`is no longer in this ${terms.version}` : "is deleted";
    const hint = isElsewhere
      ? phrase`leave it in; since and removed may only name draft ${terms.versions}`
      : removalHint(comparison);
    findings.report("C020", "refused", place, change, hint);
    return false;
  }
  const at = group.place(successor.name);
  if (successor.wire === gone.wire && !isElsewhere) {
    const change = `is the new name of ${gone.name} (tag ${showTag(gone.tag)}): the bytes are unchanged, but programs that use ${gone.name} no longer compile`;
    findings.report("C030", "refused", at, change, memberRenameHint(comparison, at, gone.name));
    return true;
  }
  const change = `has tag ${showTag(successor.tag)}, which belongs to ${gone.name}`;
  const hint = `give it another tag, and put ${gone.name} back`;
  findings.report("C021", "refused", { label: at.label, pointer: `${at.pointer}/tag` }, change, hint);
  return false;
}

function reportAdded(comparison: Comparison, group: TaggedGroup, member: TaggedMember): void {
  const place = group.place(member.name);
  const named = { label: phrase`${group.noun} ${place.label}`, pointer: place.pointer };
  if (comparison.isDraft) {
    comparison.findings.report("C010", "note", named, `(tag ${showTag(member.tag)}) is new`);
    return;
  }
  if (group.noun === "message" && isVersionless(comparison) && !group.keepsUnknown && !member.isUnlisted) {
    // No old frame changes, and such a protocol has no other way to grow.
    comparison.findings.report("C013", "note", named, `(tag ${showTag(member.tag)}) is new; older peers refuse it`);
    return;
  }
  const change = phrase`(tag ${showTag(member.tag)}) is new, and peers of a ${terms.frozenVersion} do not know it`;
  const verdict = group.keepsUnknown || member.isUnlisted ? "warning" : "refused";
  const isAllowable = verdict === "warning" && isVersionless(comparison);
  const hint = isAllowable ? "allow it with --allow C013 --because TEXT" : addedHint(comparison, place);
  comparison.findings.report("C013", verdict, named, change, hint);
}

/**
 * An answer that a flow shares with another family has no `since` of its own, and the version of its original may be
 * frozen.
 */
function addedHint(comparison: Comparison, { pointer }: Place): Phrase {
  const [, section, family = ""] = pointer.split("/");
  const isShared =
    section === "messages" &&
    Object.values<string>(answeringFamilies).includes(family) &&
    !comparison.isDeclared(pointer);
  const declare = `a flow shares it with ${family}; unless it is new, declare it there with from, and `;
  return phrase`${isShared ? declare : ""}${newVersionHint(comparison)}`;
}
