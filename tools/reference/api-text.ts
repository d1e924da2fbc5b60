// Takes out of TypeDoc's pages what they say more than once.

/** A section of parameters or of a result, if it only repeats the signature. */
const bareSections = [
  /^#+ (?:Type )?Parameters\n\n\|(?!.*Description)(?:.+\n)+\n?/,
  /^#+ Returns\n\n(?:.+\n)+(?=\n#|(?![^]))\n?/,
];

/** Many signatures have these, so the page's introduction links them. */
const commonTypes = /^\[`(Bytes|CallOptions|EtcdError|Pair|Target)`\]/;

/** Replaces such sections by one line with their links, which a signature cannot have. */
function withoutBareSections(text: string): string {
  const run = new RegExp(`(?:${bareSections.map(({ source }) => source).join("|")})+`, "gm");
  return text.replaceAll(run, (sections) => {
    const links = new Set(sections.match(/\[`\w+`\]\([^)]+\)/g));
    const kept = [...links].filter(
      (link) => !link.includes("#type-parameter") && !commonTypes.test(link),
    );
    return kept.length === 0 ? "" : `See ${kept.join(", ")}.\n\n`;
  });
}

/** A method or accessor with its text, or the row of a property. */
const member = /^##### [^]*?(?=^#{2,5} |(?![^]))|^\| `.*\n/gm;

/** Leaves out the members that a type has unchanged from another type of the page. */
function withoutInherited(text: string): string {
  const types = text.split(/^(?=#{2,3} )/m);
  const membersOf = (name: string): string[] =>
    types.find((type) => type.startsWith(`### ${name}\n`))?.match(member) ?? [];
  return types
    .map((type) => {
      const [section = "", list = ""] = /^#### Extends\n\n((?:- .+\n)+)\n/m.exec(type) ?? [];
      const links = list.match(/\[`\w+`\]\([^)]+\)/g) ?? [];
      const inherited = new Set(
        links.flatMap((link) => membersOf(link.split("`")[1]!)).map((each) => each.trim()),
      );
      const sentence = `It has all members of ${links.join(" and ")}.\n\n`;
      return type
        .replace(section, links.length === 0 ? "" : sentence)
        .replaceAll(member, (each) => (inherited.has(each.trim()) ? "" : each))
        .replace(/^\| Property .+\n.+\n(?!\|)\n?/m, "")
        .replaceAll(/^#### \w+\n\n(?=#### |(?![^]))/gm, "");
    })
    .join("");
}

/** Joins the lines of a signature that TypeDoc has broken at each parameter. */
const onOneLine = (signature: string): string =>
  signature.replace("(\n   ", "(").replaceAll(", \n   ", ", ").replace("\n)", ")");

/** The signature of a constant, if the table below it has the type of each member too. */
const tabledSignature =
  /^```ts\nconst \w+: \{\n(?:.+\n)+?```\n\n(.+\n\n)#### Type Declaration\n\n/gm;

/** The table's first column says "Property", so its heading is needed only after other members. */
const withoutLoneHeading = (type: string): string =>
  type.includes("\n##### ") ? type : type.replace("#### Properties\n\n", "");

export function shortened(text: string): string {
  const bare = text
    .replaceAll(/<a id="property-[^"]+"><\/a> /g, "")
    .replaceAll(/^(\*\*\*|#+ Get Signature)\n\n/gm, "")
    .replaceAll(/^#+ (Inherited from|Implementation of|Overrides)\n\n.+\n\n/gm, "")
    .replaceAll(/^#+ Extended by\n\n(?:- .+\n)+\n/gm, "")
    .replaceAll(/^#+ Type Declaration\n\n\|(?!.*Description)(?:.+\n)+\n/gm, "");
  return withoutInherited(withoutBareSections(bare))
    .replaceAll(/^#+ Implements\n\n(?:- .+\n)+\n/gm, "")
    .replaceAll(/^#+ Call Signature\n\n/gm, "")
    .replaceAll(/^#+ Throws\n\n(?=`)/gm, "Throws ")
    .replaceAll(/^#+ Throws\n\n/gm, "Throws an error: ")
    .replaceAll(/^#+ Example\n\n/gm, "Example:\n\n")
    .replaceAll(/^\w.*\(\n(?: {3}\w.*\n)+\)/gm, onOneLine)
    .replaceAll(tabledSignature, "$1")
    .replaceAll(/^### [^]*?(?=^#{2,3} |(?![^]))/gm, withoutLoneHeading);
}
