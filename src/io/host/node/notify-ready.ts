// Tells the service manager that the process is ready (sd_notify; etcdmain's notifySystemd).
// systemd accepts the message only from the service's main process, unless the unit says otherwise.
import { execFile } from "node:child_process";
import type { Log } from "../log.ts";
import { errorCodeOf, loadAddon } from "./addon.ts";

const timeoutMs = 10_000;
const unixFamily = 1;

/** Does nothing without `NOTIFY_SOCKET`. */
export function notifyReady(log: Log, environment: NodeJS.ProcessEnv = process.env): void {
  const done = (error: unknown): void => {
    if (error) log.error("failed to notify systemd for readiness", { error });
    else log.info("successfully notified init daemon");
  };
  log.info("notifying init daemon");
  const socket = environment["NOTIFY_SOCKET"] ?? "";
  if (socket === "" || process.platform !== "linux") return done(undefined);
  const addon = loadAddon();
  if (addon instanceof Error) {
    // The message then comes from another process, which needs `NotifyAccess=all`.
    const args = ["--ready", `--pid=${process.pid}`];
    execFile("systemd-notify", args, { env: environment, timeout: timeoutMs }, done);
    return;
  }
  const code = errorCodeOf(addon.sendDatagram(addressOf(socket), Buffer.from("READY=1")));
  done(code && `dial unixgram ${socket}: ${code}`);
}

/** Builds a struct sockaddr_un. A leading "@" marks an abstract name. */
function addressOf(socket: string): Buffer {
  const family = new Uint8Array(Uint16Array.of(unixFamily).buffer);
  return Buffer.concat([family, Buffer.from(socket.replace(/^@/, "\0"))]);
}
