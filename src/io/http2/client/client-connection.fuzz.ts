// Fuzzes the client with arbitrary bytes from a server. The connection must continue or close without
// throwing, and each stream must end exactly once.
import { assert, seededRandom } from "../../../base/index.ts";
import { frame, settingsFrame, TestClient } from "../http2.fixture.ts";
import { ClientConnection, ClientStream, RequestFields } from "./index.ts";

class CountingStream extends ClientStream {
  ends = 0;
  bytes = 0;

  onFields(): void {
    assert(this.ends === 0, "nothing comes after the end");
  }
  onBody(bytes: Uint8Array, start: number, end: number): void {
    assert(this.ends === 0 && start <= end && end <= bytes.length, "a body lies within its bytes");
    this.bytes += end - start;
  }
  onSent(): void {}
  onEnd(): void {
    this.ends++;
  }
  onReset(): void {
    this.ends++;
  }
  onLost(): void {
    this.ends++;
  }
}

const requests = 8;

/** Returns a response to each request, with a few mutations. */
function mutatedAnswers(seed: number): Uint8Array {
  const random = seededRandom(seed);
  const server = new TestClient();
  const parts = [settingsFrame([3, 1 + random.below(10)], [4, random.below(70_000)])];
  for (let id = 1; id < 2 * requests; id += 2) {
    parts.push(server.headers(id, false, [[":status", "200"]]));
    parts.push(server.data(id, Buffer.alloc(random.below(300)), false));
    if (random.below(6) === 0) {
      const payload = Buffer.alloc(random.below(12), random.below(3));
      parts.push(frame(random.below(12), random.below(256), random.below(id + 3), payload));
    }
    parts.push(server.headers(id, true, [["grpc-status", String(random.below(3))]]));
  }
  const bytes = Buffer.concat(parts);
  for (let change = random.below(4); change > 0; change--) {
    bytes[random.below(bytes.length)] = random.below(256);
  }
  return bytes;
}

/** Throws if an invariant is violated. */
export function fuzzClientConnection(seed: number): string {
  const random = seededRandom(seed);
  const connection = new ClientConnection({ wake: () => {}, onOpen: () => {}, onLeave: () => {} });
  const fields = new RequestFields([{ name: ":method", value: "POST", repeats: true }]);
  const streams = Array.from({ length: requests }, () => new CountingStream());
  const body = new Uint8Array(random.below(100_000));
  for (const stream of streams) {
    connection.open(stream, fields);
    connection.send(stream, new Uint8Array(5), body, random.below(4) > 0);
  }
  const bytes = mutatedAnswers(seed);
  let isGood = true;
  for (let at = 0; at < bytes.length && isGood;) {
    const part = bytes.subarray(at, at + 1 + random.below(200));
    isGood = connection.receive(part, part.length);
    at += part.length;
    connection.take();
    const victim = streams[random.below(4 * requests)];
    if (victim !== undefined && victim.ends === 0 && random.below(20) === 0) {
      connection.cancel(victim);
      victim.ends++;
    }
  }
  connection.close("the end");
  assert(connection.streams === 0, "a closed connection has no streams");
  for (const { ends } of streams) assert(ends === 1, "a stream hears of its end once");
  return isGood ? "good" : "left";
}
