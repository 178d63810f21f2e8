/** Exports to SQLite, and reads the file. */
import { readdirSync } from "node:fs";
import { dirname } from "node:path";
import { expect, onTestFinished, vi } from "vitest";
import { operatorToken } from "./operator-stage.ts";
import { runHawser } from "./run-hawser.ts";
import type { Untyped } from "./short-project.ts";

export function useOperatorToken(): void {
  vi.stubEnv("HAWSER_OPERATOR_TOKEN", operatorToken);
  onTestFinished(() => void vi.unstubAllEnvs());
}

export function openDatabase(path: string): Untyped {
  const { DatabaseSync }: Untyped = process.getBuiltinModule("node:sqlite");
  const database = new DatabaseSync(path);
  onTestFinished(() => void (database.isOpen && database.close()));
  return database;
}

/** The rows of a query, each as an array. */
export function select(path: string, sql: string): unknown[][] {
  using database = openDatabase(path);
  return database.prepare(sql).all().map(Object.values);
}

/** Expects the export to succeed, and returns what it has printed. */
export async function exported(source: string, path: string, ...args: readonly string[]): Promise<string> {
  const { exitCode, printed } = await runHawser(["rows", source, "--sqlite", path, ...args]);
  expect(exitCode, printed).toBe(0);
  expect(select(path, "PRAGMA integrity_check")).toEqual([["ok"]]);
  return printed;
}

/** Expects the export to fail, and returns why. */
export async function refused(source: string, path: string, ...args: readonly string[]): Promise<string> {
  const { exitCode, stderr } = await runHawser(["rows", source, "--sqlite", path, ...args]);
  expect(exitCode, stderr).toBe(2);
  expect(partialsBeside(path)).toEqual([]);
  return stderr;
}

export function partialsBeside(path: string): readonly string[] {
  return readdirSync(dirname(path)).filter((name) => name.includes(".partial"));
}
