import { isIPv4, isIPv6 } from "node:net";
import { expect, test } from "vitest";
import * as wire from "../../../runtime/wire/index.ts";
import { tries } from "../../support/effort.ts";
import { anySeed } from "../../support/seed.ts";
import { seededRandom } from "../../support/seeded-random.ts";

const seed = anySeed();

/** The address as it is read again; `undefined` if it is refused. */
function readAgain(text: string, version: "Ipv4" | "Ipv6"): string | undefined {
  const target = new Uint8Array(16);
  try {
    (version === "Ipv4" ? wire.writeIpv4 : wire.writeIpv6)(wire.targetOf(target), 0, text, "X.address");
  } catch (error) {
    expect(error).toMatchObject({ code: "ERR_WIRE_INVALID_VALUE", path: "X.address" });
    return undefined;
  }
  return (version === "Ipv4" ? wire.readIpv4 : wire.readIpv6)(target, 0);
}

test.each([
  ["::", "::"],
  ["1:0:0:2:0:0:0:3", "1:0:0:2::3"],
  ["2001:DB8:0:1:1:1:1:1", "2001:db8:0:1:1:1:1:1"],
  ["::ffff:192.0.2.1", "::ffff:c000:201"],
])("%s is %s", (written, read) => expect(readAgain(written, "Ipv6")).toBe(read));

test(`texts are addresses if Node says so (HAWSER_SEED=${seed})`, () => {
  const random = seededRandom(seed);
  const pieces = ["0", "1", "ffff", "::", ":", ":", ":", "12345", "a", "1.2.3.4", ".", "255", "256", "g"];
  for (let count = 0; count < tries(20_000); count++) {
    const length = 1 + Math.floor(random() * 16);
    const text = Array.from({ length }, () => pieces[Math.floor(random() * pieces.length)]).join("");
    const address = readAgain(text, "Ipv6");
    expect([text, address !== undefined]).toEqual([text, isIPv6(text)]);
    // A URL has the address in its shortest form too.
    if (address !== undefined) expect(`[${address}]`).toBe(new URL(`http://[${text}]/`).hostname);
    const four = Array.from({ length: 3 + Math.floor(random() * 3) }, () => Math.floor(random() * 300)).join(".");
    expect(readAgain(four, "Ipv4")).toBe(isIPv4(four) ? four : undefined);
  }
});
