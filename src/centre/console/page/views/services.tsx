// Registered instances, leaders and lock holders, as they come and go.
import { useState } from "preact/hooks";
import { type Answer, stream } from "../api.ts";
import { useAge } from "../freshness.ts";
import {
  afterFailure,
  type Shown,
  isVisible,
  refreshes,
  sleep,
  useSettled,
  useTask,
} from "../loading.ts";
import { RecordedAuthor, useAuthors } from "../components/authors.tsx";
import { counted, Heading, KeyLink, Pending } from "../components/basics.tsx";
import { DateAndTime } from "../components/time.tsx";
import { bound, linkTo, setting } from "../route.ts";

type Overview = Answer<"services">;
type Group = Overview["services"]["groups"][number];

const retryMs = 3000;

/** The time is that of a key's creation. A client may have waited long since then, and no key records when its turn came. */
const timeLabels = { services: "since", elections: "candidate since", locks: "requested" };

const sections = {
  services: { title: "Instances", noun: "instance", empty: "No instances are registered." },
  elections: { title: "Elections", noun: "candidate", empty: "No elections have candidates." },
  locks: { title: "Locks", noun: "client", empty: "No locks are held." },
};

type Kind = keyof typeof sections;

function useOverview(prefix: string) {
  const [state, setState] = useState<Shown<Overview> & { prefix?: string }>({});
  useAge(state.age);
  const isLive = isVisible.value;
  useTask(
    async (abort) => {
      if (!isLive) return;
      while (!abort.aborted) {
        try {
          for await (const data of stream("services", { prefix }, abort))
            setState({ data, prefix });
        } catch (error) {
          if (!abort.aborted)
            setState((before) => ({
              ...afterFailure(before.prefix === prefix ? before : {}, error),
              prefix,
            }));
        }
        await sleep(retryMs);
      }
    },
    [prefix, isLive, refreshes.value],
  );
  return state;
}

export function Services() {
  const loaded = useOverview(useSettled(setting("prefix")));
  const { data } = loaded;
  return (
    <>
      <Heading
        title="Services"
        hint="Registered instances, elected leaders, and the clients that hold or are waiting for locks."
      >
        {data && loaded.age === undefined && <span class="dot good">Live</span>}
      </Heading>
      <input
        aria-label="Prefix"
        placeholder="Prefix, such as /app/"
        aria-keyshortcuts="/"
        {...bound("prefix")}
      />
      <Pending {...loaded} />
      {data &&
        (Object.keys(sections) as Kind[]).map((kind) => <Section kind={kind} {...data[kind]} />)}
    </>
  );
}

type Claim = Group["keys"][number] & { digest: string };
type AuthorOf = ReturnType<typeof useAuthors>["authorOf"];

function Section({ kind, groups, count }: Overview[Kind] & { kind: Kind }) {
  const holders = groups.map(({ keys }) => keys[0]).filter((key) => key?.digest !== undefined);
  const { authorOf } = useAuthors(holders as Claim[]);
  return (
    <section class="stack" aria-label={sections[kind].title}>
      <h2>{sections[kind].title}</h2>
      {count === 0 && <p class="muted">{sections[kind].empty}</p>}
      {kind === "locks" && groups.some((group) => group.count > 1) && (
        <p class="muted">
          A semaphore is displayed as a lock, so the first clients shown as waiting also hold
          permits.
        </p>
      )}
      <div class="cards wide">
        {groups.map((group) => (
          <GroupCard key={group.name} kind={kind} authorOf={authorOf} {...group} />
        ))}
      </div>
      {count > groups.length && (
        <p class="muted">and {count - groups.length} more. Enter a longer prefix to see them.</p>
      )}
    </section>
  );
}

function Turn({ kind, position }: { kind: Kind; position: number }) {
  if (kind === "services") return null;
  if (position > 0) return <span class="badge warn">waiting {position}</span>;
  return <span class="badge good">{kind === "locks" ? "holder" : "leader"}</span>;
}

const GroupCard = ({
  kind,
  name,
  count,
  keys,
  blockedBy,
  authorOf,
}: Group & { kind: Kind; authorOf: AuthorOf }) => (
  <article class="card" aria-label={name}>
    <div class="row spread">
      <h3 class="key">{name}</h3>
      <small>{counted(count, sections[kind].noun)}</small>
    </div>
    {blockedBy !== undefined && (
      <p class="notice warn">
        All clients are waiting for <KeyLink name={blockedBy} />, an older key under this name.
      </p>
    )}
    <ul>
      {keys.map(({ key, id, value, metadata, lease, time }, position) => (
        <li key={key} class="row service">
          <Turn kind={kind} position={blockedBy === undefined ? position : position + 1} />
          <a class="key" href={linkTo("keys", { key })}>
            {(kind === "elections" && value) || id || key}
          </a>
          <span class="key muted detail">
            {kind === "services" && value !== id && value} {metadata}
          </span>
          {lease === "" && <span class="badge warn">no lease</span>}
          {position === 0 && <RecordedAuthor author={authorOf(keys[0] as Claim)} />}
          {time && (
            <small>
              {timeLabels[kind]} <DateAndTime {...time} />
            </small>
          )}
        </li>
      ))}
      {count > keys.length && <li class="muted">and {count - keys.length} more</li>}
    </ul>
  </article>
);
