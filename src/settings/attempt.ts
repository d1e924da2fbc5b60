// The keys with which the machines of an environment take a change in turns. They are in the statuses' folder.
//
//   FOLDER/~turn-LEASE      a place in the queue. The oldest keys have the turn.
//   FOLDER/~attempt-PLACE   a change that a machine tries or has tried. It has no lease, so it outlasts a crash.
//
// Their last part begins with a tilde, which tells a reader of statuses that they stand for no process.
import * as v from "valibot";
import { parseObject } from "./stored-json.ts";

export const turnsIn = (folder: string): string => `${folder}~turn-`;
export const attemptsIn = (folder: string): string => `${folder}~attempt-`;

const attemptBytesMax = 64 * 1024;

const attemptShape = v.object({
  /** The machine's name. */
  name: v.string(),
  /** The same for each renderer of one file, and another for each process of `run`. */
  place: v.string(),
  /** The same for all machines with the same program or file. Attempts of 0.11.0 have none. */
  role: v.optional(v.string()),
  /** The end of its key in the queue, or empty if it needed no turn. */
  turn: v.string(),
  /** The revision at which it read the settings. */
  revision: v.number(),
  /** The version of each of its sources, by a hash of the source's name, and of the definition. */
  sources: v.record(v.string(), v.string()),
  /** Identifies one start of a canary. */
  canary: v.optional(v.string()),
  /** The sources that have changed since its program was last healthy, as far as the machine knows. */
  changed: v.array(v.string()),
  /** The program was down before, and is not known to be healthy with other settings. So a failure proves nothing. */
  wasDown: v.boolean(),
  failed: v.boolean(),
  /** Its machine was stopped, or another one has found that it has vanished. It holds without this too. */
  interrupted: v.optional(v.boolean()),
});

export type Attempt = Readonly<v.InferOutput<typeof attemptShape>>;

/** A canary has its own key, so that it does not overwrite the failure of a stored change. */
export const attemptKeyOf = (folder: string, { place, canary }: Attempt): string =>
  attemptsIn(folder) + place + (canary === undefined ? "" : "-canary");

export const encodeAttempt = (attempt: Attempt): string =>
  JSON.stringify({ version: 1, ...attempt });

/** Returns undefined if it is not a valid attempt. */
export function parseAttempt(bytes: Uint8Array): Attempt | undefined {
  const parsed = bytes.length > attemptBytesMax ? undefined : parseObject(bytes);
  if (parsed === undefined || "problem" in parsed || parsed.fields["version"] !== 1)
    return undefined;
  const result = v.safeParse(attemptShape, parsed.fields);
  return result.success ? result.output : undefined;
}
