const signalNumbers = { SIGHUP: 1, SIGINT: 2, SIGQUIT: 3, SIGTERM: 15 } as const;

/**
 * The kernel drops a signal for process 1 of a container unless it has a handler. This exits with a
 * shell's status for the signal, unless the program listens for it too. Call it before any listener is
 * added, so that it runs before those that remove themselves.
 */
export function exitOnSignalsAsProcessOne(): void {
  if (process.pid !== 1) return;
  for (const [signal, number] of Object.entries(signalNumbers)) {
    process.on(signal, () => {
      if (process.listenerCount(signal) === 1) process.exit(128 + number);
    });
  }
}
