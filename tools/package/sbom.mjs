// The software bill of materials of a release file, in CycloneDX 1.6. It has no timestamp and no serial
// number, so that two builds of one commit write the same bytes.

/** `manifest` is ours. `components` are what the file contains besides our own code. */
export function sbomText(manifest, components) {
  const byUrl = new Map(components.map((component) => [component.purl, component]));
  const sbom = {
    bomFormat: "CycloneDX",
    specVersion: "1.6",
    version: 1,
    // A package URL would name whatever a registry has under our name.
    metadata: { component: { ...npmComponent(manifest), type: "application", purl: undefined } },
    components: [...byUrl.values()].toSorted((one, other) => (one.purl < other.purl ? -1 : 1)),
  };
  return `${JSON.stringify(sbom, undefined, 2)}\n`;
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
  return { type: "library", name, version, purl: `pkg:deb/debian/${path}?arch=${arch}${upstream}` };
}
