// The one place where stored values become data for a page or a terminal, and so where secrets are hidden.
import type { Application } from "../applications/index.ts";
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
import { applicationsOf, type Earlier, pastOf } from "./earlier-values.ts";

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
    const versions = { keys, before: after, after: before };
    return new ShownVersions(versions, this.#isWriteOnly, centre, this.#applications);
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

interface ShowOptions {
  /** Set if earlier values are shown. Their names may have become secrets that nobody has listed. */
  readonly earlier?: Earlier;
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
  const readers = applicationsOf(applications, earlier);
  const past = await pastOf(centre, readers, earlier);
  const found = await findSecrets(etcd, readers, { permissions, signal, past });
  const { hides } = secrets.with({ found });
  const isWriteOnly: WriteOnlyRule = (key, value) =>
    hides(key, value) || alsoHides?.(key, value) === true;
  return (versions) => new ShownVersions(versions, isWriteOnly, centre, applications);
}
