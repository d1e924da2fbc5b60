// A bridge with a network namespace for each container, and the names by which they find each other.
// It changes interfaces and mounts, so the process must have namespaces of its own (running.test.ts).
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { networkInterfaces } from "node:os";
import { join } from "node:path";

/** Where containers reach the test's own servers. */
export const bridgeAddress = "10.77.0.1";
const hostsBytes = 4096;

export interface Attachment extends Disposable {
  readonly address: string;
  /** The file of its network namespace. */
  readonly path: string;
  /** Pulls the cable, or puts it back. */
  setLink(state: "up" | "down"): void;
}

function system(line: string): void {
  const [program = "", ...words] = line.split(" ");
  execFileSync(program, words, { cwd: "/", encoding: "utf8", stdio: "pipe" });
}

export class Network {
  /** The /etc/hosts of this process and of every container. */
  readonly hostsFile: string;
  #count = 1;

  constructor(folder: string) {
    assert.deepEqual(networkInterfaces(), {}, "this process needs a new network namespace");
    this.hostsFile = join(folder, "hosts");
    writeFileSync(this.hostsFile, "");
    this.publish([]);
    execFileSync("mount", ["--bind", this.hostsFile, "/etc/hosts"]);
    mkdirSync("/run/netns", { recursive: true });
    system("mount -t tmpfs tmpfs /run/netns");
    system("ip link set lo up");
    system("ip link add bridge0 address 02:00:00:00:00:01 up type bridge");
    system(`ip address add ${bridgeAddress}/24 dev bridge0`);
  }

  /** Creates a network namespace with a new address. */
  attach(): Attachment {
    const name = `net${++this.#count}`;
    const address = bridgeAddress.replace(/1$/, String(this.#count));
    system(`ip netns add ${name}`);
    system(`ip link add ${name} master bridge0 up type veth peer name eth0 netns ${name}`);
    system(`ip -n ${name} address add ${address}/24 dev eth0`);
    for (const link of ["lo", "eth0"]) system(`ip -n ${name} link set ${link} up`);
    const detach = (): void => system(`ip netns delete ${name}`);
    const setLink = (state: string): void => system(`ip link set ${name} ${state}`);
    return { address, path: `/run/netns/${name}`, setLink, [Symbol.dispose]: detach };
  }

  /** Replaces all names. The file keeps its length, so that no reader finds it empty. */
  publish(records: readonly (readonly [address: string, name: string])[]): void {
    const lines = ["127.0.0.1 localhost", ...records.map((record) => record.join(" "))];
    writeFileSync(this.hostsFile, lines.join("\n").padEnd(hostsBytes, "\n"), { flag: "r+" });
  }
}
