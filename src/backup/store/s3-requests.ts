// Signed HTTP requests to an S3 store. Redirects are not followed.
import { createHash } from "node:crypto";
import * as http from "node:http";
import * as https from "node:https";
import { AwsV4Signer } from "aws4fetch";
import { formatDuration } from "../../base/index.ts";
import type { Clock } from "../../io/host/index.ts";
import type { S3Credentials } from "./s3-credentials.ts";

/** An object holds at least one whole revision, which may delete every key. */
const answerBytesMax = 2 ** 31 - 1;

export interface S3Connection {
  readonly region: string;
  readonly credentials: () => S3Credentials;
  readonly clock: Clock;
  /** How long a request may make no progress. */
  readonly timeoutMs: number;
  readonly tls: Pick<https.AgentOptions, "ca" | "rejectUnauthorized">;
}

export interface S3Answer {
  readonly status: number;
  readonly body: Buffer;
}

export class S3Requests {
  readonly #connection: S3Connection;
  readonly #protocol: typeof http | typeof https;
  readonly #agent: http.Agent;
  /** Holds the one signing key of the day and the secret. */
  readonly #signingKeys = new Map<string, ArrayBuffer>();

  constructor(bucketUrl: URL, connection: S3Connection) {
    this.#connection = connection;
    this.#protocol = bucketUrl.protocol === "https:" ? https : http;
    this.#agent = new this.#protocol.Agent({ keepAlive: true, ...connection.tls });
  }

  /** Rejects when no whole answer arrives. */
  async send(method: string, url: string, pieces: readonly Uint8Array[]): Promise<S3Answer> {
    const { timeoutMs: timeout } = this.#connection;
    const headers = await this.#signedHeaders(method, url, pieces);
    return new Promise((resolve, reject) => {
      const request = this.#protocol.request(url, { method, headers, timeout, agent: this.#agent });
      request.on("error", reject);
      request.on("timeout", () =>
        request.destroy(new Error(`no progress for ${formatDuration(timeout)}`)),
      );
      request.on("response", (response) => void readAnswer(response).then(resolve, reject));
      for (const piece of pieces) request.write(piece);
      request.end();
    });
  }

  /** Ends the requests under way. */
  close(): void {
    this.#agent.destroy();
  }

  async #signedHeaders(
    method: string,
    url: string,
    pieces: readonly Uint8Array[],
  ): Promise<Record<string, string>> {
    const { region, credentials, clock } = this.#connection;
    const hash = createHash("sha256");
    for (const piece of pieces) {
      hash.update(piece);
      await new Promise<void>((resolve) => clock.later(resolve));
    }
    if (this.#signingKeys.size > 1) this.#signingKeys.clear();
    const { headers } = await new AwsV4Signer({
      ...credentials(),
      method,
      url,
      region,
      service: "s3",
      // The store refuses a body that changed on its way.
      headers: { "x-amz-content-sha256": hash.digest("hex") },
      datetime: new Date(clock.wallMs()).toISOString().replaceAll(/[:-]|\.\d+/g, ""),
      cache: this.#signingKeys,
    }).sign();
    const length = pieces.reduce((sum, piece) => sum + piece.length, 0);
    return { ...Object.fromEntries(headers), "content-length": String(length) };
  }
}

async function readAnswer(response: http.IncomingMessage): Promise<S3Answer> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of response as AsyncIterable<Buffer>) {
    bytes += chunk.length;
    if (bytes > answerBytesMax) throw new Error("the answer is longer than any backup object");
    chunks.push(chunk);
  }
  return { status: response.statusCode ?? 0, body: Buffer.concat(chunks) };
}
