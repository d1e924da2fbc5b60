// Turns an intent into the changes that it needs: with the types of the schemas, the other items of a list,
// secrets in their place, and the marks of types.
import { equalBytes, latin1FromBytes, unreachable } from "../../base/index.ts";
import { keysMax, settingKeyOf, storedTypeOf, typeNames } from "../../settings/index.ts";
import { allowedTypesIn, keyNameIn, readersOf, withSchemaTypes } from "../applications/index.ts";
import { type Change, isSameState } from "../changes/index.ts";
import { foldMarkChanges, withMarkChanges } from "../type-marks/index.ts";
import { escapeBytes } from "../values/index.ts";
import { RefusedWrite, whyTooLarge } from "../writes/index.ts";
import { withoutIdleMarks } from "./applied/idle-marks.ts";
import { draftOfFiles } from "./files.ts";
import type { Finding, ReviewDraft } from "./finding.ts";
import { type Intent, isFromFile, type Proposal } from "./intent.ts";
import { currentOf, withCopiedItems } from "./lists.ts";
import { draftOfPromotion, type Promotion, sourceKeysOf } from "./promotion.ts";
import { unrestorableChanges } from "./restored-secrets.ts";
import { withListsMerged } from "./secret-lists.ts";
import { type PlacedDraft, type Placement, withSecretsPlaced } from "./secret-placement.ts";
import type { Snapshot } from "./snapshot.ts";
import { StoredNames } from "./stored-names.ts";

function withTypes(draft: ReviewDraft, snapshot: Snapshot): ReviewDraft {
  const asked = draft.changes.map(({ key, wanted }) => ({
    key,
    value: wanted?.value,
    type: wanted?.type,
  }));
  const { writes, retyped } = withSchemaTypes(asked, allowedTypesIn(snapshot));
  const findings = retyped.map(({ key, from, to }): Finding => ({
    kind: "retyped",
    key,
    blocks: false,
    text: `${escapeBytes(key)} is stored as ${typeNames[to]} and not as ${typeNames[from]}, as the schema says`,
  }));
  return {
    changes: draft.changes.map((change, at) => ({
      ...change,
      wanted: change.wanted && { ...change.wanted, type: writes[at]!.type },
    })),
    findings: [...draft.findings, ...findings],
  };
}

function placementOf(
  snapshot: Snapshot,
  { proposal, answers, isRequest, overwrites }: Intent,
): Placement {
  const { kind } = proposal;
  return {
    snapshot,
    answers,
    isRequest,
    overwrites,
    isFromFile: isFromFile(proposal),
    ifAbsent: kind === "import" && proposal.ifAbsent === true,
    isComplete: kind === "files",
    mayMove: kind !== "final" && kind !== "requested",
    asks: kind !== "requested",
    ...(kind === "promotion" && { sourceOf: sourceKeysOf(proposal.promotion) }),
    ...(kind === "final" && { sourceOf: proposal.sourceOf }),
  };
}

/** Returns a change that keeps the value for each of these keys that the user names as a secret, so that it moves. */
function namedSecrets(
  keys: readonly Uint8Array[],
  snapshot: Snapshot,
  { answers }: Intent,
): Change[] {
  const named = keys.flatMap((key) => {
    const reader = readersOf(snapshot.known.applications, key).find(
      ({ prefix }) => answers(keyNameIn(prefix, key) ?? "", { key }) === "secret",
    );
    return reader === undefined ? [] : [{ key, reader }];
  });
  const names = new StoredNames(snapshot, named);
  return named.flatMap(({ key, reader }) =>
    names
      .knownIn(reader, reader.prefix, keyNameIn(reader.prefix, key) ?? "")
      .filter((stored) => equalBytes(stored.key, key))
      .map((stored) => {
        const wanted = { value: stored.value, lease: stored.lease, type: storedTypeOf(stored) };
        return { key, current: currentOf(stored), wanted };
      }),
  );
}

