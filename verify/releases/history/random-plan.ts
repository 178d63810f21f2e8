import { Random } from "../../shared/random.ts";
import { computedKinds, type Edit, formAfter, type Mark, migrates, movesRows, otherKinds } from "./edits.ts";
import { type Branch, History, type Plan } from "./history.ts";
import { meaningOf } from "./meanings.ts";
import { slotNamed, slots, tableWith } from "./records.ts";

/** Draws three to five releases. */
export function randomPlan(seed: number): Plan {
  const random = new Random(seed);
  const newest = random.wholeBetween(3, 5);
  const start = { marks: drawMarks(random) };
  const conversionShare = random.oneOf(0.2, 0.6, 0.8, 1);
  const edits = drawEdits(random, start, { kinds: [...computedKinds, ...otherKinds], newest, conversionShare });
  const history = new History({ ...start, edits });
  const branch = random.pickIfAny(edits.flatMap((edit) => branchesAt(edit, history)));
  const retiredIn = random.wholeBetween(3, newest);
  const retirement = { release: retiredIn, oldest: random.wholeBetween(2, retiredIn - 1) };
  return {
    ...start,
    skipsChanged: true,
    declaresFills: random.oneIn(3),
    edits: edits.map((edit) => withCode(random, edit, history)),
    slips: drawSlips(random, history),
    ...(branch && { branch }),
    ...(random.oneIn(2) && { jobRenamedIn: random.wholeBetween(2, newest) }),
    ...(random.oneIn(2) && { retirement }),
  };
}

function drawMarks(random: Random): Readonly<Record<string, Mark>> {
  return Object.fromEntries(amounts.map((slot) => [slot, random.pick(MARKS)]));
}

interface Drawing {
  readonly kinds: readonly Edit["kind"][];
  readonly newest: number;
  readonly conversionShare: number;
}

function drawEdits(random: Random, start: Omit<Plan, "edits">, { kinds, newest, conversionShare }: Drawing): Edit[] {
  const edits: Edit[] = [];
  for (let release = 2; release <= newest; release++) {
    const count = edits.length + random.wholeBetween(1, 4);
    while (edits.length < count) {
      // Scaling applies to the most slots, so it gets more turns.
      const kind = random.pick<Edit["kind"]>([...kinds, "scale", "scale"]);
      const isMove = kind === "move" || kind === "copy";
      const by = !isMove && random.happens(conversionShare) ? "conversion" : "migration";
      const needsCode = isMove || computedKinds.some((computed) => computed === kind);
      const details = { ...(needsCode && ({ by } as const)), ...(kind === "respell" && { mark: random.pick(MARKS) }) };
      const history = new History({ ...start, edits });
      const possible = Object.keys(slots)
        .map((slot): Edit => ({ release, kind, slot, ...details }))
        .filter((edit) => isPossible(edit, history));
      const chained = possible.filter(({ slot }) => edits.some((earlier) => earlier.slot === slot));
      const edit = random.pickIfAny(chained.length > 0 && random.oneIn(2) ? chained : possible);
      if (edit !== undefined) edits.push(edit);
    }
  }
  return edits;
}

function isPossible(edit: Edit, history: History): boolean {
  const { kind, slot, release, by } = edit;
  const { edits } = history.plan;
  const others = edits.filter((other) => other.release === release);
  if (others.some((other) => other.slot === slot)) return false;
  // A table cannot have a conversion and a migration in one release.
  const table = tableWith(slot);
  const clashes = (other: Edit) =>
    by === "conversion" ? migrates(other) : migrates(edit) && other.by === "conversion";
  if (table && others.some((other) => tableWith(other.slot) === table && clashes(other))) return false;
  // The table that stays after a copy is the first one, and keeps its fields.
  const earlier = edits.filter((other) => other.slot === slot);
  if (earlier.some((other) => other.kind === "copy") || (kind === "copy" && earlier.some(movesRows))) return false;
  // A respelling that changes nothing is no release of its own.
  if (kind === "respell" && !isAsked(edit, history.plan)) return false;
  return formAfter(edit, history.form(slot, release - 1)) !== undefined;
}

/** Chooses how the author writes the function of an edit. */
function withCode(random: Random, edit: Edit, history: History): Edit {
  const { kind, slot, by } = edit;
  // No row and no job has these slots, so only calls meet the refusal.
  if (by === "conversion" && ["tip", "least"].includes(slot) && random.oneIn(2))
    return { ...edit, refusesAmount: true };
  if (by !== "migration") return edit;
  // Unlike a step, the handler gets the rows of the running code, so no later release may change them.
  const isLast = history.plan.edits.findLast((other) => other.slot === slot) === edit;
  const fillsBans = slot === "debt" && (kind === "copy" || kind === "backfill");
  return fillsBans && isLast && random.oneIn(2) ? { ...edit, style: "versionChanged" } : edit;
}

function branchesAt(edit: Edit, history: History): readonly Branch[] {
  const { kind, slot, release, by } = edit;
  const hasUnit = kind === "scale" && meaningOf(history, slot, release).mark === "unit";
  const differences: Readonly<Record<Branch["differsIn"], boolean>> = {
    table: kind === "touch",
    conversion: by === "conversion",
    dropped: kind === "drop" && history.form(slot, release).read({}) !== undefined,
    unit: hasUnit,
  };
  const branches = Object.entries(differences).filter(([, isPossible]) => isPossible);
  // Conversions are frequent, so the other differences get more turns.
  return branches.flatMap(([differsIn]) =>
    Array(differsIn === "conversion" ? 1 : 5).fill({ release, slot, differsIn }),
  );
}

function drawSlips(random: Random, history: History): readonly Edit[] {
  const slips: Edit[] = [];
  for (let release = 2; release <= history.newest; release++) {
    const edits = history.plan.edits.filter((edit) => edit.release < release);
    const slot = random.pick(amounts);
    const isInteger = Object.values(history.form(slot, release - 1).fields).includes("int");
    const mark = random.pick<Mark>(isInteger ? [...MARKS, "time"] : MARKS);
    const slip: Edit = { release, kind: "respell", slot, mark, isSlip: true };
    if (isAsked(slip, { ...history.plan, edits })) slips.push(slip);
  }
  return slips;
}

/** Whether a respelling after the plan's edits changes something, and so needs `sameAs`. */
function isAsked(edit: Edit, plan: Plan): boolean {
  const history = new History({ ...plan, edits: [...plan.edits, edit] });
  return edit.mark !== "none" || meaningOf(history, edit.slot, edit.release - 1).mark !== "none";
}

const MARKS: readonly Mark[] = ["none", "unit", "type", "both"];
const amounts = Object.keys(slots).filter((slot) => slotNamed(slot).kind === "amount");
