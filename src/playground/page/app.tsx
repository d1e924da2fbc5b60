import { useComputed } from "@preact/signals";
import { countUntil } from "../engine/recording.ts";
import { scenes } from "../scenes/index.ts";
import { ClientPanel } from "./client-panel.tsx";
import { ClusterPanel } from "./cluster-panel.tsx";
import { Guide } from "./guide.tsx";
import { LogPanel } from "./log-panel.tsx";
import { Card, go, type Props, Scroll, seconds } from "./parts.tsx";
import { StorePanel } from "./store-panel.tsx";
import { Timeline } from "./timeline.tsx";
import { WatchPanel } from "./watch-panel.tsx";

export const App = (props: Props) => (
  <>
    <Header {...props} />
    <main>
      <Guide {...props} />
      <ClusterPanel {...props} />
      <div class="details">
        <LogPanel {...props} />
        <ClientPanel {...props} />
        <div class="stack">
          <StorePanel {...props} />
          <WatchPanel {...props} />
        </div>
      </div>
      <EventsPanel {...props} />
      <p class="about">
        These are real members of Quorate, an etcd in TypeScript. Their Raft, write-ahead log,
        database and peer transport run in this tab. The clock, disks and network are simulated.
      </p>
    </main>
    <Timeline {...props} />
  </>
);

function Header({ player }: Props) {
  const current = player.tour.value?.scene;
  return (
    <header>
      <h1>
        <img src="icon.svg" alt="" width="24" height="24" /> Quorate <span>playground</span>
      </h1>
      <nav aria-label="Scenes">
        {scenes.map((scene, at) => (
          <button aria-current={scene === current} onClick={() => go(player, scene.id)}>
            <b>{at + 1}</b> <span>{scene.title}</span>
          </button>
        ))}
        <button aria-current={current === undefined} onClick={() => current && go(player, "three")}>
          Free play
        </button>
      </nav>
      <a class="console-link" href="console.html">
        Try the console
      </a>
    </header>
  );
}

const notesShown = 40;

/** What has happened, in words and newest first. Each line leads back to its moment. */
function EventsPanel({ player }: Props) {
  const { notes } = player.run.value.recording;
  const count = useComputed(() =>
    countUntil(player.moment.value.recording.notes, player.atMs.value),
  ).value;
  const visible = notes
    .slice(Math.max(0, count - notesShown), count)
    .filter(({ atMs }) => atMs >= player.startMs);
  return (
    <Card
      player={player}
      name="events"
      title="What happened"
      aside="select a line to go back to it"
    >
      {visible.length === 0 && <p class="empty">Only heartbeats so far.</p>}
      <Scroll label="Events">
        {visible.toReversed().map(({ atMs, kind, text }) => (
          <button class={`note-${kind}`} onClick={() => player.seek(atMs)}>
            <span>{seconds(atMs)}</span> {text}
          </button>
        ))}
      </Scroll>
    </Card>
  );
}
