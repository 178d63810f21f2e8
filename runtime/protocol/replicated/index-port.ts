/** The indexes of a service. Only a member with its state on disk can have unbuilt ones; see `member/unbuilt-indexes.ts`. */
export interface IndexPort {
  /** Each index as `table.index`. */
  readonly names: readonly string[];
  readonly unbuilt: readonly UnbuiltIndex[];
  /** The unbuilt indexes that a change between these versions of the service, or its dry run, may read. */
  neededByChange(from: number, to: number): readonly UnbuiltIndex[];
}

export interface UnbuiltIndex {
  readonly name: string;
  readonly isComplete: boolean;
  readonly progress: IndexProgress;
  /** Adds this many of the table's rows. Returns whether the index is complete. */
  advance(rowCount: number): boolean;
}

export interface IndexProgress {
  readonly name: string;
  readonly doneRows: number;
  readonly totalRows: number;
}
