/** An address as RFC 5952 writes it: the longest run of zeros becomes `::`. */
export function ipv6Text(bytes: Uint8Array): string {
  const groups = Array.from({ length: 8 }, (_, index) =>
    (((bytes[index * 2] ?? 0) << 8) | (bytes[index * 2 + 1] ?? 0)).toString(16),
  );
  let run = { start: 0, length: 1 };
  for (let start = 0; start < groups.length; start++) {
    let length = 0;
    while (groups[start + length] === "0") length++;
    if (length > run.length) run = { start, length };
  }
  if (run.length === 1) return groups.join(":");
  return `${groups.slice(0, run.start).join(":")}::${groups.slice(run.start + run.length).join(":")}`;
}

/** The last four bytes can be written as in IPv4: `::ffff:10.0.0.1`. */
export function ipv6Bytes(written: string): Uint8Array | undefined {
  const text = written.replace(/(\d+)\.(\d+)\.(\d+)\.(\d+)$/, (_, ...bytes: string[]) => {
    const [a = 0, b = 0, c = 0, d = 0] = bytes.map(Number);
    return `${(a * 256 + b).toString(16)}:${(c * 256 + d).toString(16)}`;
  });
  const [before = "", after] = text.split("::").map((half) => half.split(":").filter((group) => group !== ""));
  const missing = after === undefined ? 0 : 8 - before.length - after.length;
  const groups = [...before, ...Array.from({ length: missing }, () => "0"), ...(after ?? [])];
  const digits = groups.map((group) => group.padStart(4, "0")).join("");
  return /^[0-9a-f]{32}$/i.test(digits) ? Buffer.from(digits, "hex") : undefined;
}

/**
 * The canonical form of an IPv6 address, as decoders return it. Defaults and examples may have any form, and are
 * compared with decoded values.
 */
export function shortestIpv6(text: string): string {
  const bytes = ipv6Bytes(text);
  return bytes === undefined ? text : ipv6Text(bytes);
}
