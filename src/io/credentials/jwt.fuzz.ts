// Fuzzes JWT verification: a modified token must never be accepted, and must never cause an
// exception.
import { assert, type RandomSource, seededRandom } from "../../base/index.ts";
import { jwtMethod, signJwt, verifyJwt } from "./jwt.ts";

const method = jwtMethod("HS256")!;
const key = new TextEncoder().encode("a secret of thirty-two octets....");
const alphabet = Buffer.from("abcXYZ019-_.=+/ {}");

function mutated(random: RandomSource, token: string): string {
  let bytes = Buffer.from(token);
  for (let change = random.below(4); change > 0; change--) {
    const at = random.below(bytes.length);
    const kind = random.below(4);
    if (kind === 0) bytes[at] = alphabet[random.below(alphabet.length)]!;
    else if (kind === 1) bytes[at] = random.below(256);
    else if (kind === 2) bytes = bytes.subarray(0, at + 1);
    else bytes = Buffer.concat([bytes.subarray(0, at), bytes.subarray(random.below(at + 1))]);
  }
  return bytes.toString("latin1");
}

/**
 * Returns a token with a forged header and body, and either no signature or that of another token.
 */
function forged(random: RandomSource): string {
  const heads = [
    '{"alg":"none"}',
    '{"alg":"HS512"}',
    '{"alg":["HS256"]}',
    "null",
    '{"alg":"HS256"}',
  ];
  const bodies = ["[]", "1", '{"username":"root","revision":1e400}', "{", "\u0000"];
  const encoded = (text: string): string => Buffer.from(text).toString("base64url");
  const head = encoded(heads[random.below(heads.length)]!);
  const body = encoded(bodies[random.below(bodies.length)]!);
  const [, , signature = ""] = signJwt(method, key, { username: "root" }).split(".");
  return [`${head}.${body}.`, `${head}.${body}.${signature}`, `${head}.${body}`][random.below(3)]!;
}

/** The HS256 key with which the valid tokens are signed. */
export const fuzzedJwtKey = key;

/** Returns a valid token for alice, and a mutated or forged token to try in its place. */
export function tokenInput(seed: number): { readonly good: string; readonly token: string } {
  const random = seededRandom(seed);
  const good = signJwt(method, key, { username: "alice", revision: random.below(1000) });
  return { good, token: random.below(5) === 0 ? forged(random) : mutated(random, good) };
}

export const isJwtAccepted = (token: string): boolean =>
  verifyJwt(method, key, token) !== undefined;

/**
 * Returns "in" if the token was accepted and "out" if not. Throws if an invalid token was accepted.
 */
export function fuzzToken(seed: number): "in" | "out" {
  const { good, token } = tokenInput(seed);
  const claims = verifyJwt(method, key, token);
  // The last base64 character of a signature has unused bits, so it may differ in a valid token.
  const isGood = token.slice(0, -1) === good.slice(0, -1) && token.length === good.length;
  assert(claims === undefined || isGood, `seed ${seed}: ${token} is nobody's`);
  return claims === undefined ? "out" : "in";
}

export function fuzzTokens(first: number, rounds: number): ReadonlyMap<string, number> {
  const ends = new Map<string, number>();
  for (let seed = first; seed < first + rounds; seed++) {
    const end = fuzzToken(seed);
    ends.set(end, (ends.get(end) ?? 0) + 1);
  }
  return ends;
}
