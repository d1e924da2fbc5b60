import assert from "node:assert/strict";
import { stat } from "node:fs/promises";
import { test } from "node:test";
import { Worker } from "node:worker_threads";
import { errors } from "../../core/errors/index.ts";
import { encodeUtf8, latin1FromBytes } from "../../base/index.ts";
import { BcryptPasswords } from "./index.ts";
import { idleMsMax, waitingPasswordsMax } from "./bcrypt-passwords.ts";
import { decoyHash } from "./password-task.ts";
import { rememberedMsMax } from "./recent-matches.ts";

const opened = (cost = 4): BcryptPasswords & AsyncDisposable =>
  Object.assign(new BcryptPasswords({ cost, threadsMax: 1 }), {
    [Symbol.asyncDispose](this: BcryptPasswords): Promise<void> {
      return this.close();
    },
  });
const hash = (passwords: BcryptPasswords, password: string): Promise<Uint8Array> =>
  new Promise((resolve, reject) => {
    passwords.hash(password, (made) => (made instanceof Error ? reject(made) : resolve(made)));
  });
const verify = (
  passwords: BcryptPasswords,
  password: string,
  of: Uint8Array | undefined,
): Promise<boolean | Error> =>
  new Promise((resolve) => {
    passwords.verify(password, of, resolve);
  });

test("a hash has Go's bcrypt format, is salted, and matches only its own password", async () => {
  await using passwords = opened();
  for (const password of ["secret", "", "\u{1f600} paß", "x".repeat(72), "a\0b"]) {
    const made = await hash(passwords, password);
    assert.match(latin1FromBytes(made), /^\$2a\$04\$[./A-Za-z0-9]{53}$/);
    assert.equal(await verify(passwords, password, made), true);
    assert.equal(await verify(passwords, `${password}x`.slice(-71), made), false);
    assert.notDeepEqual(await hash(passwords, password), made);
  }
});

test("hashes made by Go are verified", async () => {
  await using passwords = opened();
  // bcrypt.GenerateFromPassword([]byte("secret"), 4) of golang.org/x/crypto.
  const made = encodeUtf8("$2a$04$thBus5zxScuZXc19gHkZy.E7YmBoPQVcrdqHAl/clZ3YN43zRqMlu");
  assert.equal(await verify(passwords, "secret", made), true);
  assert.equal(await verify(passwords, "wrong", made), false);
});

test("Go's hashes of the empty password and of the longest password are verified", async () => {
  await using passwords = opened();
  const made = new Map([
    ["", "$2a$04$5C5h19htovZGh9yGYugY2.4OpisHBjiivqQf1BjCzUgqG2T3s2i8e"],
    ["é".repeat(36), "$2a$04$r0Y8aSJsMIUYzzP4e68djOEH0vOlVfu70cf/tGZtKd4xtK5/57kTu"],
    ["a\0b", "$2a$04$XXfS9ELXvgwKu8xFA3fu1OudXSwZ0gLBDty7fppTADFJ8vBiFibpS"],
  ]);
  for (const [password, of] of made) {
    assert.equal(await verify(passwords, password, encodeUtf8(of)), true, of);
    assert.equal(await verify(passwords, `${password.slice(1)}-`, encodeUtf8(of)), false, of);
  }
});

test("no password matches an unknown user or an invalid hash", async () => {
  await using passwords = opened();
  for (const of of [
    undefined,
    new Uint8Array(0),
    encodeUtf8("$2a$04$short"),
    encodeUtf8("plain"),
  ]) {
    assert.equal(await verify(passwords, "", of), false);
    assert.equal(await verify(passwords, "plain", of), false);
  }
});

test("an unknown user's dummy hash is complete and has the configured cost", () => {
  for (const cost of [4, 10, 31]) {
    const digits = String(cost).padStart(2, "0");
    assert.equal(decoyHash(cost), `$2a$${digits}$${".".repeat(53)}`);
  }
});

