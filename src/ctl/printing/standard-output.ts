// The program's default input and output.
import type { Surroundings } from "../command-line/index.ts";

/** A reader that has gone ends a program in Unix: the shell sees SIGPIPE, not an error of ours. */
function endQuietly(error: NodeJS.ErrnoException): void {
  if (error.code !== "EPIPE") throw error;
  // Taking a listener away gives the signal back its own effect, which Node had switched off.
  const nothing = (): void => {};
  process.on("SIGPIPE", nothing);
  process.off("SIGPIPE", nothing);
  process.kill(process.pid, "SIGPIPE");
}

let hasInput = false;
const used = new Set<NodeJS.WriteStream>();

/** A stream is made when there is something to say: each takes a twentieth of a start. */
function write(name: "stdout" | "stderr", data: string | Uint8Array): void {
  if (data.length === 0) return;
  const stream = process[name];
  if (!used.has(stream)) {
    used.add(stream);
    stream.on("error", endQuietly);
  }
  stream.write(data);
}

export const standardOutput = {
  out: (data: string | Uint8Array): void => write("stdout", data),
  err: (text: string): void => write("stderr", text),
  environment: process.env,
  input: (): AsyncIterable<Uint8Array> => {
    hasInput = true;
    return process.stdin;
  },
  /** All that was written has gone to where it goes, and nothing is read any more. */
  written: async (): Promise<void> => {
    // The writer may leave the pipe open, which would keep this process alive.
    if (hasInput) process.stdin.destroy();
    await Promise.all([...used].map((stream) => new Promise((done) => stream.write("", done))));
  },
} satisfies Surroundings & { readonly written: () => Promise<void> };
