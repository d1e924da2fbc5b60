// The one place where stored values become data for a page or a terminal, and so where secrets are hidden.
import { type Application, readersOf } from "../applications/index.ts";
import { intersect, rangeOf, type RangeSet } from "../ranges/index.ts";
import {
  findSecrets,
  mask,
  maskedDifference,
  maskedDocument,
  secrecyAmong,
  type WriteOnlyRule,
} from "../secrets/index.ts";
import { difference, type DiffLine, type DiffSize } from "../values/index.ts";
import type { Centre } from "./centre.ts";

/** Two versions of a value. An undefined one is absent. */
interface Versions {
  /** All keys that have one of the versions. A secret stays hidden, even if its new name is harmless. */
  readonly keys: readonly Uint8Array[];
  readonly before?: Uint8Array | undefined;
  readonly after?: Uint8Array | undefined;
}

/**
 * The stored values are private, so no presenter can print one by mistake. Guessing what is secret is slow, and
 * a page shows only a few of a plan's keys, so it is done at the first use.
 */
export class ShownVersions {
  readonly #versions: Versions;
  readonly #isWriteOnly: WriteOnlyRule;
  readonly #applications: readonly Application[];
  readonly #showsSecrets: boolean;
  #secrecy: ReturnType<typeof secrecyAmong> | undefined;

  constructor(
    versions: Versions,
    isWriteOnly: WriteOnlyRule,
    centre: Pick<Centre, "showsSecrets">,
    applications: readonly Application[] = [],
  ) {
    this.#applications = applications;
    this.#versions = versions;
    this.#isWriteOnly = isWriteOnly;
    this.#showsSecrets = centre.showsSecrets;
  }

  get #guessed(): ReturnType<typeof secrecyAmong> {
    const { keys, before, after } = this.#versions;
    return (this.#secrecy ??= secrecyAmong(
      this.#applications,
      keys,
      [before, after],
      this.#isWriteOnly,
    ));
  }

  get kind(): "created" | "changed" | "deleted" {
    if (this.#versions.after === undefined) return "deleted";
    return this.#versions.before === undefined ? "created" : "changed";
  }

  /** The same versions in the other order. */
  get reversed(): ShownVersions {
    const { keys, before, after } = this.#versions;
    const centre = { showsSecrets: this.#showsSecrets };
    return new ShownVersions({ keys, before: after, after: before }, this.#isWriteOnly, centre);
  }

  /** One of the versions is a secret, or may contain one. */
  get isSecret(): boolean {
    return this.#guessed !== "none";
  }

  /** Says how much of `before` and `after` is a mask. */
  get hidden(): "none" | "part" | "whole" {
    return this.#showsSecrets ? "none" : this.#guessed;
  }

  get before(): Uint8Array | undefined {
    return this.#masked(this.#versions.before);
  }

  get after(): Uint8Array | undefined {
    return this.#masked(this.#versions.after);
  }

  difference(size: DiffSize): DiffLine[] {
    const { before, after } = this.#versions;
    const { hidden } = this;
    return hidden === "none"
      ? difference(before, after, size)
      : maskedDifference([before, after], size, hidden);
  }

  #masked(value: Uint8Array | undefined): Uint8Array | undefined {
    if (value === undefined || value.length === 0 || this.hidden === "none") return value;
    return Buffer.from(this.hidden === "whole" ? mask : maskedDocument(value));
  }
}

export type Show = (versions: Versions) => ShownVersions;

/** The keys or the ranges whose values are shown. */
type Shown = readonly { readonly key: Uint8Array }[] | { readonly ranges: RangeSet };

function applicationsOf(all: readonly Application[], shown: Shown): Application[] {
  if (!("ranges" in shown))
    return [
      ...new Set(shown.flatMap(({ key }) => readersOf(all, key)).map((each) => each.application)),
    ];
  const isShown = (prefix: string): boolean =>
    intersect(shown.ranges, rangeOf({ prefix })).length > 0;
  return all.filter(({ definition }) =>
    definition.environments.some(({ prefixes }) => prefixes.some(isShown)),
  );
}

interface ShowOptions {
  /** Set if earlier values are shown. Their names may have become secrets that are not listed yet. */
  readonly earlier?: Shown;
  /** Hides more, as a change does that publishes a schema. */
  readonly alsoHides?: WriteOnlyRule | undefined;
}

export async function readShow(
  centre: Centre,
  { earlier = [], alsoHides }: ShowOptions = {},
): Promise<Show> {
  const { etcd, known, secrets, permissions, signal } = await centre.knowledge();
  const { applications } = known;
  // Without the definitions and schemas, any value may be a secret.
  if (known.whyUnknown !== undefined)
    return (versions) => new ShownVersions(versions, () => true, centre);
  const found = await findSecrets(etcd, applicationsOf(applications, earlier), {
    permissions,
    signal,
  });
  const { hides } = secrets.with({ found });
  const isWriteOnly: WriteOnlyRule = (key, value) =>
    hides(key, value) || alsoHides?.(key, value) === true;
  return (versions) => new ShownVersions(versions, isWriteOnly, centre, applications);
}
