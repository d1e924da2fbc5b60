// Signs and verifies compact JSON Web Tokens (RFC 7519, 7515) with node:crypto. Applying an entry needs
// the result synchronously, and the JWT libraries are asynchronous.
import {
  constants,
  createHmac,
  type KeyObject,
  sign as signWith,
  timingSafeEqual,
  verify as verifyWith,
} from "node:crypto";

export type JwtFamily = "RS" | "PS" | "ES" | "HS" | "EdDSA";

export interface JwtMethod {
  /** `RS256`, `EdDSA`: the `alg` of RFC 7518. */
  readonly name: string;
  readonly family: JwtFamily;
  /** Node's name of the hash. Undefined for EdDSA, which has a fixed one. */
  readonly hash: string | undefined;
}

/** The methods of --auth-token's sign-method; undefined for an unknown name. */
export function jwtMethod(name: string): JwtMethod | undefined {
  if (name === "EdDSA") return { name, family: "EdDSA", hash: undefined };
  const [, family, bits] = /^(RS|PS|ES|HS)(256|384|512)$/.exec(name) ?? [];
  if (family === undefined) return undefined;
  return { name, family: family as JwtFamily, hash: `sha${bits}` };
}

/** A secret for HS. For other methods, a private key for signing or a public key for verifying. */
export type JwtKey = KeyObject | Uint8Array;

function optionsOf(method: JwtMethod, key: KeyObject, saltLength: number) {
  if (method.family === "PS") {
    return { key, padding: constants.RSA_PKCS1_PSS_PADDING, saltLength };
  }
  return { key, dsaEncoding: "ieee-p1363" as const };
}

function signatureOf(method: JwtMethod, key: JwtKey, text: string): Buffer {
  if (key instanceof Uint8Array) return createHmac(method.hash!, key).update(text).digest();
  const options = optionsOf(method, key, constants.RSA_PSS_SALTLEN_DIGEST);
  return signWith(method.hash, Buffer.from(text), options);
}

function isSignedBy(method: JwtMethod, key: JwtKey, text: string, signature: Buffer): boolean {
  if (key instanceof Uint8Array) {
    const expected = createHmac(method.hash!, key).update(text).digest();
    return signature.length === expected.length && timingSafeEqual(signature, expected);
  }
  const options = optionsOf(method, key, constants.RSA_PSS_SALTLEN_AUTO);
  return verifyWith(method.hash, Buffer.from(text), options, signature);
}

const encoded = (value: unknown): string =>
  Buffer.from(JSON.stringify(value)).toString("base64url");

export function signJwt(method: JwtMethod, key: JwtKey, claims: object): string {
  const text = `${encoded({ alg: method.name, typ: "JWT" })}.${encoded(claims)}`;
  return `${text}.${signatureOf(method, key, text).toString("base64url")}`;
}

const segment = /^[A-Za-z0-9_-]*$/;
type Claims = Readonly<Record<string, unknown>>;

/** Go's encoding/json rejects numbers that do not fit into a float64. */
function finite(_name: string, value: unknown): unknown {
  if (value === Infinity || value === -Infinity) throw new RangeError("a number out of range");
  return value;
}

function objectIn(part: string): Claims | undefined {
  try {
    const text = new TextDecoder("utf-8", { fatal: true }).decode(Buffer.from(part, "base64url"));
    const value: unknown = JSON.parse(text, finite);
    const isObject = typeof value === "object" && value !== null && !Array.isArray(value);
    return isObject ? (value as Claims) : undefined;
  } catch {
    return undefined;
  }
}

/**
 * Returns the claims if the token was signed with this key and method, and otherwise undefined. The
 * token's own header (`alg`, `jwk`, `kid`, `x5u`) never selects the method or the key.
 */
export function verifyJwt(method: JwtMethod, key: JwtKey, token: string): Claims | undefined {
  const parts = token.split(".");
  const [head = "", body = "", signature = ""] = parts;
  if (parts.length !== 3 || !parts.every((part) => segment.test(part) && part.length % 4 !== 1)) {
    return undefined;
  }
  if (objectIn(head)?.["alg"] !== method.name) return undefined;
  const claims = objectIn(body);
  if (claims === undefined) return undefined;
  try {
    const bytes = Buffer.from(signature, "base64url");
    return isSignedBy(method, key, `${head}.${body}`, bytes) ? claims : undefined;
  } catch {
    // The signature has the wrong format for this key.
    return undefined;
  }
}
