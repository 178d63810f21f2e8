/** The languages whose generated code `--language` tests. */
export const languageNames = ["typescript", "python", "go", "rust", "java", "c"] as const;

export type LanguageName = (typeof languageNames)[number];
