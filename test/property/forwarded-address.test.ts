import { isIP } from "node:net";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { parseForwardedAddress } from "../../runtime/security/access/visitor.ts";

const port = fc.integer({ min: 1, max: 65_535 });

test("an IPv4 address is the same with and without a port", async () => {
  await fc.assert(
    fc.property(fc.ipV4(), port, (address, number) => {
      expect([` ${address}`, `${address}:${number}\t`].map(parseForwardedAddress)).toEqual([address, address]);
    }),
  );
});

test("all spellings of an IPv6 address give one address", async () => {
  const groups = fc.array(fc.oneof(fc.constant(0), fc.nat(0xffff)), { minLength: 8, maxLength: 8 });
  await fc.assert(
    fc.property(groups, port, (numbers, number) => {
      const full = numbers.map((group) => group.toString(16).padStart(4, "0").toUpperCase()).join(":");
      const short = new URL(`http://[${full}]`).hostname;
      const parsed = [full, short, `${short}:${number}`, short.slice(1, -1), `${full}%eth0`].map(parseForwardedAddress);
      expect(new Set(parsed).size).toBe(1);
      expect(new URL(`http://[${parsed[0]}]`).hostname).toBe(short);
    }),
  );
});

test("any text gives an IP address or nothing", async () => {
  const part = fc.oneof(fc.ipV4(), fc.ipV6(), fc.constantFrom(..."[]:%. 0\0é"), fc.string({ maxLength: 4 }));
  await fc.assert(
    fc.property(fc.array(part, { maxLength: 4 }), (parts) => {
      const address = parseForwardedAddress(parts.join(""));
      expect(address === undefined || isIP(address) !== 0).toBe(true);
    }),
    { numRuns: 2_000 },
  );
});
