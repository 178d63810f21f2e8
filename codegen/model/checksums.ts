/** The algorithm of a built-in checksum. Its result has `width` bits. */
export type ChecksumAlgorithm =
  Crc | ByteSum | Fletcher | { readonly kind: "xor" | "internet"; readonly width: number };

/** A cyclic redundancy check, with the parameters that catalogues of CRCs list. */
export interface Crc {
  readonly kind: "crc";
  readonly width: number;
  /** The polynomial without its highest term, with the high terms in the high bits. */
  readonly poly: bigint;
  /** The register before the first byte, in the order of `poly`. */
  readonly init: bigint;
  /** The lowest bit of each byte comes first. */
  readonly refin: boolean;
  /** The bits of the register are reversed at the end, before `xorout`. */
  readonly refout: boolean;
  readonly xorout: bigint;
}

/** The lowest bits of `init` plus all bytes, or with `isSubtracted` of `init` minus all bytes. */
export interface ByteSum {
  readonly kind: "sum";
  readonly width: number;
  readonly init: number;
  readonly isSubtracted: boolean;
}

/**
 * Two sums modulo `modulus`. The first starts at `init` and adds each byte, and the second adds the first after each
 * byte. The second is the high half of the result.
 */
export interface Fletcher {
  readonly kind: "fletcher";
  readonly width: number;
  readonly modulus: number;
  readonly init: number;
}

/**
 * Looks up a checksum by its name in a schema, or by the text from `crcText`. Returns `undefined` for a custom
 * function. Every built-in name except `crc32` has a hyphen, which a function's name cannot have, so a new built-in
 * name never shadows a function.
 */
export function checksumAlgorithm(name: string): ChecksumAlgorithm | undefined {
  const [, width, poly = 0, init = 0, refin, refout, xorout = 0] = crcPattern.exec(name) ?? [];
  if (width === undefined) return namedChecksums.get(name);
  const numbers = { poly: BigInt(poly), init: BigInt(init), xorout: BigInt(xorout) };
  return { kind: "crc", width: Number(width), ...numbers, refin: refin === "true", refout: refout === "true" };
}

/** A CRC by its parameters, in the notation of schemas. */
export function crcText({ width, poly, init, refin, refout, xorout }: Crc): string {
  const hex = (number: bigint) => `0x${number.toString(16).padStart(Math.ceil(width / 4), "0")}`;
  return `crc(width=${width} poly=${hex(poly)} init=${hex(init)} refin=${refin} refout=${refout} xorout=${hex(xorout)})`;
}

const crcPattern = /^crc\(width=(\d+) poly=(\w+) init=(\w+) refin=(\w+) refout=(\w+) xorout=(\w+)\)$/;

/** The canonical name for all spellings of a checksum. For CRC-32 it is `crc32`, because existing locks use that name. */
export function checksumIdentity(name: string): string {
  const algorithm = checksumAlgorithm(name);
  if (algorithm?.kind !== "crc") return name;
  return crcText(algorithm) === crcText(crc32) ? "crc32" : crcText(algorithm);
}

/** The hint for a schema that wants a checksum to start at the tag of `frame: { tag: u8 }`. */
export const tagAsField = "to begin at the tag, make it a field: header: { kind: tag<u8> } in place of frame.tag";

function crc(width: number, poly: bigint, init: bigint, isReflected: boolean, xorout: bigint): Crc {
  return { kind: "crc", width, poly, init, refin: isReflected, refout: isReflected, xorout };
}

const [ones32, ones64] = [0xffff_ffffn, 0xffff_ffff_ffff_ffffn];
const crc32 = crc(32, 0x04c1_1db7n, ones32, true, ones32);

