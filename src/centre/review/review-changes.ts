// Reads a snapshot, and decides. A changed definition is not a setting, and has a review of its own.
import { definitionKeyOf } from "../../settings/index.ts";
import { checkApplicationsKnown, PrefixReader, withinTime } from "../applications/index.ts";
import type { ReviewContext } from "./context.ts";
import { decide, type Decision } from "./decide.ts";
import { writtenDefinitionFindings } from "./definition.ts";
import type { Intent } from "./intent.ts";
import { readSnapshot, type Snapshot } from "./snapshot.ts";
import { unmaskedFindings } from "./unmasked.ts";

export interface ChangeReview extends Decision {
  readonly snapshot: Snapshot;
}

/** Returns a reader at the present revision. Without an application, nothing is read. */
export async function openReader({
  etcd,
  known,
  permissions,
  signal,
}: ReviewContext): Promise<PrefixReader> {
  const [first] = known.applications;
  const page =
    first && (await etcd.list(definitionKeyOf(first.name), { keysOnly: true, signal }).first());
  return new PrefixReader(etcd, { at: page?.revision ?? 0, permissions, signal });
}

/** A promotion may come from an old comparison, but it takes effect on the settings as they are now. */
async function readerFor(context: ReviewContext, { proposal }: Intent): Promise<PrefixReader> {
  const present = await openReader(context);
  const compared = proposal.kind === "promotion" ? proposal.promotion.reader : undefined;
  return compared?.at === present.at ? compared : present;
}

/**
 * Uses the schemas and settings as they are now, so call it again at a confirmation or an approval.
 * `opened` is the reader with which the caller has made the intent.
 */
export async function reviewChanges(
  context: ReviewContext,
  intent: Intent,
  opened?: PrefixReader,
): Promise<ChangeReview> {
  const { known, permissions, signal } = context;
  const { proposal } = intent;
  const isRestore = proposal.kind === "restore";
  if (!isRestore) checkApplicationsKnown(known, "review the change");
  const reader = opened ?? (await readerFor(context, intent));
  const snapshot = await readSnapshot(context, intent, reader);
  const decision = await withinTime((run) => decide(snapshot, intent, run));
  const isReviewed = proposal.kind === "final" && proposal.isDefinitionReviewed === true;
  const options = { at: reader.at, permissions, signal, isRestore };
  const ofDefinitions = isReviewed
    ? []
    : await writtenDefinitionFindings(context, decision.changes, options);
  const findings = [
    ...decision.findings,
    ...ofDefinitions.map((each) => ({ ...each, blocks: each.blocks && !isRestore })),
    ...(await unmaskedFindings(known, decision.changes, reader)),
  ].sort((a, b) => Number(b.blocks) - Number(a.blocks));
  return { ...decision, findings, snapshot };
}
