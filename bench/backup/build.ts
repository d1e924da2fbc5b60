// One build of Quorate, as the backup bench runs it. Its backups are encrypted, and lie on the member's disk.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { rarely } from "../../test/backup/site.ts";
import { run } from "../../test/e2e/command.ts";
import { ServerProcess } from "../../test/e2e/server-process.ts";
import { workFolder } from "../results.ts";

export async function succeed(file: string, args: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await run(file, args, { waitMillisecondsMax: 600_000 });
  assert.equal(code, 0, stdout + stderr);
  return stdout;
}

export class Build implements Disposable {
  readonly #etcd: string;
  readonly #work = mkdtempSync(`${workFolder()}/backup-`);
  readonly #store = [
    `dir=${this.#work}/store`,
    `encryption-key-file=${this.#work}/key`,
    `scratch-dir=${this.#work}/scratch`,
  ];

  /** `quorate` lies beside `etcd`. */
  constructor(etcd: string) {
    this.#etcd = etcd;
    writeFileSync(`${this.#work}/key`, randomBytes(32).toString("hex"));
  }

  backupFlags(...more: string[]): string[] {
    return [...this.#store, `snapshot-schedule-cron=${rarely}`, ...more].map(
      (flag) => `--quorate-backup-${flag}`,
    );
  }

  /** Only one build may have a server at a time. */
  start(...flags: string[]): Promise<ServerProcess> {
    process.env["QUORATE_SERVER"] = this.#etcd;
    flags.push(`--quota-backend-bytes=${2 ** 33}`);
    return ServerProcess.start({ kind: "quorate", parent: this.#work, flags });
  }

  storedBytes(): number {
    return readdirSync(`${this.#work}/store`, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .reduce((sum, { parentPath, name }) => sum + statSync(join(parentPath, name)).size, 0);
  }

  /** The fastest of three restores, in seconds. Processor time counts all threads. */
  async restore(): Promise<{ wall: number; processor: number }> {
    const target = `${this.#work}/restored`;
    const command = [join(dirname(this.#etcd), "quorate"), "restore", `--data-dir=${target}`];
    const script = 'TIMEFORMAT="%R %U %S"; { time "$@" >/dev/null; } 2>&1';
    const best = { wall: Infinity, processor: Infinity };
    for (let round = 0; round < 3; round++) {
      const flags = this.#store.map((flag) => `--${flag}`);
      const text = await succeed("bash", ["-c", script, "bash", ...command, ...flags]);
      const [wall, user, system] = text.trim().split(/\s+/).slice(-3).map(Number);
      best.wall = Math.min(best.wall, wall!);
      best.processor = Math.min(best.processor, user! + system!);
      rmSync(target, { recursive: true });
    }
    return best;
  }

  [Symbol.dispose](): void {
    rmSync(this.#work, { recursive: true, force: true });
  }
}
