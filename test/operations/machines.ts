import { execFile } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { createServer, type IncomingMessage } from "node:http";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { setTimeout as delay } from "node:timers/promises";
import { freePorts } from "../../examples/cluster/etcd-process.ts";
import { OwnedProcess } from "../../examples/owned-process.ts";

/**
 * Simulates the machines of the pages in docs/operating on this machine. Their addresses become ports on
 * loopback, and their files are in one directory. `ssh` and `systemctl` control processes of the test, which runs the
 * command and the settings of the installed unit. All belongs to one user, so the commands about users do nothing.
 */
export class Machines implements AsyncDisposable {
  readonly #directory: string;
  /** The loopback ports for the addresses in the page, such as `10.0.0.1:2379`. */
  readonly #ports: ReadonlyMap<string, number>;
  readonly #etcdCommands = new Map<string, string>();
  readonly #units = new Map<string, Unit>();
  readonly #server = createServer((request, response) => {
    void this.#answer(request).then((answer) => response.end(JSON.stringify(answer)));
  });

  private constructor(directory: string, ports: ReadonlyMap<string, number>) {
    this.#directory = directory;
    this.#ports = ports;
  }

  static async start(directory: string): Promise<Machines> {
    const addresses = MACHINES.flatMap((machine) => PORTS.map((port) => `${machine}:${port}`));
    const free = await freePorts(addresses.length);
    const machines = new Machines(directory, new Map(addresses.map((address, at) => [address, free[at] ?? 0])));
    for (const folder of ["bin", "etc", "opt", "var", ...MACHINES.map((machine) => `${machine}/var/lib`)]) {
      mkdirSync(join(directory, folder), { recursive: true });
    }
    machines.#server.listen(0, "127.0.0.1");
    await once(machines.#server, "listening");
    for (const [name, text] of Object.entries(PROGRAMS))
      writeFileSync(join(directory, "bin", name), text, { mode: 0o755 });
    writeFileSync(join(directory, "environment"), "");
    return machines;
  }

  /** The local address of a server: `tcp://127.0.0.1:…` for `10.0.0.1:7000`. */
  address(address: string): string {
    return `tcp://127.0.0.1:${this.#ports.get(address)}`;
  }

  /** The local path of a file that all machines share. */
  file(path: string): string {
    return this.#here(path);
  }

  /** What the present processes of a unit have logged, on all machines. */
  linesOf(unit: string): readonly string[] {
    return [...this.#units].flatMap(([key, { lastLines }]) => (key.endsWith(` ${unit}`) ? lastLines : []));
  }

  /** Sets the command of etcd, which applies from its next start on. */
  setEtcd(machine: string, command: string): void {
    this.#etcdCommands.set(machine, this.#onMachine(machine, this.#here(command)));
  }

  /** Replaces a machine's settings. With `from` they are changes to the settings of that machine. */
  setSettings(machine: string, text: string, from?: string): void {
    const before = from === undefined ? "" : readFileSync(this.#onMachine(from, SETTINGS), "utf8");
    writeFileSync(this.#onMachine(machine, SETTINGS), before + this.#here(text));
  }

  /** Runs the operator's commands on the first machine, and keeps exported variables. Rejects at the first failure. */
  async run(commands: string): Promise<string> {
    const environment = join(this.#directory, "environment");
    const own = commands.replace(/\/var\/lib\/my-service|\/etc\/my-service\/settings\.env/g, (path) =>
      this.#onMachine(FIRST, path),
    );
    const local = this.#here(own.replaceAll("127.0.0.1:7001", `${FIRST}:7001`));
    const script = `set -euo pipefail\nsource ${environment}\n${local}\nexport -p > ${environment}`;
    const { code, output } = await bash(script, {
      ...process.env,
      PATH: `${join(this.#directory, "bin")}:${process.env["PATH"]}`,
      MACHINES: this.#url(),
    });
    if (code !== 0) throw new Error(`exit code ${code}:\n${commands}\n${output}\n${this.#logs()}`);
    return output;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([...this.#units.values()].map(({ process }) => process.kill()));
    this.#server.close();
  }

  /** `ssh MACHINE COMMAND…`. */
  async #answer(request: IncomingMessage): Promise<Answer> {
    const [machine = "", ...words] = (await json(request)) as string[];
    const command = words.join(" ");
    const [, verb, units] = /^systemctl (\w+)(?: --now)? (.+)$/.exec(command) ?? [];
    try {
      if (units === undefined) return await bash(this.#onMachine(machine, command), process.env);
      for (const unit of units.split(" ")) await this.#systemctl(machine, verb ?? "", unit);
      return { code: 0, output: "" };
    } catch (error) {
      return { code: 1, output: `${error instanceof Error ? error.message : error}\n` };
    }
  }

  async #systemctl(machine: string, verb: string, name: string): Promise<void> {
    const before = this.#units.get(`${machine} ${name}`);
    if (verb === "stop" || verb === "restart") await before?.process.stop();
    if (verb === "stop") return;
    const command = name === "etcd" ? `exec ${this.#etcdCommands.get(machine)}` : this.#commandOfUnit(machine, name);
    let speaks = () => {};
    const spoke = new Promise<void>((resolve) => {
      speaks = resolve;
    });
    const lastLines: string[] = [];
    const keep = (line: string) => (line.includes('"event":"serving"') ? speaks() : lastLines.push(line));
    const process = new OwnedProcess({ program: "bash", args: ["-c", command], onOutput: keep, onError: keep });
    this.#units.set(`${machine} ${name}`, { lastLines, process });
    const isReady = name === "etcd" ? this.#untilHealthy(machine) : spoke;
    const hasEnded = process.ended.then(() =>
      Promise.reject(new Error(`${machine}: ${name} has ended\n${lastLines.slice(-5).join("\n")}`)),
    );
    await Promise.race([isReady, hasEnded]);
    hasEnded.catch(() => {});
  }

  /** What systemd does with the installed unit. Each machine has a loopback of its own, so the default ports are replaced. */
  #commandOfUnit(machine: string, name: string): string {
    const file = this.#here(`/etc/systemd/system/${name}.service`);
    if (!existsSync(file)) throw new Error(`${machine} has no unit ${name}`);
    const text = readFileSync(file, "utf8").replaceAll("%p", name).replaceAll("%m", machine);
    const entry = (key: string) =>
      this.#here(this.#onMachine(machine, new RegExp(`^${key}=(.*)$`, "m").exec(text)?.[1] ?? ""));
    const ports = this.#here(`ADDRESS=tcp://${machine}:7000 ADMIN_ADDRESS=http://${machine}:7001`);
    const directory = entry("WorkingDirectory");
    return `mkdir -p ${directory} && cd ${directory} && set -a && ${entry("Environment")} && . ${entry("EnvironmentFile")} && ${ports} exec ${entry("ExecStart")}`;
  }

  async #untilHealthy(machine: string): Promise<void> {
    const url = `http://127.0.0.1:${this.#ports.get(`${machine}:2381`)}/health`;
    for (let attempt = 0; attempt < HEALTH_ATTEMPTS; attempt += 1) {
      const response = await fetch(url).catch(() => undefined);
      if (response?.ok) return;
      await delay(HEALTH_INTERVAL_MS);
    }
    throw new Error(`${machine}: etcd is not healthy`);
  }

  /** Replaces the addresses and paths that all machines share by local ones. */
  #here(text: string): string {
    return text
      .replace(/10\.0\.0\.\d+:\d+/g, (address) => `127.0.0.1:${this.#ports.get(address) ?? "unknown"}`)
      .replace(/IP:10\.0\.0\.\d+/g, "IP:127.0.0.1")
      .replace(
        /(?<![\w.-])\/(etc\/(?:etcd|hawser|my-service|systemd)|opt\/my-service|var\/backups)/g,
        `${this.#directory}/$1`,
      )
      .replace(/--quota-backend-bytes \d+/, `--quota-backend-bytes ${QUOTA_BYTES}`);
  }

  /** Replaces the paths of one machine by local ones. */
  #onMachine(machine: string, text: string): string {
    const own = `${this.#directory}/${machine}`;
    return text.replace(/(?<![\w.-])\/var\/lib\//g, `${own}/var/lib/`).replaceAll(SETTINGS, `${own}/settings.env`);
  }

  #url(): string {
    const address = this.#server.address();
    return typeof address === "object" ? `http://127.0.0.1:${address?.port}` : "";
  }

  #logs(): string {
    return [...this.#units]
      .map(
        ([key, { lastLines }]) =>
          `${key}:\n${lastLines
            .slice(-3)
            .map((line) => line.slice(0, 200))
            .join("\n")}`,
      )
      .join("\n");
  }
}

/** The state of a service, as systemd keeps it. */
interface Unit {
  readonly lastLines: readonly string[];
  readonly process: OwnedProcess;
}

interface Answer {
  readonly code: number;
  readonly output: string;
}

function bash(script: string, env: NodeJS.ProcessEnv): Promise<Answer> {
  return new Promise((resolve) => {
    execFile("bash", ["-c", script], { env }, (error, stdout, stderr) => {
      resolve({ code: error === null ? 0 : Number(error.code ?? 1), output: stdout + stderr });
    });
  });
}

const FIRST = "10.0.0.1";
const MACHINES = [FIRST, "10.0.0.2", "10.0.0.3", "10.0.0.4"];
const PORTS = [2379, 2380, 2381, 7000, 7001, 8443];
const SETTINGS = "/etc/my-service/settings.env";
/**
 * Replaces a quota of gigabytes. It is small enough for the test to fill, and large enough for the commands of the
 * page.
 */
const QUOTA_BYTES = 48 * 2 ** 20;
const HEALTH_ATTEMPTS = 300;
const HEALTH_INTERVAL_MS = 100;

const SSH = `#!/usr/bin/env node
fetch(process.env.MACHINES, { method: "POST", body: JSON.stringify(process.argv.slice(2)) })
  .then((response) => response.json())
  .then(({ code, output }) => process.stdout.write(output, () => process.exit(code)));
`;

const NOTHING = "#!/bin/sh\n";
const PROGRAMS = {
  ssh: SSH,
  systemctl: `#!/bin/sh\nexec ssh ${FIRST} systemctl "$@"\n`,
  useradd: NOTHING,
  chown: NOTHING,
  chgrp: NOTHING,
  // The manual's files belong to root and the service's group. Here one user has both parts.
  chmod: '#!/bin/sh\nif [ "$1" = 640 ]; then shift; set -- 600 "$@"; fi\nexec /bin/chmod "$@"\n',
};
