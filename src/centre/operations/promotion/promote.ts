// Copies chosen keys from one environment or prefix to another, in one transaction.
import { equalBytes } from "../../../base/index.ts";
import type { ReadAtOptions } from "../../applications/index.ts";
import { checkSeparators, prefixesOfRoute } from "../../environments/index.ts";
import { keysDifferentSince, keysWrittenSince } from "../../history/index.ts";
import {
  type ChangeReview,
  type Finding,
  type Promotion,
  readPromotion,
  sourceKeysOf,
} from "../../review/index.ts";
import { escapeBytes, escapeText, keyCount, keyList } from "../../values/index.ts";
import type { Centre } from "../centre.ts";
import type { Refusal } from "../plan.ts";
import { type Choices, reviewChange } from "../reviewed-change.ts";
import { outdatedBy, planTransaction, type TransactionPlan } from "../transaction.ts";
import { type NamedRoute, readRoute } from "./route.ts";

interface Promoting extends Choices, Partial<Pick<ReadAtOptions, "limit">> {
  readonly route: NamedRoute;
  /** Keys without their prefix. */
  readonly names: readonly Uint8Array[];
  /** Also takes the differences that nobody is likely to want to keep. */
  readonly isBulk: boolean;
  /** A named key that the source lacks may be deleted. */
  readonly deletes: boolean;
  /** The user believes that `at` is still the present, so a later change of the source stops the promotion. */
  readonly expectsPresent?: boolean;
}

export interface PromotionPlan extends TransactionPlan {
  /** The target's own prefix. */
  readonly prefix: Uint8Array;
}

/** Guards against a typo in the source, after which every key would seem to exist only in the target. */
function refusalOfSource(
  { route, deletes }: Promoting,
  { named, isBulk, isSourceEmpty }: Promotion,
  { findings }: ChangeReview,
): Refusal | undefined {
  const source = route.kind === "prefixes" ? escapeBytes(route.source) : escapeText(route.source);
  if (isBulk && isSourceEmpty) return { kind: "impossible", reason: `${source} has no keys` };
  const surplus = findings.filter(({ kind }) => kind === "surplus-item");
  const deleted = [...named]
    .filter((each) => each.source === undefined)
    .map(({ targetKey }) => ({ key: targetKey }))
    .filter(({ key }) => !surplus.some((item) => equalBytes(item.key!, key)));
  if (deleted.length === 0 || deletes) return undefined;
  return {
    kind: "impossible",
    reason: `it would delete ${keyList(deleted)}, which ${source} does not have. Check the source. To delete keys that exist only in the target, add --delete`,
  };
}

const note = (kind: Finding["kind"], text: string): Finding => ({ kind, blocks: false, text });

export async function promote(centre: Centre, asked: Promoting): Promise<PromotionPlan> {
  const { etcd } = centre;
  const { at: shownAt, limit } = asked;
  const { route, options, unreadSecrets } = await readRoute(centre, asked.route, {
    at: shownAt,
    ...(limit && { limit }),
  });
  if (route.kind === "prefixes") checkSeparators(route);
  const promotion = await readPromotion(etcd, route, asked, options);
  const { at, leasedCount } = promotion;
  const prefix = prefixesOfRoute(route).target;
  const review = await reviewChange(
    centre,
    { kind: "promotion", promotion },
    { ...asked, targets: [prefix] },
  );
  const named = [...promotion.named];
  // A named key that is equal on both sides is not written, but the other keys may depend on its value.
  const equal = named
    .filter(({ result }) => result === "same")
    .map(({ targetKey }) => ({ key: targetKey }));
  const bothSides = named.flatMap(({ targetKey, sourceKey }) => [
    { key: targetKey },
    { key: sourceKey },
  ]);
  const changed =
    asked.expectsPresent === true && shownAt !== undefined
      ? await keysWrittenSince(etcd, bothSides, at)
      : await keysDifferentSince(etcd, review.changes.length > 0 ? equal : [], at);
  const findings: Finding[] = [];
  if (unreadSecrets.length > 0) {
    const prefixes = unreadSecrets.map(escapeText).join(" and ");
    findings.push(
      note("not-compared", `the secrets were not compared, because you may not read ${prefixes}`),
    );
  }
  if (asked.isBulk && leasedCount > 0)
    findings.push(note("left-out", `skipped ${keyCount(leasedCount)} with a lease`));
  if (asked.isRequest === true && equal.length > 0 && review.changes.length > 0)
    findings.push(
      note(
        "left-out",
        `the request leaves out keys that are already equal, and can be approved even if they change: ${keyList(equal)}`,
      ),
    );
  const refusal = refusalOfSource(asked, promotion, review) ?? outdatedBy(changed);
  const sourceOf = sourceKeysOf(promotion);
  const plan = await planTransaction(
    centre,
    { revision: at, review, sourceOf, takenAt: shownAt, findings, refusal },
    asked,
  );
  return { ...plan, prefix };
}
