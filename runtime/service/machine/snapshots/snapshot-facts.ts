/** The version that was active at a snapshot. */
export interface ActiveVersion {
  readonly service: number;
  readonly schema: number;
  readonly logFormat?: number | undefined;
}

/** What a snapshot records about the code that has written it. */
export interface WriterRecord {
  /** The chunk with the catalog. */
  readonly catalog: Uint8Array | undefined;
  /** The digest of what its conversions have returned for the rows that await them. */
  readonly unconverted: Uint8Array | undefined;
}
