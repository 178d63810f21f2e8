import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { goldenVectors } from "../../codegen/emit/vectors/golden-vectors.ts";
import { lineBytes } from "../../codegen/emit/vectors/line-bytes.ts";
import type { Line } from "../../codegen/model/model.ts";
import { frameOnLine, WireError } from "../../runtime/wire/index.ts";
import { orWireError } from "../../runtime/wire/stream/frame-format.ts";
import { lineModel, lines } from "../support/line-schemas.ts";

describe.each(lines)("%s", (line, sent) => {
  const model = lineModel(line);

  test("a vector has its bytes on the line", () => {
    const vectors = model.versions.flatMap((version) => goldenVectors(model, version));
    expect(vectors.find(({ id }) => id === "packet.Data")).toMatchObject({ hex: "01007ec011", line: sent });
  });

  test("the vectors and the runtime write the same, and refuse the same frames", async () => {
    const special = fc.array(fc.constantFrom(0, 10, 13, 0x11, 0x7d, 0x7e, 0xc0, 0xdb, 1), { maxLength: 4 });
    const run = fc.constantFrom(0, 252, 253, 254, 255, 508).map((size) => Array<number>(size).fill(1));
    await fc.assert(
      fc.property(fc.tuple(special, run, special), (parts) => {
        const frame = Uint8Array.from(parts.flat());
        const expected = orWireError(() => frameOnLine(model.line as Line, frame));
        expect(lineBytes(model.line as Line, frame)?.join()).toBe(
          expected instanceof WireError ? undefined : expected.join(),
        );
      }),
    );
  });
});
