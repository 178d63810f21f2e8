/** Entry point `hawser/keys`: reads and checks keys of CURVE. It needs no other package. */
export { ClientKeys, type KeysRemoved } from "./client-keys.ts";
export type { CurveOptions } from "./curve-options.ts";
export { keyPairFromEnvironment } from "./environment.ts";
export { readKeyPair, readPublicKey, readPublicKeys } from "./key-file.ts";
export { KeyFileError, type KeyFileErrorCode } from "./key-file-error.ts";
export type { KeyPair } from "./key-pair.ts";
