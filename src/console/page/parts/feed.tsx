// A list of changes, newest first, that follows the cluster.
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { errorText } from "../../../base/index.ts";
import type { ChangeFilter, ChangeSet } from "../../server/index.ts";
import { type Answer, call, stream } from "../api.ts";
import { isVisible, refreshes, sleep, useCall, useTask } from "../loading.ts";
import { Icon, More, Pending } from "./basics.tsx";
import { Edits } from "./edits.tsx";

type Page = Answer<"changes">;

const liveRevisionsMax = 50;
const retryMs = 3000;

/** The list stands still while the pointer moves over it, so that a click hits the intended change. */
let pointerMovedMs = -Infinity;
const isAiming = (): boolean => performance.now() - pointerMovedMs < 1500;

/** Changes that arrive meanwhile share one redraw, so a slow tab never falls behind. */
async function nextRedraw(): Promise<void> {
  await new Promise((resolve) => requestAnimationFrame(resolve));
  do await sleep(300);
  while (isAiming());
}

function withNewer(page: Page, { items, isFull }: Answer<"watch">): Page {
  const all = [...items, ...page.items];
  const kept = isFull ? items : all.slice(0, liveRevisionsMax);
  return {
    ...page,
    items: kept,
    next: isFull || kept.length < all.length ? kept.at(-1)!.revision - 1 : page.next,
  };
}

export function useFeed(filter: ChangeFilter) {
  const [state, setState] = useState<{ data?: Page; error?: string; asked?: string }>({});
  const [isPaused, setPaused] = useState(false);
  const isLive = !isPaused && isVisible.value;
  const asked = JSON.stringify([filter, refreshes.value]);
  const follow = async (abort: AbortSignal): Promise<void> => {
    let data = await call("changes", filter, abort);
    setState({ data, asked });
    if (!isLive) return;
    let drawing: Promise<void> | undefined;
    for await (const newer of stream("watch", { ...filter, after: data.revision }, abort)) {
      data = withNewer(data, newer);
      drawing ??= nextRedraw().then(() => {
        drawing = undefined;
        if (!abort.aborted) setState({ data, asked });
      });
    }
  };
  useTask(
    async (abort) => {
      if (!isLive && state.asked === asked) return;
      do {
        await follow(abort).catch(
          (error: unknown) => abort.aborted || setState({ error: errorText(error) }),
        );
        await sleep(retryMs);
      } while (isLive && !abort.aborted);
    },
    [asked, isLive],
  );
  return { ...state, filter, isPaused, setPaused, isLoading: state.asked !== asked };
}

interface FeedProps {
  readonly feed: ReturnType<typeof useFeed>;
  readonly empty: ComponentChildren;
  readonly buttons: (change: ChangeSet) => ComponentChildren;
}

export function Feed(props: FeedProps) {
  const { data, isLoading } = props.feed;
  if (data === undefined) return <Pending {...props.feed} />;
  return (
    <div
      class="feed"
      aria-busy={isLoading}
      onPointerMove={() => (pointerMovedMs = performance.now())}
    >
      {data.items.length === 0 && data.next === undefined && (
        <p class="card empty">{props.empty}</p>
      )}
      <FeedPage {...props} page={data} />
    </div>
  );
}

const FeedPage = ({ page: { items, next, compactedAt }, ...props }: FeedProps & { page: Page }) => (
  <>
    {items.map((change) => (
      <article key={change.revision} class="card change" aria-label={`Revision ${change.revision}`}>
        <div class="when">
          <b>Rev {change.revision}</b>
          {change.time && <Time {...change.time} />}
        </div>
        <Edits {...change} />
        <div class="change-buttons">{props.buttons(change)}</div>
      </article>
    ))}
    {next !== undefined && (
      <More key={`before ${next}`} label="Show older changes">
        <OlderPage {...props} cursor={next} />
      </More>
    )}
    {next === undefined && compactedAt !== undefined && (
      <p class="empty">Older history was compacted. The oldest revision left is {compactedAt}.</p>
    )}
  </>
);

function OlderPage({ cursor, ...props }: FeedProps & { cursor: number }) {
  const older = useCall("changes", { ...props.feed.filter, cursor });
  // New changes would push the older pages away.
  useTask(async () => props.feed.setPaused(true), []);
  return older.data === undefined ? (
    <Pending {...older} />
  ) : (
    <FeedPage {...props} page={older.data} />
  );
}

const timeFormat = new Intl.DateTimeFormat(undefined, { timeStyle: "medium" });

function Time({ ms, isExact }: { ms: number; isExact: boolean }) {
  const date = new Date(ms);
  const minutes = Math.floor((Date.now() - ms) / 60_000);
  const age = minutes < 1 ? "just now" : `${minutes} min ago`;
  return (
    <>
      <time dateTime={date.toISOString()}>
        {!isExact && "before "}
        {timeFormat.format(date)}
      </time>
      <small>{isExact && minutes < 120 ? age : date.toLocaleDateString()}</small>
    </>
  );
}

export const PauseButton = ({ feed: { isPaused, setPaused, error } }: Pick<FeedProps, "feed">) => (
  <>
    {error === undefined && (
      <span class={isPaused ? "dot warn" : "dot good"}>{isPaused ? "Paused" : "Live"}</span>
    )}
    <button aria-keyshortcuts="p" onClick={() => setPaused(!isPaused)}>
      <Icon name={isPaused ? "play" : "pause"} />
      {isPaused ? "Resume" : "Pause"}
    </button>
  </>
);
