/** The checks that find out whether a value survives another version, another order or other code. */
import { expect, test } from "vitest";
import { FrameVersions } from "../../runtime/service/http/messages/frame-versions.ts";
import { isLossless } from "../../runtime/service/machine/messages/service-messages.ts";
import { withSortedMaps } from "../../runtime/service/machine/messages/sorted-maps.ts";
import { StoredCatalog } from "../../runtime/service/machine/system/stored-catalog.ts";
import type { ServiceCatalog } from "../../runtime/service/machine/upgrades/layouts.ts";
import { firstLost } from "../../runtime/service/machine/upgrades/lost-fields.ts";
import { definition } from "./generated/service.ts";

const frame = Uint8Array.of(1);
const refuse = (): never => {
  throw new Error("refused");
};

test.each([
  [{ a: { b: 1 } }, { a: { b: 1, c: 0 } }, undefined],
  [{ a: [{ b: undefined }] }, { a: [{ b: 0 }] }, undefined],
  [{ a: { b: 1, c: 2 } }, { a: { b: 1 } }, "a"],
  [{ a: { b: 1 } }, { a: null }, "a"],
])("the row %j that is stored as %j has lost %s", (given, stored, lost) => {
  expect(firstLost(["a"], given, stored)).toBe(lost);
});

test.each([
  [{ a: Uint8Array.of(1), b: Uint8Array.of(2) }, { a: Uint8Array.of(1), b: Uint8Array.of(3) }, "b"],
  [{ a: Uint8Array.of(1) }, {}, "a"],
  [{ a: { b: 1 } }, {}, "a"],
  [{ a: [1, 2] }, { a: [1] }, "a[1]"],
])("a call that loses a value in the active version is refused with its field, case %#", (given, read, field) => {
  const message = { type: "Add", ...given };
  const encode = (_: unknown, version: number) => Uint8Array.of(version);
  const decode = ([version]: Uint8Array) => ({ version, message: { type: "Add", ...read } });
  const versions = new FrameVersions(
    { codecs: { command: { encode, decode } }, versions: [1, 2] } as never,
    "command",
    true,
  );
  expect(() => versions.upTo({ version: 2, message }, 1)).toThrow(
    expect.objectContaining({ code: "ERR_VERSION_TOO_NEW", json: expect.stringContaining(`"field":"${field}"`) }),
  );
});

test("a frame that cannot be read back is not lossless", () => {
  const codec = definition.codecs.command as never;
  expect(isLossless(codec, Uint8Array.of(255), { version: 1, message: { type: "Sign" } })).toBe(false);
});

test("sorting maps keeps bytes as they are, and keeps the frame if its message cannot be written again", () => {
  const message = { type: "Add", map: { b: Uint8Array.of(2), a: Uint8Array.of(1) } };
  const decode = () => ({ version: 1, message });
  const encode = (sorted: typeof message) => Buffer.concat(Object.values(sorted.map));
  expect([...withSortedMaps({ decode, encode } as never, frame)]).toEqual([1, 2]);
  expect(withSortedMaps({ decode, encode: refuse } as never, frame)).toBe(frame);
});

test("code that has swapped the tags of two commands misreads them, even if their fields are alike", () => {
  const catalog = definition.catalog as ServiceCatalog;
  const problemWith = (names: Readonly<Record<string, string>>) => {
    const layouts = (catalog.commands ?? []).map(({ name, values, ...layout }) => {
      return {
        ...layout,
        kind: "command",
        name: names[name] ?? name,
        values: values.map(([path, form]) => ({ path, form })),
      };
    });
    return new StoredCatalog({ layouts, schema: catalog.schema } as never, catalog).problemOf("command", "Sign", 1);
  };
  expect(problemWith({ Sign: "Break", Break: "Sign" })).toContain("Break");
  expect(problemWith({ Sign: "Renamed" })).toBeUndefined();
});
