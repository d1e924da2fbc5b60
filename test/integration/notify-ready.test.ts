import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { test } from "node:test";
import { silentLog } from "../../src/io/host/index.ts";
import { notifyReady } from "../../src/io/host/node/notify-ready.ts";

/** Node has no Unix datagram sockets, so Perl stands in for systemd. It prints one datagram. */
const listener = String.raw`use Socket; $| = 1; ($name = shift) =~ s/^@/\0/;
  socket(S, AF_UNIX, SOCK_DGRAM, 0);
  bind(S, pack("S", AF_UNIX) . $name) or die $!;
  print "bound\n"; recv(S, $message, 100, 0); print "$message\n"`;

/** The path is empty, so no other program can send the message. */
function notify(socket: string | undefined): string[] {
  const lines: string[] = [];
  const info = (line: string): void => void lines.push(line);
  notifyReady({ ...silentLog, info, error: info }, { PATH: "", NOTIFY_SOCKET: socket });
  return lines;
}

const succeeded = ["notifying init daemon", "successfully notified init daemon"];

test("the process itself tells systemd that it is ready, by a path or an abstract name", async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-notify-"));
  t.after(() => rmSync(folder, { recursive: true }));
  for (const socket of [join(folder, "notify"), `@${folder}`]) {
    const systemd = spawn("perl", ["-e", listener, socket]);
    t.after(() => systemd.kill());
    const lines = createInterface(systemd.stdout)[Symbol.asyncIterator]();
    assert.equal((await lines.next()).value, "bound");
    assert.deepEqual(notify(socket), succeeded);
    assert.equal((await lines.next()).value, "READY=1");
  }
  assert.equal(notify(join(folder, "missing"))[1], "failed to notify systemd for readiness");
});

test("without NOTIFY_SOCKET the log reads as etcd's", () => {
  assert.deepEqual(notify(undefined), succeeded);
});
