// The wrapping of every stored object: a checksum, or authenticated encryption. Both cover the object's name,
// so that no object can stand in for another.
//
//   plain:      "QBK1" "p"                          content     SHA-256
//   encrypted:  "QBK1" "e"  key id (8)  salt (32)   ciphertext  GCM tag (16)
import { createCipheriv, createDecipheriv, createHash, hkdfSync } from "node:crypto";
import type { Random } from "../../io/host/index.ts";

const plainHead = Buffer.from("QBK1p");
const encryptedHead = Buffer.from("QBK1e");
const [keyBytes, keyIdBytes, saltBytes, tagBytes, digestBytes] = [32, 8, 32, 16, 32];
/** Each object has a key of its own, derived from its salt, so one nonce serves all. */
const nonce = Buffer.alloc(12);

/** An object is missing, or differs from what was written. */
export class DamageError extends Error {}
/** The keys at hand do not fit an object. */
export class KeyError extends Error {}

export interface Sealer {
  readonly head: Uint8Array;
  update(piece: Uint8Array): Uint8Array;
  end(): Uint8Array;
}

/** Reads the lines of a key file, each a key in hex or base64. */
export function parseKeys(lines: readonly string[], file: string): Uint8Array[] {
  const advice = "make one with `openssl rand -hex 32`";
  if (lines.length === 0) throw new Error(`${file} holds no key: ${advice}`);
  return lines.map((line, at) => {
    if (/^[\da-f]{64}$/i.test(line)) return Buffer.from(line, "hex");
    if (/^[\w+/-]{43}=$/.test(line)) return Buffer.from(line, "base64");
    throw new Error(`key ${at + 1} of ${file} is not 32 bytes in hex or base64: ${advice}`);
  });
}

const idOf = (key: Uint8Array): Buffer =>
  Buffer.from(hkdfSync("sha256", key, "", "quorate backup key id", keyIdBytes));
const objectKey = (key: Uint8Array, salt: Uint8Array): Buffer =>
  Buffer.from(hkdfSync("sha256", key, salt, "quorate backup object", keyBytes));

export function sealer(name: string, key: Uint8Array | undefined, random: Random): Sealer {
  if (key === undefined) {
    const hash = createHash("sha256").update(`${name}\n`);
    const update = (piece: Uint8Array): Uint8Array => {
      hash.update(piece);
      return piece;
    };
    return { head: plainHead, update, end: () => hash.digest() };
  }
  const salt = new Uint8Array(saltBytes);
  random.fill(salt);
  const cipher = createCipheriv("aes-256-gcm", objectKey(key, salt), nonce).setAAD(
    Buffer.from(name),
  );
  return {
    head: Buffer.concat([encryptedHead, idOf(key), salt]),
    update: (piece) => cipher.update(piece),
    end: () => Buffer.concat([cipher.final(), cipher.getAuthTag()]),
  };
}

/** Returns the content. @throws DamageError, KeyError */
export function unseal(name: string, stored: Uint8Array, keys: readonly Uint8Array[]): Buffer {
  const bytes = Buffer.from(stored.buffer, stored.byteOffset, stored.length);
  const [head, rest] = [bytes.subarray(0, plainHead.length), bytes.subarray(plainHead.length)];
  if (head.equals(encryptedHead)) return decrypt(name, rest, keys);
  if (!head.equals(plainHead))
    throw new DamageError(`${name} is damaged, or a newer Quorate wrote it`);
  // An attacker with write access to the store could otherwise replace an encrypted backup with a plain
  // one.
  if (keys.length > 0) throw new KeyError(`${name} is not encrypted: read it without a key file`);
  const content = rest.subarray(0, -digestBytes);
  const digest = createHash("sha256").update(`${name}\n`).update(content).digest();
  if (!digest.equals(rest.subarray(-digestBytes))) throw mismatch(name);
  return content;
}

function decrypt(name: string, bytes: Buffer, keys: readonly Uint8Array[]): Buffer {
  const start = keyIdBytes + saltBytes;
  if (bytes.length < start + tagBytes) throw mismatch(name);
  if (keys.length === 0) throw new KeyError(`${name} is encrypted: name the encryption key file`);
  const key = keys.find((each) => idOf(each).equals(bytes.subarray(0, keyIdBytes)));
  if (key === undefined)
    throw new KeyError(`${name} is encrypted with a key that is not in the key file`);
  const decipher = createDecipheriv(
    "aes-256-gcm",
    objectKey(key, bytes.subarray(keyIdBytes, start)),
    nonce,
  );
  decipher.setAAD(Buffer.from(name)).setAuthTag(bytes.subarray(-tagBytes));
  const content = decipher.update(bytes.subarray(start, -tagBytes));
  try {
    decipher.final();
  } catch {
    throw mismatch(name);
  }
  return content;
}

const mismatch = (name: string): DamageError =>
  new DamageError(`${name} is damaged: its checksum does not match`);
