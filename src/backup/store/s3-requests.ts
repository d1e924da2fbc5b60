// Signed HTTP requests to an S3 store.
import { createHash } from "node:crypto";
import * as http from "node:http";
import * as https from "node:https";
import { AwsV4Signer } from "aws4fetch";
import type { Clock } from "../../io/host/index.ts";
import { type HttpAnswer, type HttpRequest, sendRequest } from "./http.ts";
import type { S3Credentials } from "./s3-credentials.ts";

/** An object holds at least one whole revision, which may delete every key. */
const answerBytesMax = 2 ** 31 - 1;

export interface S3Connection {
  readonly clock: Clock;
  /** How long a request may make no progress. */
  readonly timeoutMs: number;
  readonly tls: HttpRequest["tls"];
  /** Sent with every upload, such as those that ask for server-side encryption. */
  readonly uploadHeaders: Readonly<Record<string, string>>;
}

export interface S3Request {
  readonly method: string;
  readonly url: string;
  readonly body: readonly Uint8Array[];
  readonly region: string;
  readonly credentials: S3Credentials;
}

export class S3Requests {
  /** How far the store's clock is ahead of ours. A signature must carry the store's time. */
  clockOffsetMs = 0;
  readonly #connection: S3Connection;
  readonly #agent: http.Agent;
  /** Caches the signing key, which depends on the date and the secret. */
  readonly #signingKeys = new Map<string, ArrayBuffer>();

  constructor(endpoint: URL, connection: S3Connection) {
    this.#connection = connection;
    const { Agent } = endpoint.protocol === "https:" ? https : http;
    this.#agent = new Agent({ keepAlive: true });
  }

  /** Rejects when no whole answer arrives. */
  async send(request: S3Request): Promise<HttpAnswer> {
    const { method, url, body } = request;
    const { timeoutMs, tls } = this.#connection;
    const headers = await this.#signedHeaders(request);
    return await sendRequest(url, {
      method,
      headers,
      body,
      timeoutMs,
      tls,
      answerBytesMax,
      agent: this.#agent,
    });
  }

  /** Ends the requests under way. */
  close(): void {
    this.#agent.destroy();
  }

  async #signedHeaders({
    method,
    url,
    body,
    region,
    credentials,
  }: S3Request): Promise<Record<string, string>> {
    const { clock, uploadHeaders } = this.#connection;
    const sha256 = createHash("sha256");
    // Object Lock asks for a checksum. Every S3-compatible store knows this one.
    const md5 = method === "PUT" ? createHash("md5") : undefined;
    for (const piece of body) {
      sha256.update(piece);
      md5?.update(piece);
      await new Promise<void>((resolve) => clock.later(resolve));
    }
    if (this.#signingKeys.size > 1) this.#signingKeys.clear();
    const { headers } = await new AwsV4Signer({
      ...credentials,
      method,
      url,
      region,
      service: "s3",
      headers: {
        // The store refuses a body that changed on its way.
        "x-amz-content-sha256": sha256.digest("hex"),
        ...(md5 && { ...uploadHeaders, "content-md5": md5.digest("base64") }),
      },
      datetime: new Date(clock.wallMs() + this.clockOffsetMs)
        .toISOString()
        .replaceAll(/[:-]|\.\d+/g, ""),
      cache: this.#signingKeys,
    }).sign();
    return Object.fromEntries(headers);
  }
}
