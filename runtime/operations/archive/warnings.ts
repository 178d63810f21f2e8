/** Why an archive that accepts every write may still not be enough to restore the service. */
export interface BackupWarning {
  readonly kind: "damaged" | "unreadable" | "was_empty" | "same_disk";
  readonly text: string;
}

/** The warnings of one leadership. Each is reported when it appears or changes. */
export class BackupWarnings {
  readonly #report: (warning: BackupWarning) => void;
  readonly #texts = new Map<BackupWarning["kind"], string>();
  /** The problems of each damaged chain, by its name. */
  readonly #damages = new Map<string, readonly string[]>();

  constructor(report: (warning: BackupWarning) => void) {
    this.#report = report;
  }

  get all(): readonly BackupWarning[] {
    return Array.from(this.#texts, ([kind, text]) => ({ kind, text }));
  }

  set(kind: BackupWarning["kind"], text: string | undefined): void {
    if (text === this.#texts.get(kind)) return;
    if (text === undefined) this.#texts.delete(kind);
    else {
      this.#texts.set(kind, text);
      this.#report({ kind, text });
    }
  }

  /** Returns whether there are more problems than were known. */
  setDamages(chainName: string, problems: readonly string[]): boolean {
    const isNews = problems.length > (this.#damages.get(chainName)?.length ?? 0);
    if (problems.length === 0) this.#damages.delete(chainName);
    else this.#damages.set(chainName, problems);
    const [first, ...others] = [...this.#damages.values()].flat();
    const more = others.length === 0 ? "" : ` (further problems: ${others.length})`;
    this.set("damaged", first && `${first}${more}. hawser restore --verify shows which times are lost`);
    return isNews;
  }

  /** Forgets the damages of chains that were removed. */
  keepDamagesOf(chainNames: ReadonlySet<string>): void {
    for (const name of this.#damages.keys()) if (!chainNames.has(name)) this.setDamages(name, []);
  }
}
