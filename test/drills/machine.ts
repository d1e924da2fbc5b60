// A machine with its own network, processes, system folders and data disk.
import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { basename, join } from "node:path";
import type { Attachment } from "../long/deploy/network.ts";
import { Shell } from "./shell.ts";

/** The folders that a machine does not share with the host. */
const ownFolders = ["/etc", "/mnt", "/opt", "/usr/local/bin", "/var/cache", "/var/lib", "/var/log"];

export class Machine extends Shell {
  readonly name: string;
  readonly address: string;
  readonly #network: string;
  readonly #root: string;
  readonly #disk: string;
  /** Process 1 of the machine is the child of this one. */
  #power: ChildProcess | undefined;

  constructor(name: string, { address, path }: Attachment, folder: string) {
    const root = join(folder, name);
    super(join(root, "root"), "/usr/local/bin", () => this.#enter());
    [this.name, this.address, this.#network, this.#root] = [name, address, path, root];
    this.#disk = join(root, "var/lib/etcd");
    for (const own of [this.#disk, join(root, "var/log")]) mkdirSync(own, { recursive: true });
    execFileSync("mount", ["-t", "tmpfs", "-o", "size=1g,mode=755", "none", this.#disk]);
  }

  get journal(): string {
    return readFileSync(join(this.#root, "var/log/etcd"), { encoding: "utf8", flag: "a+" });
  }

  /** Makes it a bare machine, and turns it on. */
  async replace(): Promise<void> {
    await this.powerOff();
    this.replaceDisk("rw");
    for (const own of ["/root", "/etc", "/mnt", "/opt", "/usr/local/bin", "/var/cache"]) {
      rmSync(this.#root + own, { recursive: true, force: true });
      mkdirSync(this.#root + own, { recursive: true });
    }
    execFileSync("cp", ["-a", "/etc", this.#root]);
    const users = ["passwd", "shadow", "group", "gshadow"].map((file) => `etc/${file}`);
    execFileSync("sed", ["-i", "/^etcd:/d", ...users], { cwd: this.#root });
    rmSync(join(this.#root, "etc/etcd"), { recursive: true, force: true });
    cpSync(join(import.meta.dirname, "systemctl.py"), join(this.#root, "usr/local/bin/systemctl"));
    await this.powerOn();
  }

  /** A disk that takes no writes stands for a broken one. */
  replaceDisk(mode: "rw" | "ro"): void {
    execFileSync("mount", ["-o", "remount,rw", this.#disk]);
    for (const name of readdirSync(this.#disk)) rmSync(join(this.#disk, name), { recursive: true });
    execFileSync("mount", ["-o", `remount,${mode}`, this.#disk]);
  }

  async powerOn(): Promise<void> {
    const mounts = ownFolders.map((own) => `mount --rbind "$0${own}" ${own}`).join("\n");
    const init = `${mounts}\nmount -t tmpfs none /run\necho up\nsleep infinity & wait`;
    const alone = ["unshare", "--pid", "--fork", "--mount-proc", "bash", "-ec", init, this.#root];
    this.#power = spawn("nsenter", [`--net=${this.#network}`, ...alone], {
      stdio: ["ignore", "pipe", "ignore"],
    });
    await once(this.#power.stdout!, "data");
    this.setLink("up");
    // The namespace outlives the power. An ARP request from before would fail the first connections.
    execFileSync("nsenter", [`--net=${this.#network}`, "ip", "neigh", "flush", "all"]);
    await this.paste("systemctl default --no-block");
  }

  /** The link goes first, so that nobody sees a connection close. */
  async powerOff(): Promise<void> {
    if (this.#power === undefined) return;
    this.setLink("down");
    const exited = once(this.#power, "exit");
    process.kill(this.#initPid(), "SIGKILL");
    await exited;
    this.#power = undefined;
  }

  setLink(state: "up" | "down"): void {
    execFileSync("ip", ["link", "set", basename(this.#network), state]);
  }

  #initPid(): number {
    const { pid } = this.#power!;
    return Number(execFileSync("pgrep", ["--parent", String(pid)], { encoding: "utf8" }));
  }

  #enter(): string[] {
    return ["nsenter", `--target=${this.#initPid()}`, "--net", "--mount", "--pid"];
  }
}
