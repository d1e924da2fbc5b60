// What a machine goes back to: the last stored settings with which its program was healthy, with the canary that has
// passed on them. The program may have come to depend on that canary, so it stays for as long as its values are wanted.
import * as v from "valibot";
import { bytesFromLatin1, encodeUtf8, latin1FromBytes } from "../../base/index.ts";
import { parseObject } from "../../settings/index.ts";
import type { Target } from "./attempts.ts";
import type { PatchState, StateOfPatch } from "./patch-state.ts";
import { type Program, responds } from "./program.ts";

const bytesShape = v.pipe(v.string(), v.transform(bytesFromLatin1));

const savedShape = v.object({
  version: v.literal(1),
  canary: v.string(),
  revision: v.number(),
  sources: v.record(v.string(), v.string()),
  keyCounts: v.array(v.number()),
  content: bytesShape,
  patch: v.array(v.object({ key: bytesShape, value: v.optional(bytesShape) })),
});

function encodeCanary({ content, patch = [], ...rest }: Target): Uint8Array {
  const changes = patch.map(({ key, value }) => ({
    key: latin1FromBytes(key),
    value: value && latin1FromBytes(value),
  }));
  const saved = { version: 1, ...rest, content: latin1FromBytes(content), patch: changes };
  return encodeUtf8(JSON.stringify(saved));
}

function parseCanary(bytes: Uint8Array | undefined): Target | undefined {
  const parsed = bytes && parseObject(bytes);
  if (parsed === undefined || "problem" in parsed) return undefined;
  const result = v.safeParse(savedShape, parsed.fields);
  return result.success ? result.output : undefined;
}

export class LastGood {
  /** Never a canary. Until the program has been healthy, it is what the program started with. */
  stored: Uint8Array | undefined;
  /** The name of the last canary that has passed, on any stored settings. */
  passedName: string | undefined;
  #canary: Target | undefined;
  readonly #program: Program;

  constructor(program: Program) {
    this.#program = program;
  }

  get canary(): Target | undefined {
    return this.#canary;
  }

  get content(): Uint8Array | undefined {
    return this.#canary?.content ?? this.stored;
  }

  async load(): Promise<void> {
    const program = this.#program;
    const saved = await program.load("last-good");
    if (saved !== undefined) this.#canary = parseCanary(await program.load("canary"));
    this.passedName = this.#canary?.canary;
    this.stored = saved ?? (await program.inspect()).content;
    // An empty file that only sets the owner is nothing to go back to.
    if (this.stored?.length === 0 && !responds(await program.check())) this.stored = undefined;
  }

  /** Call it before the program gets other settings. */
  save(): Promise<void> {
    return this.#program.save("last-good", this.stored);
  }

  /** The program has these settings, and has stayed healthy with them. */
  async confirm(target: Target): Promise<void> {
    if (target.canary !== undefined) {
      this.#canary = target;
      this.passedName = target.canary;
      return this.#program.save("canary", encodeCanary(target));
    }
    this.stored = target.content;
    await this.#dropCanary();
    await this.#program.save("last-good", undefined);
  }

  /** Once its values are stored, a canary is part of the stored settings. One that has ended or failed is dropped. */
  async update(stateOf: StateOfPatch | undefined, failedName: string | undefined): Promise<void> {
    const canary = this.#canary;
    if (canary === undefined) return;
    const state: PatchState | undefined =
      canary.canary === failedName ? "ended" : stateOf?.(canary.patch ?? []);
    if (state === "stored") {
      this.stored = canary.content;
      await this.save();
    }
    if (state === "stored" || state === "ended") await this.#dropCanary();
  }

  #dropCanary(): Promise<void> {
    this.#canary = undefined;
    return this.#program.save("canary", undefined);
  }
}
