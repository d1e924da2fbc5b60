// Takes each queue and budget through each outcome. After each test, the fixture checks that all are whole.
import assert from "node:assert/strict";
import { test } from "node:test";
import { encodeMessage } from "../../core/proto/index.ts";
import { type Message, MessageType, newMessage } from "../../core/raft/index.ts";
import { newEncoder } from "./stream/stream-type.ts";
import { FrameBuffer } from "./codec/frame-buffer.ts";
import {
  ask,
  type Asked,
  type FakeCall,
  type FakeResponse,
  type FakeTransport,
  localId,
  peerHeaders,
  peerId,
} from "./rafthttp.fixture.ts";
import { fakeTransport, framesOf, openCalls } from "./transport.fixture.ts";

type Outcomes<Held> = Readonly<Record<string, (held: Held, fake: FakeTransport) => void>>;
type Options = Parameters<typeof fakeTransport>[0];

const urls = ["http://10.0.0.2:2380"];
const refusal = new Error("refused");
const reset = new Error("reset");

/** These can strike whatever is under way. */
const mishaps: Outcomes<unknown> = {
  "the peer's removal and return": (_, { transport }) => {
    transport.removePeer(peerId);
    transport.addPeer(peerId, urls);
  },
  "a new URL": (_, { transport }) => transport.updatePeer(peerId, ["http://10.0.0.3:2380"]),
  "a stop": (_, { transport }) => transport.stop(),
};

/** Makes one test for each outcome of what `begin` holds. */
function releases<Held>(
  what: string,
  begin: (fake: FakeTransport) => Held,
  outcomes: Outcomes<Held>,
  options: Options = {},
): void {
  for (const [name, end] of Object.entries({ ...outcomes, ...mishaps })) {
    test(`nothing stays of ${what} after ${name}`, () => {
      const fake = fakeTransport(options);
      fake.transport.addPeer(peerId, urls);
      end(begin(fake), fake);
    });
  }
}

function messageOf(type: MessageType, to: bigint): Message {
  const message = newMessage(type, to);
  message.from = to === localId ? peerId : localId;
  if (type !== MessageType.MsgSnap) return message;
  const metadata = { confState: undefined, index: 40, term: 5 };
  return { ...message, snapshot: { data: new Uint8Array(0), metadata } };
}

const many = (count: number, message: Message): Message[] => Array<Message>(count).fill(message);

for (const [what, stream, type] of [
  ["received messages", "message", MessageType.MsgHeartbeat],
  ["received proposals", "message", MessageType.MsgProp],
  ["received appends", "msgapp", MessageType.MsgApp],
] as const) {
  const encoder = (): ((call: FakeCall, count: number) => void) => {
    const own = newEncoder(stream);
    return (call, count) => {
      const frames = new FrameBuffer();
      for (const message of many(count, messageOf(type, localId))) own.append(message, frames);
      for (const piece of frames.take()) call.events.onBytes(piece);
    };
  };
  releases(
    what,
    (fake) => {
      const call = openCalls(fake, `/stream/${stream}/aa`)[0]!;
      const encode = encoder();
      call.accept();
      fake.raft.isBusy = true;
      encode(call, 3);
      assert.equal(fake.raft.messages.length, 3);
      return { call, receive: (count: number) => encode(call, count) };
    },
    {
      success: (_, { raft }) => raft.settle(),
      "raft's refusal": (_, { raft }) => raft.settle(refusal),
      "raft's refusal at once": ({ receive }, { raft }) => {
        Object.assign(raft, { isBusy: false, refusal });
        receive(3);
      },
      "a full queue": ({ receive }) => receive(4_100),
      "the stream's end": ({ call }) => call.events.onEnd(),
      "a reset": ({ call }) => call.fail("ECONNRESET"),
      "a broken frame": ({ call }) => call.events.onBytes(new Uint8Array(16).fill(0xff)),
      silence: (_, { clock, limits }) => clock.advance(limits.readTimeoutMs),
    },
  );
}

for (const [stream, type] of [
  ["message", MessageType.MsgHeartbeat],
  ["msgapp", MessageType.MsgApp],
] as const) {
  const attach = (fake: FakeTransport): FakeResponse =>
    ask(fake, "GET", `/raft/stream/${stream}/bb`).response;
  releases(
    `a blocked ${stream} stream`,
    (fake) => {
      const response = attach(fake);
      response.isWritable = false;
      for (const message of many(3, messageOf(type, peerId))) fake.transport.send([message]);
      assert.equal(response.written.length, 1);
      return response;
    },
    {
      success: (response) => {
        response.isWritable = true;
        response.events!.onDrain();
      },
      "a full queue": (_, { transport }) => transport.send(many(4_100, messageOf(type, peerId))),
      "a reset": (response) => response.events!.onClose(),
      "a newer connection": (_, fake) => void attach(fake),
      "a timeout": (_, { clock, limits }) => clock.advance(limits.writeTimeoutMs),
    },
  );
}

const answers: Outcomes<FakeCall> = {
  success: (call) => call.answer(204),
  "status 403": (call) => call.answer(403),
  "status 412": (call) => call.answer(412, "cluster ID mismatch\n"),
  "status 500": (call) => call.answer(500),
  "too long an answer": (call) => {
    call.head(500);
    call.events.onBytes(new Uint8Array(65 * 1024));
  },
  "a reset": (call) => call.fail("ECONNRESET"),
  "a timeout": (_, { clock }) => clock.advance(31_000),
};

