// Parses the XML responses of S3 and STS.
import { parseXml, XmlElement } from "@rgrove/parse-xml";

/** Undefined when the body is not XML. */
export function xmlOf(body: Buffer): XmlElement | undefined {
  try {
    return parseXml(body.toString()).root ?? undefined;
  } catch {
    return undefined;
  }
}

export const childrenOf = (parent: XmlElement | undefined, name: string): XmlElement[] =>
  (parent?.children ?? []).filter(
    (child): child is XmlElement => child instanceof XmlElement && child.name === name,
  );

/** The text of the first element at a path of names; empty when there is none. */
export const textOf = (parent: XmlElement | undefined, ...path: string[]): string =>
  path.reduce((element, name) => childrenOf(element, name)[0], parent)?.text ?? "";
