// Checks a key that holds a whole JSON or YAML file.
import { parseAllDocuments } from "yaml";
import { formatOfFile } from "../../render/index.ts";
import { type Definition, jsonOf, withoutByteOrderMark } from "../../../settings/index.ts";
import type { Schema } from "../schema/parse.ts";
import { isDeclared, memberOf, rootRulesOf } from "../schema/rules.ts";
import { fits, misfitOf } from "./fit.ts";
import { failed, notChecked, passed, type Verdict } from "./verdict.ts";

type Content = { readonly content: unknown } | Verdict;

function jsonContentOf(text: string): Content {
  const content = jsonOf(withoutByteOrderMark(text));
  return content === undefined ? failed("is not valid JSON") : { content };
}

/** The parser's messages are dropped, because they quote the file. */
function yamlContentOf(text: string): Content {
  const documents = parseAllDocuments(text, { merge: true, logLevel: "silent" });
  const [error] = documents.flatMap(({ errors }) => errors);
  if (error?.code === "RESOURCE_EXHAUSTION") return notChecked("the file is nested too deeply");
  if (error !== undefined)
    return failed(`is not valid YAML in line ${error.linePos?.[0].line ?? 1}`);
  if (documents.length > 1) return notChecked("the file has several documents");
  try {
    return { content: (documents[0]?.toJS() as unknown) ?? {} };
  } catch {
    return notChecked("the file's aliases cannot be expanded");
  }
}

/** A name without an extension, such as `config`, is taken to have the application's format. */
function contentOf(keyName: string, text: string, definition: Definition): Content {
  const format = /\.\w+$/.test(keyName) ? formatOfFile(keyName) : definition.format;
  if (format === "json") return jsonContentOf(text);
  if (format === "yaml") return yamlContentOf(text);
  return notChecked("the file's name does not end in .json, .yaml or .yml");
}

/** The file is the whole object, unless the schema has a property with the file's name. */
export function checkFile(
  schema: Schema,
  definition: Definition,
  { keyName, text }: { readonly keyName: string; readonly text: string },
): Verdict {
  const parsed = contentOf(keyName, text, definition);
  if ("outcome" in parsed) return parsed;
  const root = rootRulesOf(schema);
  const rules = isDeclared(root, keyName) ? memberOf(root, keyName) : root;
  if (typeof rules === "string") return notChecked("the schema has no rule for this file");
  if (fits(parsed.content, rules)) return passed;
  return failed(misfitOf(parsed.content, rules, { isSecret: false, isFile: true }));
}
