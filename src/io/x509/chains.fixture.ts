// Chains of certificates, each with Go's verdict. Tests compare that verdict with ours, and with Go's programs.
import { constants, generateKeyPairSync, type KeyObject, sign, X509Certificate } from "node:crypto";
import { encodeValues } from "./der.ts";

interface KeyPair {
  readonly publicKey: KeyObject;
  readonly privateKey: KeyObject;
}

type Part = Uint8Array | string;

/** Strings are hex. */
function der(tag: number, ...parts: readonly Part[]): Buffer {
  const bytes = Buffer.concat(
    parts.map((part) => (typeof part === "string" ? Buffer.from(part, "hex") : part)),
  );
  return encodeValues([{ tag, bytes }]);
}
const seq = (...parts: readonly Part[]): Buffer => der(0x30, ...parts);
const text = (tag: number, value: string): Buffer => der(tag, Buffer.from(value));
const nameOf = (name: string): Buffer => seq(der(0x31, seq(der(6, "550403"), text(0x0c, name))));
const critical = (id: string, value: Part): Buffer => seq(der(6, id), "0101ff", der(4, value));
const isCa = (pathLength = ""): Buffer => critical("551d13", seq("0101ff", pathLength));
const keyUsage = (bits: string): Buffer => critical("551d0f", der(3, bits));
const usage = (id: string): Buffer => critical("551d25", seq(der(6, id)));
const names = (...more: Buffer[]): Buffer =>
  critical("551d11", seq(der(0x87, "7f000001"), ...more));
const permits = (name: Buffer): Buffer => critical("551d1e", seq(der(0xa0, seq(name))));
const excludes = (name: Buffer): Buffer => critical("551d1e", seq(der(0xa1, seq(name))));
const dns = (name: string): Buffer => text(0x82, name);
const ec = (namedCurve = "P-256"): KeyPair => generateKeyPairSync("ec", { namedCurve });
const rsa = (modulusLength: number): KeyPair => generateKeyPairSync("rsa", { modulusLength });

const sha256 = seq(der(6, "608648016503040201"), "0500");
const pssWithSalt = (bytes: string): Buffer =>
  seq(
    der(6, "2a864886f70d01010a"),
    seq(
      der(0xa0, sha256),
      der(0xa1, seq(der(6, "2a864886f70d010108"), sha256)),
      `a2030201${bytes}`,
    ),
  );
const algorithms = {
  ec: seq(der(6, "2a8648ce3d040302")),
  sha1: seq(der(6, "2a8648ce3d0401")),
  rsa: seq(der(6, "2a864886f70d01010b"), "0500"),
  pss: pssWithSalt("20"),
  longSalt: pssWithSalt("40"),
  ed25519: seq(der(6, "2b6570")),
};

interface Template {
  /** Without any, the certificate has version 1. */
  readonly extensions?: readonly Buffer[];
  readonly keys?: KeyPair;
  readonly years?: readonly [from: number, to: number];
  readonly algorithm?: keyof typeof algorithms;
  readonly serial?: string;
}

export interface Made {
  readonly name: string;
  readonly keys: KeyPair;
  readonly x509: X509Certificate;
}

function make(name: string, template: Template, issuer?: Made): Made {
  const { extensions = [], keys = ec(), years = [2000, 2200], serial = "01" } = template;
  const key = (issuer?.keys ?? keys).privateKey;
  const algorithm = template.algorithm ?? (key.asymmetricKeyType as keyof typeof algorithms);
  const timeOf = (year: number): Buffer =>
    text(year < 2050 ? 0x17 : 0x18, `${year}0101000000Z`.slice(year < 2050 ? 2 : 0));
  const body = seq(
    extensions.length > 0 ? "a003020102" : "",
    der(2, serial),
    algorithms[algorithm],
    nameOf(issuer?.name ?? name),
    seq(...years.map(timeOf)),
    nameOf(name),
    keys.publicKey.export({ format: "der", type: "spki" }),
    extensions.length > 0 ? der(0xa3, seq(...extensions)) : "",
  );
  const digest = algorithm === "ed25519" ? null : algorithm === "sha1" ? "sha1" : "sha256";
  const padding = (algorithm === "pss" || algorithm === "longSalt") && {
    padding: constants.RSA_PKCS1_PSS_PADDING,
    saltLength: algorithm === "pss" ? 32 : 64,
  };
  const signature = der(3, "00", sign(digest, body, { key, ...padding }));
  return { name, keys, x509: new X509Certificate(seq(body, algorithms[algorithm], signature)) };
}

