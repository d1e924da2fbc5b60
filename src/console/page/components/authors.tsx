// Who made a change, from the members' records and from an audit log.
import type { Author } from "../../server/index.ts";
import type { Answer } from "../api.ts";
import { useCall } from "../loading.ts";

interface KeyChange {
  readonly key: string;
  readonly revision: number;
}

type Recorded = Answer<"changeAuthors">["authors"][number];

/**
 * How often the authors are fetched again. A member that was down may know more of them, and after
 * a restore the same revision can belong to a different change.
 */
const recheckMs = 10_000;

const reasons = {
  "auth-off": "Changes have no author, because authentication is off.",
  "not-recorded": "Changes have no author, because the members are set not to record authors.",
  "not-quorate": "Changes have no author, because only Quorate 0.7.0 and later records authors.",
};

/** `whyNone` is set if no change can have an author. */
export function useAuthors(changes: readonly KeyChange[]) {
  const { data, error } = useCall(
    "changeAuthors",
    { changes },
    { isEnabled: changes.length > 0, everyMs: recheckMs },
  );
  const failure = error && `Could not determine who made these changes: ${error}`;
  const known = data?.unavailable === undefined ? data?.authors : undefined;
  return {
    whyNone: data?.unavailable === undefined ? failure : reasons[data.unavailable],
    // Looks the author up by key and revision, not by position, because the response still belongs
    // to the previous list while a new one is loading.
    authorOf: ({ key, revision }: KeyChange): Recorded | undefined =>
      known?.find((each) => each.key === key && each.revision === revision),
  };
}

export function RecordedAuthor({ author }: { author: Recorded | undefined }) {
  if (author === undefined) return null;
  if (author.kind === "unknown")
    return (
      <small title="No member that responded has a record of this change, or the members disagree.">
        author unknown
      </small>
    );
  if (author.kind === "lease") return <small class="author">{author.text}</small>;
  return (
    <small class="author">
      by <bdi>{author.text}</bdi>
    </small>
  );
}

/**
 * Shows the author from an audit log, which also records the client's address and distinguishes an
 * expired lease from a revoked one.
 */
function AuditedAuthor({ author, showsUser }: { author: Author; showsUser: boolean }) {
  const { method, user, from, member } = author;
  if (method === "LeaseExpire") return <small class="author">lease expired</small>;
  return (
    <small class="author" title={`${method} from ${from} at member ${member}`}>
      {method === "LeaseRevoke" && "lease revoked "}
      {showsUser && user !== undefined && (
        <>
          by <bdi>{user}</bdi>{" "}
        </>
      )}
      {from && `from ${from.replace(/:\d+$/, "")}`}
    </small>
  );
}

/** The members' record decides. An audit log only adds to it, so a log of another history cannot overrule it. */
export function ChangeAuthor(props: {
  recorded: Recorded | undefined;
  audited: Author | undefined;
}) {
  const { recorded, audited } = props;
  if (audited === undefined) return <RecordedAuthor author={recorded} />;
  const isContradicted =
    (recorded?.kind === "user" && recorded.text !== audited.user) ||
    (recorded?.kind === "lease" && !audited.method.startsWith("Lease"));
  if (isContradicted) return <RecordedAuthor author={recorded} />;
  // The deletion of a key by an expired or revoked lease must not be shown as a change by root.
  return <AuditedAuthor author={audited} showsUser={recorded?.kind !== "lease"} />;
}
