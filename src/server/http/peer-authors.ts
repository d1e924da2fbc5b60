// Serves this member's authors to a peer that has installed its snapshot (server/extensions/authors/transfer.ts).
import { authorsRequestBytes } from "../extensions/authors/index.ts";
import type { EtcdMember } from "../member/index.ts";
import { type Handler, replyError } from "./reply.ts";
import { readBody } from "./request-body.ts";

export const peerAuthors =
  (member: EtcdMember): Handler =>
  (request, response) =>
    readBody(request, authorsRequestBytes, (body) => {
      if (typeof body === "string") return replyError(response, 400, "error reading body");
      const page = member.authors?.pageFor(body);
      if (page === undefined) return replyError(response, 404, "no authors for this snapshot");
      response.setHeader("Content-Type", "application/octet-stream");
      response.end(page);
    });