releases(
  "a full pipeline",
  (fake) => {
    fake.transport.send(many(70, messageOf(MessageType.MsgVote, peerId)));
    return openCalls(fake, "/raft")[0]!;
  },
  answers,
);

releases(
  "a probe",
  (fake) => {
    fake.clock.advance(fake.limits.probeIntervalMs);
    return openCalls(fake, "/raft/probing")[0]!;
  },
  answers,
);

const posted = encodeMessage(messageOf(MessageType.MsgProp, localId));

releases(
  "a post's body",
  (fake) => {
    const { request } = ask(fake, "POST", "/raft");
    request.body!.onBytes(posted);
    return request.body!;
  },
  {
    success: (body) => body.onEnd(),
    "raft's refusal": (body, { raft }) => {
      raft.refusal = refusal;
      body.onEnd();
    },
    "a broken message": (body) => {
      body.onBytes(Uint8Array.of(0xff));
      body.onEnd();
    },
    "too many bytes": (body) => body.onBytes(new Uint8Array(100)),
    "too many bytes, more bytes and a reset": (body) => {
      body.onBytes(new Uint8Array(100));
      body.onBytes(new Uint8Array(5));
      body.onError(reset);
    },
    "too many bytes of all posts": (_, fake) => {
      for (const _post of [1, 2])
        ask(fake, "POST", "/raft").request.body!.onBytes(new Uint8Array(90));
    },
    "a reset": (body) => body.onError(reset),
    "its end and a reset": (body) => {
      body.onEnd();
      body.onError(reset);
    },
  },
  { limits: { postBytesMax: 100, postBytesMaxTogether: 150 } },
);

for (const [name, end] of Object.entries<Outcomes<FakeCall>[string]>({
  ...answers,
  ...mishaps,
  "a standstill": (_, fake) => {
    ask(fake, "GET", "/raft/stream/message/bb");
    fake.clock.advance(2_000);
  },
})) {
  test(`a snapshot that is sent closes its database once after ${name}`, () => {
    const fake = fakeTransport();
    fake.transport.addPeer(peerId, urls);
    let closes = 0;
    const source = { size: 10, readInto: () => 10, close: () => void closes++ };
    fake.transport.sendSnapshot({ message: messageOf(MessageType.MsgSnap, peerId), source });
    const call = openCalls(fake, "/raft/snapshot")[0]!;
    call.isWritable = false;
    fake.clock.settle();
    end(call, fake);
    if (name === "a new URL") call.answer(204);
    assert.equal(closes, 1);
    assert.equal(fake.raft.notes.filter((note) => note.startsWith("snapshot")).length, 1);
  });
}

/** A file whose writes and sync end when the test says so. */
class DatabaseFile {
  ends = 0;
  done: (error?: Error) => void = () => {};

  write(_bytes: Uint8Array, done: (error: Error | undefined) => void): void {
    this.done = done;
  }
  finish(done: (error: Error | undefined) => void): void {
    this.ends++;
    this.done = done;
  }
  abort(): void {
    this.ends++;
  }
}

type Reception = Asked & { readonly file: DatabaseFile };

function upload({ request, file }: Reception): void {
  file.done();
  request.body!.onEnd();
}

for (const [name, end] of Object.entries<Outcomes<Reception>[string]>({
  success: (reception) => {
    upload(reception);
    reception.file.done();
  },
  "raft's refusal": (reception, { raft }) => {
    raft.refusal = refusal;
    upload(reception);
    reception.file.done();
  },
  "a failed write": ({ file }) => file.done(new Error("EIO")),
  "a failed sync": (reception) => {
    upload(reception);
    reception.file.done(new Error("EIO"));
  },
  "a reset during a write": ({ request, file }) => {
    request.body!.onError(reset);
    file.done();
  },
  "a reset during the sync": (reception) => {
    upload(reception);
    reception.request.body!.onError(reset);
    reception.file.done();
  },
  "a timeout": ({ file }, { clock, limits }) => {
    file.done();
    clock.advance(limits.snapshotStallMs);
  },
  "a stop during a write": ({ file }, { transport }) => {
    transport.stop();
    file.done();
  },
  "a stop while raft is busy": (reception, { transport, raft }) => {
    raft.isBusy = true;
    upload(reception);
    reception.file.done();
    transport.stop();
    raft.settle();
  },
})) {
  test(`a snapshot that is received ends its file once after ${name}`, () => {
    const file = new DatabaseFile();
    const fake = fakeTransport({ receiveDatabase: () => file as never });
    const asked = ask(fake, "POST", "/raft/snapshot");
    asked.request.body!.onBytes(framesOf(messageOf(MessageType.MsgSnap, localId)));
    asked.request.body!.onBytes(new Uint8Array(10));
    end({ ...asked, file }, fake);
    assert.deepEqual([file.ends, asked.response.isOpen], [1, false]);
  });
}

test("an unknown member gives up its place and its posts when it becomes a peer", () => {
  const fake = fakeTransport({ limits: { remotesMax: 1 } });
  for (const id of [peerId, 0xddn]) {
    const from = { "X-Server-From": id.toString(16), "X-PeerURLs": urls[0]! };
    ask(fake, "POST", "/raft", { ...peerHeaders, ...from });
    fake.transport.send([messageOf(MessageType.MsgHeartbeat, id)]);
    assert.equal(openCalls(fake, "/raft").length, 1);
    if (id !== peerId) continue;
    fake.transport.addPeer(id, urls);
    assert.equal(openCalls(fake, "/raft").length, 0);
  }
});
