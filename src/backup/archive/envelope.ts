// The wrapping of every stored object: a checksum, or authenticated encryption. Both cover the object's name,
// so that no object can stand in for another.
//
//   plain:      "QBK2" "p"                          content     SHA-256
//   encrypted:  "QBK2" "e"  key id (8)  salt (32)   ciphertext  GCM tag (16)
//
// "P" and "E" stand for compressed content. Format 1, "QBK1", is only read. Its checksum and tag do not cover
// these five bytes.
import { createCipheriv, createDecipheriv, createHash, hkdfSync } from "node:crypto";
import type { Random } from "../../io/host/index.ts";

const headBytes = 5;
const headPattern = /^QBK(?:1[pe]|2[pePE])$/;
const [keyBytes, keyIdBytes, saltBytes, tagBytes, digestBytes] = [32, 8, 32, 16, 32];
/** A fixed nonce is safe, because each object has its own key, derived from its random salt. */
const nonce = Buffer.alloc(12);

/** An object is missing, or differs from what was written. */
export class DamagedObjectError extends Error {}
/** An object cannot be read with the configured encryption keys. */
export class KeyError extends Error {}
/** An object is encrypted with a key that the key file lacks. */
export class UnknownKeyError extends KeyError {}

export interface Sealer {
  readonly head: Uint8Array;
  update(piece: Uint8Array): Uint8Array;
  end(): Uint8Array;
}

/** Reads the lines of a key file, each a key in hex or base64. */
export function parseKeys(lines: readonly string[], file: string): Uint8Array[] {
  const advice = "create one with `openssl rand -hex 32`";
  if (lines.length === 0) throw new Error(`${file} contains no key: ${advice}`);
  return lines.map((line, at) => {
    if (/^[\da-f]{64}$/i.test(line)) return Buffer.from(line, "hex");
    if (/^[\w+/-]{43}=$/.test(line)) return Buffer.from(line, "base64");
    throw new Error(`key ${at + 1} of ${file} is not 32 bytes in hex or base64: ${advice}`);
  });
}

const keyIds = new WeakMap<Uint8Array, Buffer>();

/** Derives an ID that identifies a key without revealing it. Every encrypted object carries it. */
export function idOf(key: Uint8Array): Buffer {
  if (!keyIds.has(key))
    keyIds.set(key, Buffer.from(hkdfSync("sha256", key, "", "quorate backup key id", keyIdBytes)));
  return keyIds.get(key)!;
}

const objectKey = (key: Uint8Array, salt: Uint8Array): Buffer =>
  Buffer.from(hkdfSync("sha256", key, salt, "quorate backup object", keyBytes));

/** Returns the data that the checksum or the tag covers in addition to the content. */
const labelOf = (head: string, name: string): string =>
  head.startsWith("QBK1") ? name : `${head} ${name}`;

export function sealer(
  name: string,
  {
    key,
    random,
    isCompressed = false,
  }: { key: Uint8Array | undefined; random: Random; isCompressed?: boolean },
): Sealer {
  const kind = key === undefined ? "p" : "e";
  const head = `QBK2${isCompressed ? kind.toUpperCase() : kind}`;
  const label = labelOf(head, name);
  if (key === undefined) {
    const hash = createHash("sha256").update(`${label}\n`);
    const update = (piece: Uint8Array): Uint8Array => {
      hash.update(piece);
      return piece;
    };
    return { head: Buffer.from(head), update, end: () => hash.digest() };
  }
  const salt = new Uint8Array(saltBytes);
  random.fill(salt);
  const cipher = createCipheriv("aes-256-gcm", objectKey(key, salt), nonce).setAAD(
    Buffer.from(label),
  );
  return {
    head: Buffer.concat([Buffer.from(head), idOf(key), salt]),
    update: (piece) => cipher.update(piece),
    end: () => Buffer.concat([cipher.final(), cipher.getAuthTag()]),
  };
}

/** Verifies and decrypts a stored object. @throws DamagedObjectError, KeyError */
export function unseal(
  name: string,
  stored: Uint8Array,
  keys: readonly Uint8Array[],
): { content: Buffer; isCompressed: boolean } {
  const bytes = Buffer.from(stored.buffer, stored.byteOffset, stored.length);
  const [head, rest] = [bytes.toString("latin1", 0, headBytes), bytes.subarray(headBytes)];
  if (!headPattern.test(head))
    throw new DamagedObjectError(
      `${name} is damaged, or was written by a newer version of Quorate`,
    );
  const [label, isCompressed] = [labelOf(head, name), /[PE]$/.test(head)];
  if (/e$/i.test(head)) return { content: decrypt({ name, label }, rest, keys), isCompressed };
  // An attacker with write access to the store could otherwise replace an encrypted backup with a plain
  // one.
  if (keys.length > 0) throw new KeyError(`${name} is not encrypted: read it without a key file`);
  const content = rest.subarray(0, -digestBytes);
  const digest = createHash("sha256").update(`${label}\n`).update(content).digest();
  if (!digest.equals(rest.subarray(-digestBytes))) throw mismatch(name);
  return { content, isCompressed };
}

function decrypt(
  { name, label }: { name: string; label: string },
  bytes: Buffer,
  keys: readonly Uint8Array[],
): Buffer {
  const start = keyIdBytes + saltBytes;
  if (bytes.length < start + tagBytes) throw mismatch(name);
  if (keys.length === 0)
    throw new KeyError(`${name} is encrypted: specify the encryption key file`);
  const key = keys.find((each) => idOf(each).equals(bytes.subarray(0, keyIdBytes)));
  if (key === undefined)
    throw new UnknownKeyError(`${name} is encrypted with a key that is not in the key file`);
  const decipher = createDecipheriv(
    "aes-256-gcm",
    objectKey(key, bytes.subarray(keyIdBytes, start)),
    nonce,
  );
  decipher.setAAD(Buffer.from(label)).setAuthTag(bytes.subarray(-tagBytes));
  const content = decipher.update(bytes.subarray(start, -tagBytes));
  try {
    decipher.final();
  } catch {
    throw mismatch(name);
  }
  return content;
}

const mismatch = (name: string): DamagedObjectError =>
  new DamagedObjectError(`${name} is damaged: its checksum does not match`);
