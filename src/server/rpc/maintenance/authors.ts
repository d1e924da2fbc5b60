// quoratepb.Authors reports who made a change. The caller must be allowed to read the key, and the
// revision must be one that changed that key. Without the second rule, a caller could learn the
// author of any revision by naming a key of its own.
import { Budget, type Job, latin1FromBytes } from "../../../base/index.ts";
import { Code, errors, EtcdError } from "../../../core/errors/index.ts";
import { revisionsThatChanged, type Store } from "../../../core/mvcc/index.ts";
import {
  AuthorsAvailability,
  type ChangeAuthor,
  AuthorKind,
  encodeAuthorsResponse,
  type KeyChange,
} from "../../../core/proto/index.ts";
import { endOfLease } from "../../extensions/authors/index.ts";
import { stepMs } from "../../extensions/load/index.ts";
import { requireKeys, requireUser } from "../auth/identity.ts";
import { fail, headerOf, type RpcContext } from "../context.ts";
import type { Handlers, MethodCall } from "../service.ts";

type Call = MethodCall<"/quoratepb.Authors/Authors">;

const changesMax = 1000;
const unknown: ChangeAuthor = { kind: AuthorKind.UNKNOWN, name: "" };
const noSuchChange: ChangeAuthor = { kind: AuthorKind.NO_SUCH_CHANGE, name: "" };

export const authorsHandlers = (context: RpcContext): Handlers<"quoratepb.Authors"> => ({
  Authors: {
    keepsRequest: true,
    handle: (call, { changes }) => {
      if (changes.length > changesMax) {
        const message = `quorate: a request for authors may name at most ${changesMax} changes`;
        throw new EtcdError(Code.InvalidArgument, message);
      }
      if (changes.some(({ key }) => key.length === 0)) throw errors.emptyKey();
      requireUser(context, call);
      // A member that is behind would not know that a permission was revoked.
      context.member.loop.readIndex((error) => {
        if (error !== undefined) fail(context, call, error);
        else context.scheduler.start(call, responding(context, call, changes));
      });
    },
  },
});

function* responding(context: RpcContext, call: Call, changes: readonly KeyChange[]): Job {
  const { member } = context;
  const { auth, authors: record, store } = member;
  const keys = changes.map(({ key }) => key);
  const reply = (availability: AuthorsAvailability, authors = changes.map(() => unknown)): void =>
    call.reply(encodeAuthorsResponse({ header: headerOf(context), authors, availability }));

  requireKeys(context, call, keys);
  // Names from a time when auth was on stay hidden, because anybody could ask for them now.
  if (!auth.isEnabled) return reply(AuthorsAvailability.AUTH_OFF);
  if (record === undefined) return reply(AuthorsAvailability.NOT_RECORDED);
  const isChange = yield* member.longReads.hold((held) => findChanges(held, changes));
  // The search takes several steps, between which anything may have been applied.
  requireKeys(context, call, keys);
  if (!auth.isEnabled) return reply(AuthorsAvailability.AUTH_OFF);
  if (member.store !== store) return reply(AuthorsAvailability.AVAILABLE);
  const authors = changes.map((change) =>
    isChange(change) ? changeAuthorOf(record.authorOf(change.revision)) : noSuchChange,
  );
  reply(AuthorsAvailability.AVAILABLE, authors);
}

/** Finds out which of the changes the store has. It searches each key's history once. */
function* findChanges(
  store: Store,
  changes: readonly KeyChange[],
): Job<(change: KeyChange) => boolean> {
  const asked = new Map<string, { key: Uint8Array; revisions: number[] }>();
  for (const { key, revision } of changes) {
    const text = latin1FromBytes(key);
    if (!asked.has(text)) asked.set(text, { key, revisions: [] });
    asked.get(text)!.revisions.push(revision);
  }
  const budget = new Budget(() => 1000 * stepMs);
  const found = new Map<string, Set<number>>();
  for (const [text, search] of asked) {
    found.set(text, yield* revisionsThatChanged(store, search, budget));
  }
  return ({ key, revision }) => found.get(latin1FromBytes(key))!.has(revision);
}

function changeAuthorOf(author: string | undefined): ChangeAuthor {
  if (author === undefined) return unknown;
  if (author === endOfLease) return { kind: AuthorKind.LEASE, name: "" };
  return { kind: AuthorKind.USER, name: author };
}
