// The names and values of a scenario. They come from short lists, so that steps meet each other.
import { fc } from "../../support/fast-check.ts";
import { ownPrefix, type Settings, start } from "./steps.ts";

export type Arbitrary<Value> = fc.Arbitrary<Value>;

export const oneOf = fc.constantFrom;
export const weighted = <Value>(...choices: [number, Arbitrary<Value>][]): Arbitrary<Value> =>
  fc.oneof(...choices.map(([weight, arbitrary]) => ({ weight, arbitrary })));
export const sometimes = <Value>(
  percent: number,
  value: Arbitrary<Value>,
): Arbitrary<Value | undefined> =>
  weighted<Value | undefined>([100 - percent, fc.constant(undefined)], [percent, value]);
export const flag = (percent: number): Arbitrary<true | undefined> =>
  sometimes(percent, fc.constant(true));

/** A record without its undefined fields. */
export const shape = <Shape>(fields: Record<string, Arbitrary<unknown>>): Arbitrary<Shape> =>
  fc.record(fields).map((value) => JSON.parse(JSON.stringify(value)) as Shape);

const long = "12345678901234567890";
const awkward = oneOf(
  '"007"',
  '"12"',
  "12",
  '"true"',
  "true",
  "null",
  '""',
  "1.10",
  long,
  '"pa$word"',
  '"a b"',
  '["a",1]',
  `[${long}]`,
);
const host = oneOf('"db.prod.internal"', '"db.staging.internal"', '"db.new.internal"');
/** Each secret is a unique text, so a search for it decides whether it has leaked. */
const secret = weighted(
  [6, fc.nat(999_999).map((number) => `"hush-${number}-x"`)],
  [1, oneOf('""', "null")],
);

/** The names, with their weights and values. */
const names: Readonly<Record<string, readonly [number, Arbitrary<string>]>> = {
  pool: [4, oneOf("5", "20", "40", "500", '"ten"')],
  zip: [5, awkward],
  level: [3, awkward],
  "max-size": [1, awkward],
  max_size: [1, oneOf("1", "2")],
  "db/host": [3, host],
  "db.host": [1, host],
  db: [1, oneOf('"main"')],
  "nodes[]": [3, oneOf('["a"]', '["a","b"]', '["c","7",8]')],
  "db/password": [3, secret],
  nodes: [1, oneOf('["a"]')],
  licence: [2, secret],
  "api/token": [2, secret],
};
export const secretNames = ["db/password", "licence", "api/token"];

export const name = weighted(
  ...Object.entries(names).map(([each, [weight]]): [number, Arbitrary<string>] => [
    weight,
    oneOf(each),
  ]),
);
export const fileWith = (names_: Arbitrary<string>): Arbitrary<Settings> =>
  fc
    .uniqueArray(
      names_.chain((each) => fc.tuple(fc.constant(each), names[each]![1])),
      {
        minLength: 1,
        maxLength: 4,
        selector: ([each]) => each.replace(".", "/"),
      },
    )
    .map((entries) => Object.fromEntries(entries));
export const file = fileWith(name);
export const env = weighted([3, oneOf("staging")], [4, oneOf("prod")], [1, oneOf("prod-eu")]);
export const key = fc
  .tuple(
    env,
    name.filter((each) => !each.endsWith("[]")),
  )
  .map(([of, each]) => ownPrefix(of) + each);

export const startKey = oneOf(...Object.keys(start.keys));
export const answer = sometimes(80, oneOf("takes", "refuses", "refuses"));
