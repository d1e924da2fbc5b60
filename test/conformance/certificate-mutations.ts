// Changes one certificate of a chain at random. Mostly it is signed again, because otherwise the signature
// would refuse every change, and no other rule would be tried.
import { sign } from "node:crypto";
import type { RandomSource } from "../../src/base/index.ts";
import type { Made } from "../../src/io/x509/chains.fixture.ts";
import { type DerValue, encodeValues, firstIn, partsOf, valuesIn } from "../../src/io/x509/der.ts";

const octetString = 0x04;
/** Booleans, numbers, strings, times, lists and the kinds of alternative names. */
const someTags = [
  1, 2, 3, 4, 5, 6, 0x0c, 0x13, 0x17, 0x18, 0x30, 0x31, 0x81, 0x82, 0x86, 0x87, 0xa0, 0xa1,
];
const someOctets = [0, 1, 0x7f, 0x80, 0xff, ...Buffer.from('.*@:/ %\\"aA9')];

const pick = <Item>(random: RandomSource, items: readonly Item[]): Item =>
  items[random.below(items.length)]!;

/** An extension's value is DER inside an octet string. */
function childrenOf(value: DerValue): DerValue[] {
  try {
    return value.tag === octetString ? [...valuesIn(value.bytes)] : partsOf(value);
  } catch {
    return [];
  }
}

const descendantsOf = (value: DerValue): DerValue[] =>
  childrenOf(value).flatMap((child) => [child, ...descendantsOf(child)]);

/** Returns what stands in the place of a value: nothing, the value twice, a changed one, or a foreign one. */
function changed(value: DerValue, foreign: DerValue, random: RandomSource): DerValue[] {
  const octets = [...value.bytes];
  const at = random.below(octets.length + 1);
  const spliced = (count: number, ...more: number[]): DerValue[] => [
    { tag: value.tag, bytes: Uint8Array.from(octets.toSpliced(at, count, ...more)) },
  ];
  return pick(random, [
    [],
    [value, value],
    [foreign],
    [value, foreign],
    [{ ...value, tag: pick(random, someTags) }],
    [{ ...value, bytes: new Uint8Array(0) }],
    spliced(1),
    spliced(0, pick(random, someOctets)),
    spliced(1, pick(random, someOctets)),
    spliced(1, (octets[at] ?? 0) ^ (1 << random.below(8))),
  ]);
}

/** Changes one value somewhere below `value`. The last child is preferred, because it has the extensions. */
function mutated(value: DerValue, foreign: DerValue, random: RandomSource): DerValue {
  const children = childrenOf(value);
  const at = random.below(2) === 0 ? children.length - 1 : random.below(children.length);
  const child = children[at]!;
  const goesDeeper = childrenOf(child).length > 0 && random.below(8) > 0;
  const instead = goesDeeper ? [mutated(child, foreign, random)] : changed(child, foreign, random);
  return { tag: value.tag, bytes: encodeValues(children.toSpliced(at, 1, ...instead)) };
}

/** Returns the DER of a changed certificate. Values are also taken from `donor`. */
export function mutatedCertificate(
  { x509 }: Made,
  { issuer, donor }: { readonly issuer: Made | undefined; readonly donor: Made },
  random: RandomSource,
): Buffer {
  const whole = firstIn(x509.raw)!;
  const foreign = pick(random, descendantsOf(firstIn(donor.x509.raw)!));
  if (issuer === undefined || random.below(10) === 0)
    return encodeValues([mutated(whole, foreign, random)]);
  const [body, algorithm] = partsOf(whole);
  const changedBody = mutated(body!, foreign, random);
  const key = issuer.keys.privateKey;
  const digest = key.asymmetricKeyType === "ed25519" ? null : "sha256";
  const signature = sign(digest, encodeValues([changedBody]), key);
  const bits = { tag: 3, bytes: Buffer.concat([Buffer.of(0), signature]) };
  return encodeValues([{ ...whole, bytes: encodeValues([changedBody, algorithm!, bits]) }]);
}
