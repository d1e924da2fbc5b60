// Reads passwords: from a terminal without echo, or as lines from a pipe.
import { type Call, ExitError } from "../../io/command-line/index.ts";
import { bytesOf } from "./argument-bytes.ts";
import { inputOf } from "./standard-input.ts";

export async function askPassword(call: Call, prompt: string): Promise<string> {
  call.out(prompt);
  const show = hideTyping(call);
  try {
    const line = await inputOf(call).line();
    return (line?.text ?? "").trim();
  } finally {
    show();
    call.out("\n");
  }
}

/** A new password is asked for twice. */
export async function askNewPassword(call: Call, name: string): Promise<string> {
  const first = await askPassword(call, `Password of ${name}: `);
  if (first === "") throw new ExitError(128, "empty password");
  const again = await askPassword(call, `Type password of ${name} again for confirmation: `);
  if (first !== again) throw new ExitError(128, "given passwords are different");
  return first;
}

/** The first word of standard input, for `--interactive=false`. */
export async function readPassword(call: Call): Promise<string> {
  const line = await inputOf(call).line();
  return line?.text.trim().split(/\s/, 1)[0] ?? "";
}

/** A terminal gives one line, without echo. A pipe gives all its bytes, except the end of a single line. */
export async function readSecret(call: Call, prompt: string): Promise<Uint8Array> {
  if (isTerminal(call)) {
    const toError = (text: string | Uint8Array): void => call.err(String(text));
    return bytesOf(await askPassword({ ...call, out: toError }, prompt));
  }
  const bytes = await inputOf(call).rest();
  const line = /^([^\n]*?)\r?\n$/.exec(Buffer.from(bytes).toString("latin1"))?.[1];
  return bytes.subarray(0, line?.length);
}

const isTerminal = ({ input }: Call): boolean => input?.() === process.stdin && process.stdin.isTTY;

const signals = ["SIGHUP", "SIGINT", "SIGQUIT", "SIGTERM"] as const;

/** Turns the terminal's echo off, and returns a function that turns it on. A signal also turns it on. */
function hideTyping(call: Call): () => void {
  if (!isTerminal(call)) return () => {};
  const echo = (argument: string): void => {
    process
      .getBuiltinModule("node:child_process")
      .spawnSync("stty", [argument], { stdio: "inherit" });
  };
  const interrupted = (): void => {
    echo("echo");
    process.exit(255);
  };
  for (const signal of signals) process.once(signal, interrupted);
  echo("-echo");
  return () => {
    for (const signal of signals) process.off(signal, interrupted);
    echo("echo");
  };
}
