let isDisabled = false;

/** On SIGUSR1, Node opens a debugger port to every local user. Go's programs ignore that signal. */
export function disableDebuggerSignal(): void {
  if (isDisabled || process.execArgv.includes("--disable-sigusr1")) return;
  isDisabled = true;
  process.on("SIGUSR1", () => {});
}

/** Closes a debugger that a signal opened while Node was starting. One that a flag asked for stays. */
export function closeUnwantedDebugger(): void {
  const options = [...process.execArgv, process.env["NODE_OPTIONS"] ?? ""].join(" ");
  if (!process.features.inspector || /--inspect(?!-p)|--disable-sigusr1/.test(options)) return;
  const inspector = process.getBuiltinModule("node:inspector");
  if (inspector.url() !== undefined) inspector.close();
}