/** The names of CRCs are those of Greg Cook's catalogue, as the Python package crccheck 1.3.1 lists them. */
const table: readonly (readonly [names: string, ChecksumAlgorithm])[] = [
  ["crc-8/smbus", crc(8, 0x07n, 0n, false, 0n)],
  ["crc-8/i-432-1 crc-8/itu", crc(8, 0x07n, 0n, false, 0x55n)],
  ["crc-8/rohc", crc(8, 0x07n, 0xffn, true, 0n)],
  ["crc-8/maxim-dow crc-8/maxim", crc(8, 0x31n, 0n, true, 0n)],
  ["crc-8/nrsc-5", crc(8, 0x31n, 0xffn, false, 0n)],
  ["crc-8/sae-j1850", crc(8, 0x1dn, 0xffn, false, 0xffn)],
  ["crc-8/autosar", crc(8, 0x2fn, 0xffn, false, 0xffn)],
  ["crc-8/dvb-s2", crc(8, 0xd5n, 0n, false, 0n)],
  ["crc-16/modbus", crc(16, 0x8005n, 0xffffn, true, 0n)],
  ["crc-16/arc", crc(16, 0x8005n, 0n, true, 0n)],
  ["crc-16/usb", crc(16, 0x8005n, 0xffffn, true, 0xffffn)],
  ["crc-16/umts crc-16/buypass", crc(16, 0x8005n, 0n, false, 0n)],
  ["crc-16/ibm-sdlc crc-16/iso-hdlc crc-16/x-25", crc(16, 0x1021n, 0xffffn, true, 0xffffn)],
  ["crc-16/ibm-3740 crc-16/ccitt-false", crc(16, 0x1021n, 0xffffn, false, 0n)],
  ["crc-16/kermit crc-16/ccitt-true", crc(16, 0x1021n, 0n, true, 0n)],
  ["crc-16/xmodem", crc(16, 0x1021n, 0n, false, 0n)],
  ["crc-16/spi-fujitsu crc-16/aug-ccitt", crc(16, 0x1021n, 0x1d0fn, false, 0n)],
  ["crc-16/mcrf4xx", crc(16, 0x1021n, 0xffffn, true, 0n)],
  ["crc-16/genibus", crc(16, 0x1021n, 0xffffn, false, 0xffffn)],
  ["crc-16/dnp", crc(16, 0x3d65n, 0n, true, 0xffffn)],
  ["crc-16/en-13757", crc(16, 0x3d65n, 0n, false, 0xffffn)],
  ["crc-24/openpgp", crc(24, 0x86_4cfbn, 0xb7_04cen, false, 0n)],
  ["crc-24/lte-a", crc(24, 0x86_4cfbn, 0n, false, 0n)],
  ["crc-32/iso-hdlc crc-32 crc32", crc32],
  ["crc-32/iscsi crc-32c", crc(32, 0x1edc_6f41n, ones32, true, ones32)],
  ["crc-32/bzip2", crc(32, 0x04c1_1db7n, ones32, false, ones32)],
  ["crc-32/mpeg-2", crc(32, 0x04c1_1db7n, ones32, false, 0n)],
  ["crc-64/ecma-182", crc(64, 0x42f0_e1eb_a9ea_3693n, 0n, false, 0n)],
  ["crc-64/xz", crc(64, 0x42f0_e1eb_a9ea_3693n, ones64, true, ones64)],
  ["sum-8", { kind: "sum", width: 8, init: 0, isSubtracted: false }],
  ["sum-16", { kind: "sum", width: 16, init: 0, isSubtracted: false }],
  ["sum-32", { kind: "sum", width: 32, init: 0, isSubtracted: false }],
  ["sum-8/negated lrc-8", { kind: "sum", width: 8, init: 0, isSubtracted: true }],
  ["sum-16/negated", { kind: "sum", width: 16, init: 0, isSubtracted: true }],
  ["sum-8/inverted", { kind: "sum", width: 8, init: 0xff, isSubtracted: true }],
  ["sum-16/inverted", { kind: "sum", width: 16, init: 0xffff, isSubtracted: true }],
  ["xor-8", { kind: "xor", width: 8 }],
  ["fletcher-16", { kind: "fletcher", width: 16, modulus: 255, init: 0 }],
  ["fletcher-16/ubx", { kind: "fletcher", width: 16, modulus: 256, init: 0 }],
  ["adler-32", { kind: "fletcher", width: 32, modulus: 65_521, init: 1 }],
  ["internet-16", { kind: "internet", width: 16 }],
];

export const namedChecksums: ReadonlyMap<string, ChecksumAlgorithm> = new Map(
  table.flatMap(([names, algorithm]) => names.split(" ").map((name) => [name, algorithm] as const)),
);
