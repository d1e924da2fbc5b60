// The output of a command that must keep working when nobody can read what it prints.
import { counted } from "../../base/index.ts";
import { logPipe } from "../../io/host/node/index.ts";

/** Drops the text that a full disk, a closed terminal or a closed pipe rejects, and tries again with the next. */
export class LogOutput {
  readonly #name: "stdout" | "stderr";
  #lostMessages = 0;
  /** The code of the error, such as ENOSPC, if the last message could not be written. */
  failure: string | undefined;

  constructor(name: "stdout" | "stderr") {
    this.#name = name;
  }

  write(data: string | Uint8Array): void {
    const pipe = logPipe(this.#name);
    const lost = this.#lostMessages;
    this.#lostMessages = 0;
    // Programs parse standard output, so only standard error mentions a gap.
    const notice =
      lost > 0 && this.#name === "stderr"
        ? `warning: ${counted(lost, "earlier message")} could not be written to this log\n`
        : "";
    const bytes = Buffer.concat([Buffer.from(notice), Buffer.from(data)]);
    pipe.write(bytes, (dropped) => (this.#lostMessages += dropped));
    this.failure = pipe.failure;
    if (this.failure !== undefined) this.#lostMessages += lost + 1;
  }
}
