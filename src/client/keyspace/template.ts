// Key templates with named parameters, such as `/svc/{env}/{name}`.
import { Code } from "../../core/errors/index.ts";
import type { Target } from "../keys.ts";
import { CallError } from "../wire/index.ts";

/** The names between braces. */
export type ParameterNames<Text extends string> =
  Text extends `${string}{${infer Name}}${infer Rest}` ? Name | ParameterNames<Rest> : never;

export type Parameters<Text extends string> = { readonly [Name in ParameterNames<Text>]: string };

interface Part {
  readonly name: string;
  /** What follows the parameter; empty at the end of the key. */
  readonly literal: string;
}

const invalid = (message: string): CallError => new CallError(Code.InvalidArgument, message);

/** A program in JavaScript may pass a number, such as `{ id: 7 }`. */
export const textOfParameter = (value: unknown): string => String(value);

export class Template<Text extends string> {
  readonly #text: string;
  readonly #start: string;
  readonly #parts: readonly Part[];

  constructor(text: Text) {
    const [start = "", ...rest] = text.split("{");
    this.#text = text;
    this.#start = start;
    this.#parts = rest.map((piece) => {
      const [name = "", literal, more] = piece.split("}");
      if (name === "" || literal === undefined || more !== undefined) {
        throw invalid(`the template ${JSON.stringify(text)} has an unmatched brace`);
      }
      return { name, literal };
    });
    const names = new Set(this.#parts.map(({ name }) => name));
    if (names.size < this.#parts.length) throw invalid(`a parameter name appears twice in ${text}`);
    if (this.#parts.slice(0, -1).some(({ literal }) => literal === "")) {
      throw invalid(`two parameters of ${text} have no separator between them`);
    }
  }

  key(parameters: Parameters<Text>): string {
    const { key, isWhole } = this.#fill(parameters);
    if (isWhole) return key;
    const given: Partial<Record<string, string>> = parameters;
    const missing = this.#parts.find(({ name }) => given[name] === undefined)?.name;
    throw invalid(`the key ${this.#text} needs ${missing}`);
  }

  /**
   * Returns the key if all parameters are given, and otherwise the prefix up to the first missing
   * one.
   */
  target(parameters: Partial<Parameters<Text>>): Target {
    for (const [name, value] of Object.entries(parameters)) {
      // A misspelt filter would match nothing, or everything.
      if (value === undefined || this.#parts.some((part) => part.name === name)) continue;
      throw new TypeError(`the key ${this.#text} has no parameter ${name}`);
    }
    const { key, isWhole } = this.#fill(parameters);
    return isWhole ? key : { prefix: key };
  }

  /** Returns a key's parameters, or undefined if it does not fit the template. */
  read(key: string): Parameters<Text> | undefined {
    if (!key.startsWith(this.#start)) return undefined;
    let at = this.#start.length;
    const found: Record<string, string> = {};
    for (const { name, literal } of this.#parts) {
      const end = literal === "" ? key.length : key.indexOf(literal, at);
      if (end <= at) return undefined;
      found[name] = key.slice(at, end);
      at = end + literal.length;
    }
    return at === key.length ? (found as Parameters<Text>) : undefined;
  }

  #fill(parameters: Partial<Record<string, string>>): { key: string; isWhole: boolean } {
    let key = this.#start;
    for (const { name, literal } of this.#parts) {
      const given = parameters[name];
      if (given === undefined) return { key, isWhole: false };
      const value = textOfParameter(given);
      if (value === "") throw invalid(`${name} is empty`);
      // A value that contains the following literal could not be parsed back from the key.
      if (literal !== "" && value.includes(literal)) {
        throw invalid(
          `${name} must not contain ${JSON.stringify(literal)}: ${JSON.stringify(value)}`,
        );
      }
      key += value + literal;
    }
    return { key, isWhole: true };
  }
}
