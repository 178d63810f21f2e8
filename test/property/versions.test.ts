import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { baseOf, sequencesOf } from "../../codegen/model/measure.ts";
import type { Part, Step, VersionModel } from "../../codegen/model/model.ts";
import { clientMessage, serverMessage } from "../../generated/protocol/arbitraries.ts";
import type { ProtocolVersion } from "../../generated/protocol/codec.ts";
import { versions } from "../../generated/protocol/versions.ts";
import { WireError } from "../../runtime/wire/index.ts";
import { tries } from "../support/effort.ts";
import { defaultOf } from "../support/random-message.ts";
import { type Codec, codecs } from "../support/schema-codecs.ts";
import { anySeed } from "../support/seed.ts";

/**
 * Tests messages of a newer version that are encoded in an older one: fields may be dropped if the schema allows it,
 * and others are refused by name. `HAWSER_SEED=…` repeats a run.
 */
const seed = anySeed();

interface Pair {
  readonly older: Codec;
  readonly newer: Codec;
}

/** Version 1 has no batches, inside which this test could not follow a message. */
const oldest = codecs.filter(
  ({ family, version }) => version.number === 1 && ["client", "server"].includes(family.name),
);
const pairs: readonly Pair[] = oldest.flatMap((older) =>
  codecs
    .filter(({ model, family, version }) => {
      return model === older.model && family.name === older.family.name && version.number > older.version.number;
    })
    .map((newer) => ({ older, newer })),
);

test("there are versions to compare", () => {
  expect(pairs.map(({ newer: { family, version } }) => `${family.name} ${version.number}`).sort()).toEqual(
    versions
      .slice(1)
      .flatMap((version) => [`client ${version}`, `server ${version}`])
      .sort(),
  );
});

describe.each(pairs)(
  "$older.family.name $newer.version.number in version $older.version.number",
  ({ older, newer }) => {
    test(`keeps what it can carry, and refuses what must not be lost (HAWSER_SEED=${seed})`, async () => {
      let refused = 0;
      await fc.assert(
        fc.property(messagesOf(newer), (message) => {
          const expected = seenBy(older, message);
          if ("lost" in expected) {
            refused += 1;
            expect(errorOf(() => older.encode(message))).toMatchObject({
              code: "ERR_WIRE_NOT_IN_VERSION",
              path: expected.lost,
            });
          } else {
            expect(older.decode(older.encode(message))).toEqual(expected.value);
          }
        }),
        { seed, numRuns: tries(500) },
      );
      expect(refused).toBeGreaterThan(tries(10));
    });

    test(`what the older one has, the newer one has unchanged (HAWSER_SEED=${seed})`, async () => {
      await fc.assert(
        fc.property(messagesOf(older), (message) => {
          expect(newer.decode(newer.encode(message))).toEqual(message);
          expect(older.decode(older.encode(message))).toEqual(message);
        }),
        { seed, numRuns: tries(200) },
      );
    });
  },
);

function messagesOf({ family, version }: Codec): fc.Arbitrary<{ readonly type: string }> {
  const number = version.number as ProtocolVersion;
  return family.name === "client" ? clientMessage(number) : serverMessage(number);
}

type Seen = { readonly value: unknown } | { readonly lost: string };

/**
 * The message that a reader sees after encoding in a version, or the path of the first value that cannot be encoded.
 */
function seenBy({ version, family }: Codec, message: { readonly type: string }): Seen {
  const found = sequencesOf(family.frame).find(({ type }) => type?.name === message.type);
  if (found === undefined) return { lost: "message.type" };
  const fields = seenFields(version, found.parts, message, message.type);
  return "lost" in fields ? fields : { value: { type: message.type, ...(fields.value as object) } };
}

function seenFields(version: VersionModel, parts: readonly Part[], owner: object, path: string): Seen {
  const seen: Record<string, unknown> = {};
  for (const part of parts) {
    const { name = "", step } = part;
    const value: unknown = Reflect.get(owner, name);
    if (step.kind === "lacking") {
      const isLost = part.isIgnorable !== true && value !== undefined && value !== defaultOf(part);
      if (isLost) return { lost: `${path}.${name}` };
      seen[name] = defaultOf(part);
    } else if (value !== undefined) {
      const inner = seenValue(version, step, value, `${path}.${name}`);
      if ("lost" in inner) return inner;
      seen[name] = inner.value;
    }
  }
  return { value: seen };
}

/** In these schemas only enums and unions have parts that some version lacks. */
function seenValue(version: VersionModel, step: Step, value: unknown, path: string): Seen {
  const base = baseOf(step.kind === "optional" ? step.step : step, version);
  if (base.kind === "number") return base.lacking?.includes(String(value)) === true ? { lost: path } : { value };
  if (base.kind !== "choice") return { value };
  const { type: name } = value as { readonly type: string };
  const found = sequencesOf(base).find(({ type }) => type?.name === name);
  if (found === undefined) return { lost: `${path}.type` };
  const fields = seenFields(version, found.parts, value as object, path);
  return "lost" in fields ? fields : { value: { type: name, ...(fields.value as object) } };
}

function errorOf(call: () => unknown): WireError {
  try {
    call();
  } catch (error) {
    if (error instanceof WireError) return error;
    throw error;
  }
  throw new Error("nothing was refused");
}
