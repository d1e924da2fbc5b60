// cli/launch: what every program does first, whether a shell script, a package manager or `node` started it.
export { closeUnwantedDebugger, disableDebuggerSignal, launch, launchScript } from "./launch.ts";