export const makeCa = (name: string, template: Template = {}, issuer?: Made): Made =>
  make(name, { extensions: [isCa()], ...template }, issuer);
/** It is valid for 127.0.0.1, as a server and as a client. */
export const makeLeaf = (issuer: Made | undefined, template: Template = {}): Made =>
  make("leaf", { extensions: [names()], ...template }, issuer);

export const pemOf = (chain: readonly Made[]): string =>
  chain.map(({ x509 }) => x509.toString()).join("");
export const keyOf = ({ keys }: Made): string =>
  String(keys.privateKey.export({ format: "pem", type: "pkcs8" }));

/** Each entry has a reason code. The signature is fake, because etcd does not check it. */
export function revocationList(serials: readonly string[]): Buffer {
  const time = text(0x17, "200101000000Z");
  const reason = seq(seq(der(6, "551d15"), der(4, "0a0101")));
  const entries = Buffer.concat(serials.map((serial) => seq(der(2, serial), time, reason)));
  return seq(
    seq("020101", algorithms.ec, nameOf("ca"), time, seq(entries)),
    algorithms.ec,
    der(3, "0000"),
  );
}

export interface ChainCase {
  readonly name: string;
  readonly isAccepted: boolean;
  readonly sent: readonly Made[];
}

const accepted = (name: string, ...sent: Made[]): ChainCase => ({ name, isAccepted: true, sent });
const refused = (name: string, ...sent: Made[]): ChainCase => ({ name, isAccepted: false, sent });

/** All cases share one list of trusted certificates. None has a key identifier. */
export function chainCases(): { trusted: Made[]; cases: ChainCase[] } {
  const trusted: Made[] = [];
  const cases: ChainCase[] = [];
  const trust = (made: Made): Made => (trusted.push(made), made);
  const root = (template: Template = {}): Made => trust(makeCa(`root ${trusted.length}`, template));
  const accept = (name: string, ...sent: Made[]): void => void cases.push(accepted(name, ...sent));
  const refuse = (name: string, ...sent: Made[]): void => void cases.push(refused(name, ...sent));
  const ca = root();
  const via = (template: Template, issuer = ca): Made[] => {
    const between = makeCa("between", template, issuer);
    return [makeLeaf(between), between];
  };
  const leafWith = (extension: Buffer): Made => makeLeaf(ca, { extensions: [names(), extension] });
  const expired = { years: [1999, 2001] } as const;

  accept("plain", makeLeaf(ca));
  accept("with its root", makeLeaf(ca), ca);
  accept("with an intermediate", ...via({}));
  accept("trusted intermediate", makeLeaf(trust(makeCa("trusted", {}, makeCa("unknown")))));
  accept("trusted leaf", trust(makeLeaf(makeCa("unknown"))));
  accept("trusted self-signed leaf", trust(makeLeaf(undefined)));
  for (const age of ["old", "new"]) {
    accept(`${age} CA of one name`, makeLeaf(trust(makeCa("rotated", { keys: rsa(2048) }))));
  }
  const lapsed = root(expired);
  accept("renewed root", makeLeaf(trust(makeCa(lapsed.name, { keys: lapsed.keys }))));
  const upper = makeCa("upper", {}, ca);
  const lower = makeCa("lower", {}, upper);
  accept("out of order", makeLeaf(lower), upper, makeCa("stray"), lower);
  accept("cross-signed", makeLeaf(upper), makeCa("upper", { keys: upper.keys }), upper);
  const impostor = makeCa(ca.name);
  refuse("another CA of a trusted name", makeLeaf(impostor), impostor);
  refuse("another CA of an intermediate's name", makeLeaf(makeCa("upper")), upper);
  refuse("before a trusted certificate", makeLeaf(undefined), makeLeaf(ca), ca);
  refuse("missing intermediate", makeLeaf(lower), lower);
  const loop = makeCa("loop");
  const circle = Array.from({ length: 12 }, () => makeCa("loop", { keys: loop.keys }));
  refuse("circular", makeLeaf(loop), ...circle);

  refuse("expired", makeLeaf(ca, expired));
  refuse("not yet valid", makeLeaf(ca, { years: [2199, 2200] }));
  refuse("expired intermediate", ...via(expired));
  refuse("expired root", makeLeaf(root(expired)));
  accept("root of version 1", makeLeaf(root({ extensions: [] })));
  refuse("intermediate of version 1", ...via({ extensions: [] }));
  refuse("issued by a leaf", ...via({ extensions: [names()] }));
  refuse("issuer says it is no CA", ...via({ extensions: [critical("551d13", seq("010100"))] }));
  refuse("root without basic constraints", makeLeaf(root({ extensions: [keyUsage("0204")] })));
  refuse("CA may not sign", ...via({ extensions: [isCa(), keyUsage("0780")] }));
  accept("longest path", ...via({}, root({ extensions: [isCa("020101")] })));
  refuse("too long a path", ...via({}, root({ extensions: [isCa("020100")] })));

  accept("key usage without signatures", leafWith(keyUsage("0520")));
  accept("any extended usage", leafWith(usage("551d2500")));
  refuse("for mail", leafWith(usage("2b06010505070304")));
  refuse("CA for mail", ...via({ extensions: [isCa(), usage("2b06010505070304")] }));
  refuse("unknown critical extension", leafWith(critical("2a0304", "0500")));
  refuse("duplicate extension", leafWith(names()));
  refuse("negative serial", makeLeaf(ca, { serial: "ff" }));
  refuse("SHA-1", makeLeaf(ca, { algorithm: "sha1" }));
  accept("root with SHA-1", makeLeaf(root({ algorithm: "sha1" })));
  accept("RSA of 1,024 bits", makeLeaf(root({ keys: rsa(1024) }), { keys: rsa(1024) }));
  refuse("RSA of 512 bits", makeLeaf(root({ keys: rsa(512) })));
  accept("RSA-PSS", makeLeaf(root({ keys: rsa(1024) }), { algorithm: "pss" }));
  refuse("long salt", makeLeaf(root({ keys: rsa(1024) }), { algorithm: "longSalt" }));
  accept("Ed25519", makeLeaf(root({ keys: generateKeyPairSync("ed25519") })));
  refuse("secp256k1", ...via({ keys: ec("secp256k1") }));

  return { trusted, cases: [...cases, ...nameConstraintCases(root)] };
}

