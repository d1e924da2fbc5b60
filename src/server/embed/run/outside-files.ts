// The files outside the data directory that a serving member uses. They outlive a run, so that a call
// which hangs through a repair is neither repeated nor overtaken by the next run.
import type { Clock, Log } from "../../../io/host/index.ts";
import { FileThread, SettingsReader } from "../../../io/host/node/index.ts";
import type { AuditFile, AuditOptions } from "../../extensions/audit/index.ts";

export class OutsideFiles {
  readonly settings: SettingsReader;
  readonly #clock: Clock;
  readonly #log: Log;
  #audit: AuditFile | undefined;

  constructor(clock: Clock, log: Log) {
    this.settings = new SettingsReader(clock);
    this.#clock = clock;
    this.#log = log;
  }

  async audit(options: AuditOptions): Promise<AuditFile> {
    const { AuditFile } = await import("../../extensions/audit/index.ts");
    const ports = { clock: this.#clock, log: this.#log, files: new FileThread() };
    return (this.#audit ??= new AuditFile(options, ports));
  }
}
