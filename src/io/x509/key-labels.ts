// Go reads a key by its content, whatever its PEM label says, and OpenSSL by its label. Programs that make their own
// keys often write a wrong one, such as "RSA PUBLIC KEY" above a SubjectPublicKeyInfo.
import { firstIn, partsOf, tags } from "./der.ts";

const keyBlock =
  /^-----BEGIN ((?:[A-Z\d]+ )?(PRIVATE|PUBLIC) KEY)-----$([\sA-Za-z\d+/=]*)^-----END \1-----/gm;

function labelOf(kind: string, der: Uint8Array): string | undefined {
  const [first, second] = partsOf(firstIn(der)).map(({ tag }) => tag);
  if (kind === "PUBLIC") return first === tags.sequence ? "PUBLIC KEY" : "RSA PUBLIC KEY";
  // An encrypted key begins with its algorithm, and the others with a version.
  if (first !== tags.integer) return undefined;
  if (second === tags.sequence) return "PRIVATE KEY";
  return second === tags.integer ? "RSA PRIVATE KEY" : "EC PRIVATE KEY";
}

/** Gives each key in this PEM the label of its content. All else stays. */
export function withKeyLabels(pem: Uint8Array): Buffer {
  const relabel = (block: string, label: string, kind: string, base64: string): string => {
    try {
      return block.replaceAll(label, labelOf(kind, Buffer.from(base64, "base64")) ?? label);
    } catch {
      // It is not DER. Whoever parses the key will say so.
      return block;
    }
  };
  return Buffer.from(Buffer.from(pem).toString("latin1").replaceAll(keyBlock, relabel), "latin1");
}
