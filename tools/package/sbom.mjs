// The software bill of materials of a release file, in CycloneDX 1.6. It has no timestamp, and its serial
// number follows from its content, so that two builds of one commit write the same bytes.
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";

/** `manifest` is ours. `components` are what the file contains besides our own code. */
export function sbomText(manifest, components) {
  const byUrl = new Map(components.map((component) => [component.purl, component]));
  const sorted = [...byUrl.values()].toSorted((one, other) => (one.purl < other.purl ? -1 : 1));
  // Without a system, scanners look up no advisory for its packages.
  const hasSystem = sorted.some(({ purl }) => purl.startsWith("pkg:deb/"));
  const content = {
    version: 1,
    // A package URL would name whatever a registry has under our name.
    metadata: { component: { ...npmComponent(manifest), type: "application", purl: undefined } },
    components: hasSystem ? [...sorted, { type: "operating-system", ...buildSystem() }] : sorted,
  };
  const serialNumber = `urn:uuid:${uuidOf(JSON.stringify(content))}`;
  const sbom = { bomFormat: "CycloneDX", specVersion: "1.6", serialNumber, ...content };
  return `${JSON.stringify(sbom, undefined, 2)}\n`;
}

/** A UUID of version 5 (RFC 9562), in the namespace of URLs. */
function uuidOf(text) {
  const namespace = Buffer.from("6ba7b8119dad11d180b400c04fd430c8", "hex");
  const bytes = createHash("sha1").update(namespace).update(text).digest();
  bytes[6] = (bytes[6] & 0x0f) | 0x50;
  bytes[8] = (bytes[8] & 0x3f) | 0x80;
  return bytes.toString("hex", 0, 16).replace(/^(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-");
}

/** The distribution that builds the release. Its packages come from there. */
export function buildSystem() {
  const text = readFileSync("/etc/os-release", "utf8");
  const field = (name) => new RegExp(`^${name}="?([^"\\n]*)`, "m").exec(text)?.[1];
  return { name: field("ID"), version: field("VERSION_ID") ?? field("VERSION_CODENAME") };
}

export const npmComponent = ({ name, version, license }) => ({
  type: "library",
  name,
  version,
  licenses: [{ expression: license }],
  purl: `pkg:npm/${name.replace("@", "%40")}@${version}`,
});

/** Scanners find Node's advisories by its CPE name. */
export const nodeComponent = (version) => ({
  type: "platform",
  name: "node",
  version,
  cpe: `cpe:2.3:a:nodejs:node.js:${version}:*:*:*:*:*:*:*`,
  purl: `pkg:generic/node@${version}`,
});

/** The format in which dpkg's tools describe a package for `debianComponent`. */
export const debianFormat = "--showformat=${Package} ${Version} ${Architecture} ${source:Package}";

export function debianComponent(description) {
  const [name, version, arch, source] = description.split(" ");
  // Debian files its advisories under the source package.
  const upstream = source === name ? "" : `&upstream=${source}`;
  const path = `${encodeURIComponent(name)}@${encodeURIComponent(version)}`;
  const system = buildSystem();
  const qualifiers = `arch=${arch}&distro=${system.name}-${system.version}${upstream}`;
  return { type: "library", name, version, purl: `pkg:deb/${system.name}/${path}?${qualifiers}` };
}
