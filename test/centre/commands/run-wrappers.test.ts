// run ends the whole program, also behind a wrapper that passes no signal on.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { describe, test, type TestContext } from "node:test";
import { untilTrue } from "../../support/until.ts";
import { startShop } from "./replicas.ts";

/** It drains for a moment, so a SIGKILL that follows its SIGTERM at once leaves no line. */
const worker = `import os, signal, time
def log(text): open("log", "a").write(f"{os.environ['GREETING']} {text}\\n")
def drain(number, _):
    log(signal.Signals(number).name); time.sleep(0.3); log("drained"); os._exit(0)
signal.signal(signal.SIGTERM, drain)
if signal.getsignal(signal.SIGINT) != signal.SIG_IGN: signal.signal(signal.SIGINT, drain)
signal.signal(signal.SIGTTIN, lambda *_: log("SIGTTIN"))
log("started")
time.sleep(1000)
`;

async function startWorker(t: TestContext) {
  const shop = await startShop(t, "quorate", 1);
  shop.space.write("worker.py", worker);
  const lines = (): string[] => (shop.space.read("log") ?? "").trim().split("\n");
  const logs = (line: string): Promise<void> => untilTrue(line, () => lines().includes(line));
  return { ...shop, lines, logs };
}

const life = (greeting: string, signal = "SIGTERM"): string[] =>
  ["started", signal, "drained"].map((text) => `${greeting} ${text}`);

const wrappers = {
  "npm start": "npm start --silent",
  "a script": "sh -c 'python3 -S worker.py; exit $?'",
  "a script that traps SIGTERM": "bash -c 'trap : TERM; python3 -S worker.py; exit $?'",
};

describe("run", { concurrency: 2, skip: process.platform !== "linux" && "needs /proc" }, () => {
  for (const [name, command] of Object.entries(wrappers))
    test(`a restart and a stop let a program behind ${name} drain`, async (t) => {
      await using shop = await startWorker(t);
      shop.space.write("package.json", '{"scripts":{"start":"python3 -S worker.py; true"}}');
      const run = shop.start(0, "--watch --min-healthy 0s --stop-timeout 4s", command);
      await shop.logs("one started");
      await shop.release("two");
      await shop.logs("two started");
      run.child.kill("SIGTERM");
      await run.status;
      assert.deepEqual(shop.lines(), [...life("one"), ...life("two")]);
    });

  test("going back ends what a failed start has left in the background", async (t) => {
    await using shop = await startWorker(t);
    const script = `python3 -S worker.py & until grep -qs "$GREETING started" log; do sleep 0.02; done
      [ "$GREETING" != bad ] && wait`;
    shop.space.write("start.sh", script);
    const run = shop.start(
      0,
      "--watch --health 'grep -qs \"one started\" log && [ $GREETING != bad ]' --min-healthy 0s",
      "sh start.sh",
    );
    await shop.shows(/1 of 1/);
    await shop.release("bad");
    await run.prints(/healthy with its last good settings/);
    assert.deepEqual(shop.lines().slice(0, 6), [...life("one"), ...life("bad")]);
  });

  test("without a terminal, it passes on the signals of job control", async (t) => {
    await using shop = await startWorker(t);
    const run = shop.start(0, "", "python3 -S worker.py");
    await shop.logs("one started");
    run.child.kill("SIGTTIN");
    await shop.logs("one SIGTTIN");
  });

  const skip = spawnSync("script", ["--version"]).status !== 0 && "needs script of util-linux";
  test("a program whose wrapper exits at Ctrl-C gets no second signal", { skip }, async (t) => {
    await using shop = await startWorker(t);
    shop.space.write(
      "wrapper.py",
      `import subprocess, signal
child = subprocess.Popen(["python3", "-S", "worker.py"])
signal.signal(signal.SIGINT, signal.SIG_DFL)
child.wait()`,
    );
    const run =
      "quorate run --user web:pw --app shop --env prod --allow GREETING -- python3 wrapper.py";
    const job = shop.space.start(`exec script -qec 'exec ${run}' /dev/null`);
    await shop.logs("one started");
    job.child.stdin.write("\x03");
    await job.status;
    assert.deepEqual(shop.lines(), life("one", "SIGINT"));
  });
});

test("render's commands do not inherit the login, and a health URL's redirect is explained", async (t) => {
  await using shop = await startShop(t, "quorate", 1);
  const render = "ETCDCTL_USER=web:pw exec quorate render --app shop --env prod -o a.json";
  await shop.space.run(`${render} --check 'env > check; : $QUORATE_FILE' --reload 'env > reload'`);
  for (const name of ["check", "reload"]) assert.doesNotMatch(shop.space.read(name)!, /web:pw/);
  shop.space.write("health/index.html", "");
  const url = `http://127.0.0.1:${shop.ports[0]}/health`;
  shop.space.start(`exec python3 -m http.server -b 127.0.0.1 ${shop.ports[0]}`);
  const watcher = shop.space.start(`${render} --watch --health ${url}`);
  await watcher.prints(/responds with 301, a redirect to \/health\/, which is not followed/);
});

test("a health URL is verified with the machine's roots", async (t) => {
  await using shop = await startShop(t, "quorate", 1);
  const [port] = shop.ports;
  await shop.space.run(
    "openssl req -x509 -newkey rsa:2048 -nodes -keyout key.pem -out ca.pem -subj /CN=web -addext subjectAltName=IP:127.0.0.1",
  );
  shop.space.start(
    `exec openssl s_server -www -key key.pem -cert ca.pem -accept 127.0.0.1:${port}`,
  );
  const watcher = shop.space.start(
    `SSL_CERT_FILE=ca.pem exec quorate render --user web:pw --app shop --env prod -o a.json --watch \
      --health https://127.0.0.1:${port}/ --min-healthy 0s`,
  );
  await watcher.prints(/the program is healthy/);
});
