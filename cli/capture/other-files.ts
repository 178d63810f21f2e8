const packed = (packer: string) => `it is compressed with ${packer}; decompress it first`;
const capture = (kind: string) => `it is a capture of ${kind}; editcap -F pcapng converts it`;
const ascii = (text: string) => Buffer.from(text, "latin1").toString("hex");

/** Files that would be misread as a raw stream: at most their first eight bytes in hexadecimal, and what to do. */
export const otherFiles: Readonly<Record<string, string>> = {
  "28b52ffd": packed("zstd"),
  "04224d18": packed("LZ4"),
  fd377a585a00: packed("xz"),
  "504b0304": packed("zip"),
  "377abcaf271c": packed("7-Zip"),
  ...Object.fromEntries([..."123456789"].map((level) => [ascii(`BZh${level}1AY&`), packed("bzip2")])),
  a1b2cd34: capture("a modified tcpdump"),
  "34cdb2a1": capture("a modified tcpdump"),
  [ascii("snoop\0\0\0")]: capture("snoop"),
  [ascii("btsnoop\0")]: capture("Bluetooth"),
  [ascii("RTSS")]: capture("Network Monitor"),
  [ascii("GMBU")]: capture("Network Monitor"),
  [ascii("TRSNIFF ")]: capture("Sniffer"),
  [ascii("XCP\0")]: capture("Sniffer"),
  [ascii("iptrace ")]: capture("iptrace"),
  [ascii("Observer")]: capture("Observer"),
  [ascii("\x05VNF")]: capture("Visual Networks"),
  [ascii("\x7fver")]: capture("Omnipeek"),
  "5452006400000000": capture("nettl"),
  "01104c0001055472": capture("LANalyzer"),
};