test("passwords beyond the queue's limit are refused at once, and the rest are checked", async () => {
  await using passwords = opened();
  const asked = Array.from({ length: waitingPasswordsMax + 20 }, () =>
    verify(passwords, "wrong", undefined),
  );
  const answers = await Promise.all(asked);
  const refused = answers.filter((answer) => answer === errors.requestTooManyRequests()).length;
  assert.equal(answers.filter((answer) => answer === false).length + refused, answers.length);
  assert.equal(refused, 19, "one runs, 64 wait");
});

test("concurrent checks of the right password share one hash, but each wrong guess is hashed", async (context) => {
  await using passwords = opened();
  const made = await hash(passwords, "secret");
  const hashes = context.mock.method(Worker.prototype, "postMessage").mock;
  const crowd = (password: string): Promise<unknown[]> =>
    Promise.all(Array.from({ length: 20 }, () => verify(passwords, password, made)));
  assert.deepEqual(new Set(await crowd("secret")), new Set([true]));
  assert.equal(hashes.callCount(), 1);
  assert.deepEqual(new Set(await crowd("wrong")), new Set([false]));
  assert.equal(hashes.callCount(), 21);
});

test("a cached password waits behind earlier guesses, so that timing does not reveal a correct guess", async () => {
  await using passwords = opened();
  const made = await hash(passwords, "secret");
  await verify(passwords, "secret", made);
  const answered: string[] = [];
  const guesses = ["a", "b", "secret"];
  await Promise.all(
    guesses.map((one) => verify(passwords, one, made).then(() => answered.push(one))),
  );
  assert.deepEqual(answered, guesses);
});

test("a cached password matches no other hash, and expires after a minute", async (context) => {
  context.mock.timers.enable({ apis: ["setTimeout"] });
  await using passwords = opened();
  const made = await hash(passwords, "secret");
  assert.equal(await verify(passwords, "secret", made), true);
  assert.equal(await verify(passwords, "secret", await hash(passwords, "changed")), false);
  assert.equal(await verify(passwords, "secret", undefined), false);
  context.mock.timers.tick(rememberedMsMax);
  const hashes = context.mock.method(Worker.prototype, "postMessage").mock;
  assert.equal(await verify(passwords, "secret", made), true);
  assert.equal(hashes.callCount(), 1);
});

test("one thread is ready while logins are expected, and none otherwise", async (context) => {
  context.mock.timers.enable({ apis: ["setTimeout"] });
  const starts = context.mock.method(Worker.prototype, "unref").mock;
  const exits = context.mock.method(Worker.prototype, "terminate").mock;
  const passwords = new BcryptPasswords({ cost: 4, threadsMax: 2 });
  context.after(() => passwords.close());
  let expectsLogins = false;
  passwords.keepReady(() => expectsLogins);
  assert.equal(starts.callCount(), 0);
  expectsLogins = true;
  passwords.keepReady(() => expectsLogins);
  assert.equal(starts.callCount(), 1);
  await Promise.all([hash(passwords, "a"), hash(passwords, "b")]);
  for (let minute = 0; minute < 3; minute++) context.mock.timers.tick(idleMsMax);
  assert.equal(await verify(passwords, "a", undefined), false);
  assert.deepEqual([starts.callCount(), exits.callCount()], [2, 1]);
  expectsLogins = false;
  context.mock.timers.tick(idleMsMax);
  assert.equal(exits.callCount(), 2);
});

test("closing fails the queued passwords", async () => {
  const passwords = opened(11);
  const asked = [verify(passwords, "a", undefined), verify(passwords, "b", undefined)];
  await passwords.close();
  for (const answer of await Promise.all(asked)) assert.equal(answer, errors.stopped());
});

test("passwords are compared neither on the main thread nor on those that files are read by", async () => {
  await using passwords = opened(9);
  const made = await hash(passwords, "secret");
  let compared = 0;
  const all = Array.from({ length: 24 }, async () => {
    assert.equal(await verify(passwords, "wrong", made), false);
    compared++;
  });
  for (let turn = 0; turn < 50; turn++) await new Promise((resolve) => setImmediate(resolve));
  // On libuv's four threads a file would have its turn when twenty were compared.
  await stat(import.meta.filename);
  assert.ok(compared < 12, `${compared} were compared before a file was looked at`);
  await Promise.all(all);
});
