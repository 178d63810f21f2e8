/** Everything that can be generated from a schema: the argument of `--emit`, and a short description. */
export const outputSummaries = {
  typescript: "messages.ts with the types, codec.ts with the codecs, json.ts and stream.ts",
  calls: "typed clients and servers for the flows, beside typescript, python, go or java",
  zeromq: "their link for pyzmq, pebbe/zmq4 or JeroMQ; needs calls, and python, go or java",
  react: "react.ts: the hooks of a service in the short form; needs typescript",
  go: "<protocol>/*.go: a package for Go, with types, encoders and decoders",
  python: "<protocol>/*.py: a package for Python, with types, encoders and decoders",
  rust: "<protocol>/*.rs: a crate for Rust, or a module if DIR has lib.rs, main.rs or mod.rs",
  java: "<package>/*.java: records, sealed interfaces, encoders and decoders for Java 25",
  c: "<protocol>.h and <protocol>.c: types and codecs for C11 to C23, without allocation",
  kaitai: "kaitai/*.ksy: readers in eleven languages, by the compiler of Kaitai Struct",
  vectors: "vectors/*.json: messages with their bytes, and frames and messages that must be refused",
  dissector: "<protocol>.lua, with which Wireshark shows frames",
  manual: "REFERENCE.md and manual.html: the protocol for people, with rulers and worked examples",
  arbitraries: "arbitraries.ts: any message, for tests with fast-check; needs typescript",
  "json-schema": "<protocol>.schema.json: a JSON Schema for the JSON of all messages",
  openapi: "openapi.json: the HTTP API of a service, in OpenAPI 3.1",
  model: "<protocol>.model.json: every byte as data, for generators of your own",
} as const;

export type OutputName = keyof typeof outputSummaries;

export const outputNames: readonly OutputName[] = Object.keys(outputSummaries) as OutputName[];

/**
 * `--emit all` leaves these out. Projects rely on the set of files that it writes, and their builds would pick up new files
 * in another language.
 */
export const namedOnly: readonly OutputName[] = ["calls", "zeromq", "react", "rust", "java", "c"];
