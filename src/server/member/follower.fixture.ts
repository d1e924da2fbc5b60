// A follower in a three-member cluster, for which the test acts as the leader. Member 2 leads term
// 2, and member 3 leads term 3.
import { decodeInternalRaftRequest } from "../../core/proto/index.ts";
import {
  EntryType,
  type Message,
  MessageType,
  newEntry,
  newMessage,
} from "../../core/raft/index.ts";
import type { ServerOptions } from "./member-deps.ts";
import { type TestDeps, testMemberId, type TestServer, testServer } from "./member.fixture.ts";

export interface TestFollower extends TestServer {
  readonly sent: Message[];
  readonly receive: (type: MessageType, fields?: Partial<Message>) => void;
  /** The leader of `term` commits an entry. */
  readonly commit: (term: number, data?: Uint8Array) => void;
  /** The entries of one kind that were forwarded in a term. */
  readonly forwarded: (term: number, kind?: string) => Uint8Array[];
}

export function followingServer(
  options: Partial<ServerOptions> = {},
  deps: TestDeps = {},
): TestFollower {
  const sent: Message[] = [];
  const send = (messages: readonly Message[]): void => void sent.push(...messages);
  const made = testServer(options, { ...deps, peerIds: [testMemberId, 2n, 3n], send });
  const { server, clock } = made;
  const receive = (type: MessageType, fields: Partial<Message> = {}): void => {
    server.loop.receive({ ...newMessage(type, testMemberId), from: 2n, term: 2, ...fields });
    clock.settle();
  };
  // It does not publish itself, so all its proposals are the test's.
  server.start(
    () => {},
    () => {},
  );
  clock.settle();
  receive(MessageType.MsgHeartbeat);
  sent.length = 0;
  let last = { index: server.loop.appliedIndex, logTerm: 1 };
  const commit = (term: number, data: Uint8Array = new Uint8Array(0)): void => {
    const index = last.index + 1;
    const entries = [{ ...newEntry(EntryType.EntryNormal, data), index, term }];
    receive(MessageType.MsgApp, { ...last, from: BigInt(term), term, commit: index, entries });
    last = { index, logTerm: term };
  };
  const forwarded = (term: number, kind = "put"): Uint8Array[] =>
    sent
      .filter((one) => one.type === MessageType.MsgProp && one.term === term)
      .flatMap(({ entries }) => entries)
      .filter(
        ({ type, data }) =>
          kind ===
          (type === EntryType.EntryNormal
            ? decodeInternalRaftRequest(data).request?.case
            : "confChange"),
      )
      .map(({ data }) => data);
  return { ...made, sent, receive, commit, forwarded };
}
