// Backups as objects in an S3-compatible store. It needs PutObject, GetObject, DeleteObject and
// ListObjectsV2.
import { parseXml, XmlElement } from "@rgrove/parse-xml";
import { errorText, quoteText } from "../../base/index.ts";
import { type Listed, type ObjectStore, TransientError } from "./object-store.ts";
import { type S3Answer, type S3Connection, S3Requests } from "./s3-requests.ts";

const listedObjectsMax = 2_000_000;
const transientStatuses = new Set([408, 429, 500, 502, 503, 504]);
const transientCodes = new Set(["RequestTimeout", "IncompleteBody", "XAmzContentSHA256Mismatch"]);

export interface S3Options extends S3Connection {
  readonly endpoint: URL;
  readonly bucket: string;
  readonly folder: string;
  /** The bucket is part of the host name, not of the path. */
  readonly isBucketInHost: boolean;
}

export class S3Store implements ObjectStore {
  readonly location: string;
  readonly #bucketUrl: string;
  readonly #prefix: string;
  readonly #requests: S3Requests;

  constructor(options: S3Options) {
    const { endpoint, bucket, folder } = options;
    this.#bucketUrl = options.isBucketInHost
      ? `${endpoint.protocol}//${bucket}.${endpoint.host}`
      : `${endpoint.origin}/${bucket}`;
    this.#prefix = folder
      .split("/")
      .map((part) => part && `${part}/`)
      .join("");
    this.location = `${this.#bucketUrl}/${this.#prefix}`.slice(0, -1);
    this.#requests = new S3Requests(endpoint, options);
  }

  async put(name: string, pieces: readonly Uint8Array[]): Promise<void> {
    this.#accept(await this.#send("PUT", this.#urlOf(name), pieces));
  }

  async get(name: string): Promise<Uint8Array | undefined> {
    const answer = await this.#send("GET", this.#urlOf(name));
    return isMissing(answer) ? undefined : this.#accept(answer);
  }

  async remove(name: string): Promise<void> {
    const answer = await this.#send("DELETE", this.#urlOf(name));
    if (!isMissing(answer)) this.#accept(answer);
  }

  async list(): Promise<Listed[]> {
    const found: Listed[] = [];
    for (let token = ""; ;) {
      const page = await this.#page(token);
      for (const entry of childrenOf(page, "Contents")) {
        const name = textOf(entry, "Key").slice(this.#prefix.length);
        found.push({ name, bytes: Number(textOf(entry, "Size")) });
      }
      if (textOf(page, "IsTruncated") !== "true") return found;
      const next = textOf(page, "NextContinuationToken");
      if (next === "" || next === token || found.length > listedObjectsMax) {
        throw new Error(
          `the listing of ${this.location} has not ended after ${found.length} objects`,
        );
      }
      token = next;
    }
  }

  close(): void {
    this.#requests.close();
  }

  async #page(token: string): Promise<XmlElement> {
    const from = token && `&continuation-token=${escaped(token)}`;
    const url = `${this.#bucketUrl}?list-type=2&prefix=${escaped(this.#prefix)}${from}`;
    const page = xmlOf(this.#accept(await this.#send("GET", url)));
    if (page?.name === "ListBucketResult") return page;
    throw new Error(`${this.location} does not answer like an S3 store: check the endpoint`);
  }

  #urlOf(name: string): string {
    return `${this.#bucketUrl}/${(this.#prefix + name).split("/").map(escaped).join("/")}`;
  }

  #send(method: string, url: string, pieces: readonly Uint8Array[] = []): Promise<S3Answer> {
    return this.#requests.send(method, url, pieces).catch((error: NodeJS.ErrnoException) => {
      const Failure = /CERT|UNABLE_TO_VERIFY|EPROTO/.test(error.code ?? "")
        ? Error
        : TransientError;
      throw new Failure(`a request to ${this.location} failed: ${errorText(error) || error.code}`);
    });
  }

  /** Returns the body of a success, and throws the store's reason otherwise. */
  #accept({ status, body }: S3Answer): Buffer {
    if (status >= 200 && status < 300) return body;
    const refusal = xmlOf(body);
    const code = textOf(refusal, "Code");
    const reason = code && ` ${quoteText(`${code}: ${textOf(refusal, "Message")}`.slice(0, 300))}`;
    const Failure =
      transientStatuses.has(status) || transientCodes.has(code) ? TransientError : Error;
    throw new Failure(`${this.location} answered HTTP ${status}${reason}`);
  }
}

const isMissing = ({ status, body }: S3Answer): boolean =>
  status === 404 && textOf(xmlOf(body), "Code") === "NoSuchKey";

/** Percent-encodes as the signature does (RFC 3986). */
const escaped = (text: string): string =>
  encodeURIComponent(text).replaceAll(
    /[!'()*]/g,
    (mark) => `%${mark.charCodeAt(0).toString(16).toUpperCase()}`,
  );

function xmlOf(body: Buffer): XmlElement | undefined {
  try {
    return parseXml(body.toString()).root ?? undefined;
  } catch {
    return undefined;
  }
}

const childrenOf = (parent: XmlElement | undefined, name: string): XmlElement[] =>
  (parent?.children ?? []).filter(
    (child): child is XmlElement => child instanceof XmlElement && child.name === name,
  );

const textOf = (parent: XmlElement | undefined, name: string): string =>
  childrenOf(parent, name)[0]?.text ?? "";
