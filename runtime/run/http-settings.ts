import { DEFAULTS } from "./options.ts";
import type { SettingName } from "./setting-table.ts";
import type { Settings } from "./settings.ts";

/** Where HTTP is served, and the setting that has decided it. Throws `InvalidArgumentError`. */
export function httpAddressOf(settings: Settings): { readonly address: string; readonly by: SettingName } {
  const address = settings.text("httpAddress") ?? "";
  const written = settings.text("httpPort");
  if (written === undefined) return { address, by: "httpAddress" };
  const [, ownPort] = /:(\d+|\*)\/?$/.exec(address) ?? [];
  if (ownPort !== undefined && (settings.has("httpAddress") || address !== DEFAULTS.httpAddress)) {
    const problem = `${settings.nameOf("httpPort")} is not used, because the HTTP address ${address} has a port`;
    if (ownPort !== written) settings.warnings.push(problem);
    return { address, by: "httpAddress" };
  }
  const port = settings.number("httpPort") ?? 0;
  if (port > 65_535) throw settings.wrong("httpPort", "it must be at most 65535");
  if (ownPort === undefined) return { address: `${address.replace(/\/$/, "")}:${port}`, by: "httpAddress" };
  const hasTls = settings.text("httpCert") !== undefined;
  // Not with a proxy alone: it may run on this machine, and others could then bypass its TLS and forge its headers.
  const expectsOthers = hasTls || settings.isOn("insecure");
  return {
    address: `${hasTls ? "https" : "http"}://${expectsOthers ? "0.0.0.0" : "127.0.0.1"}:${port}`,
    by: "httpPort",
  };
}

/** The origins as browsers send them, without the slash that an address bar adds. Throws `InvalidArgumentError`. */
export function originsOf(settings: Settings): readonly string[] | undefined {
  return settings.list("httpOrigins")?.map((written) => {
    if (written.includes("*")) throw settings.wrong("httpOrigins", "but * matches nothing: list each origin");
    const url = URL.canParse(written) ? new URL(written) : undefined;
    return url !== undefined && url.href === `${url.origin}/` ? url.origin : written;
  });
}