/** The checks of a change that is far too large would take minutes. The exact limits are checked after them. */
function checkCount({ changes }: ReviewDraft): void {
  if (changes.length <= 2 * keysMax) return;
  const differing = changes.filter(({ current, wanted }) => !isSameState(current, wanted));
  if (differing.length > 2 * keysMax)
    throw new RefusedWrite(`one change ${whyTooLarge(differing)}`);
}

type ProposalOf<Kind> = Extract<Proposal, { kind: Kind }>;

function ofFiles(
  snapshot: Snapshot,
  intent: Intent,
  { files, changes }: ProposalOf<"files">,
): PlacedDraft {
  const given = draftOfFiles(snapshot, files, intent);
  if (intent.isOneTransaction) checkCount(given);
  const placed = withSecretsPlaced(withTypes(given, snapshot), placementOf(snapshot, intent));
  const marked = withoutIdleMarks(withMarkChanges(snapshot.marks, placed.changes));
  return { ...placed, changes: [...marked, ...changes] };
}

function ofPromotion(snapshot: Snapshot, intent: Intent, promotion: Promotion): PlacedDraft {
  const { dropped, ...chosen } = draftOfPromotion(promotion, {
    known: snapshot.known,
    isWriteOnly: snapshot.secrets.hides,
  });
  checkCount(chosen);
  const typed = withTypes(chosen, snapshot);
  const equal = [...promotion.named]
    .filter(({ result }) => result === "same")
    .map(({ targetKey }) => targetKey);
  const changes = [...typed.changes, ...namedSecrets(equal, snapshot, intent)];
  const placed = withSecretsPlaced(
    withCopiedItems({ ...typed, changes }, snapshot, dropped),
    placementOf(snapshot, intent),
  );
  return { ...placed, changes: withMarkChanges(snapshot.marks, placed.changes) };
}

/** The planned changes stay as they are, with their marks, unless they have been replaced. */
function ofPlanned(
  snapshot: Snapshot,
  intent: Intent,
  proposal: ProposalOf<"edit" | "import">,
): PlacedDraft {
  const changes = proposal.kind === "import" ? withListsMerged(proposal.changes) : proposal.changes;
  const unchanged =
    proposal.kind === "import" ? namedSecrets(proposal.kept ?? [], snapshot, intent) : [];
  const settings = [...foldMarkChanges(changes), ...unchanged];
  const start = { changes: settings, findings: [] };
  const whole = proposal.kind === "edit" ? withCopiedItems(start, snapshot, new Set()) : start;
  const draft = withSecretsPlaced(whole, placementOf(snapshot, intent));
  const planned = new Set(settings);
  const added = draft.changes.filter((each) => !planned.has(each));
  if (added.length === 0 && draft.changes.length === settings.length) return { ...draft, changes };
  const kept = new Set(
    draft.changes.filter((each) => planned.has(each)).map(({ key }) => latin1FromBytes(key)),
  );
  const isKept = ({ key }: Change): boolean =>
    [key, settingKeyOf(key)].some((each) => kept.has(latin1FromBytes(each)));
  return {
    ...draft,
    changes: [...changes.filter(isKept), ...withMarkChanges(snapshot.marks, added)],
  };
}

export function complete(snapshot: Snapshot, intent: Intent): PlacedDraft {
  const { proposal } = intent;
  switch (proposal.kind) {
    case "files":
      return ofFiles(snapshot, intent, proposal);
    case "promotion":
      return ofPromotion(snapshot, intent, proposal.promotion);
    case "edit":
    case "import":
      return ofPlanned(snapshot, intent, proposal);
    case "final":
    case "requested": {
      const draft = { changes: foldMarkChanges(proposal.changes), findings: [] };
      return {
        ...withSecretsPlaced(draft, placementOf(snapshot, intent)),
        changes: proposal.changes,
      };
    }
    case "restore": {
      const leftOut = unrestorableChanges(snapshot, proposal);
      return {
        changes: proposal.changes.filter((each) => !leftOut.has(each)),
        findings: [],
        unlisted: [],
      };
    }
    default:
      return unreachable(proposal);
  }
}