function nameConstraintCases(root: (template: Template) => Made): ChainCase[] {
  const under = (constraint: Buffer, ...more: Buffer[]): Made =>
    makeLeaf(root({ extensions: [isCa(), constraint] }), { extensions: [names(...more)] });
  return [
    accepted("permitted name", under(permits(dns("a.test")), dns("X.A.test"), dns("a.test"))),
    refused("name with the same ending", under(permits(dns("a.test")), dns("xa.test"))),
    refused("only subdomains permitted", under(permits(dns(".a.test")), dns("a.test"))),
    refused("excluded name", under(excludes(dns("a.test")), dns("x.a.test"))),
    refused("wildcard for an excluded name", under(excludes(dns("x.a.test")), dns("*.a.test"))),
    refused("partial wildcard beside it", under(excludes(dns("x.a.test")), dns("*y.a.test"))),
    accepted("empty name that is not excluded", under(excludes(dns("a.test")), dns(""))),
    refused("empty name that is not permitted", under(permits(dns("a.test")), dns(""))),
    accepted("permitted address", under(permits(der(0x87, "7f000000ff000000")))),
    refused("other address", under(permits(der(0x87, "0a000000ff000000")))),
    accepted(
      "permitted URI",
      under(permits(text(0x86, "a.test")), text(0x86, "spiffe://a.test/x")),
    ),
    refused(
      "other URI",
      under(permits(text(0x86, "a.test")), text(0x86, "spiffe://b.test/a.test")),
    ),
    accepted("permitted mailbox", under(permits(text(0x81, "x@a.test")), text(0x81, "x@a.test"))),
    refused("other mailbox", under(permits(text(0x81, "x@a.test")), text(0x81, "y@a.test"))),
    refused("constraint on subjects", under(permits(der(0xa4, nameOf("leaf"))))),
  ];
}
