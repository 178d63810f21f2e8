import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { followPage } from "./support/follow-page.ts";
import { pathWithNpx } from "./support/npx-from-sources.ts";
import { runHawser } from "./support/run-hawser.ts";
import { root } from "./support/run-program.ts";

const hasRust = process.env["CI"] !== undefined || spawnSync("cargo", ["clippy", "--version"]).status === 0;

test.runIf(hasRust)(
  "docs/protocols/rust.md shows what its programs print, and cargo's checks accept them",
  async () => {
    const [home, folder] = [process.cwd(), mkdtempSync(join(tmpdir(), "hawser-rust-"))];
    process.chdir(folder);
    onTestFinished(() => {
      process.chdir(home);
      rmSync(folder, { recursive: true });
    });
    mkdirSync("node_modules");
    symlinkSync(root, "node_modules/hawser");

    const env = { CARGO_NET_OFFLINE: "true", PATH: pathWithNpx(folder) };

    for (const page of ["docs/protocols/rust.md", "examples/builds/cargo.md"]) {
      await followPage(page, {
        folder,
        env,
        shortcut: (command) => (command.startsWith("npx hawser ") ? runHawser(command.split(" ").slice(2)) : undefined),
      });
    }

    for (const command of [
      "fmt --all --check",
      "clippy --all-features -- -D warnings",
      "clippy --manifest-path generated/mqtt/Cargo.toml --no-default-features --features json -- -D warnings",
      "doc --manifest-path generated/mqtt/Cargo.toml --all-features",
    ]) {
      const { status, stdout, stderr } = spawnSync("cargo", command.split(" "), {
        env: { ...process.env, ...env, RUSTDOCFLAGS: "-Dwarnings" },
      });
      expect(status, `cargo ${command}\n${stdout}${stderr}`).toBe(0);
    }
  },
);
