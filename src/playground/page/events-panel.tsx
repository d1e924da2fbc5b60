// What has happened, in words and newest first. Each line leads back to its moment.
import { useComputed } from "@preact/signals";
import { countUntil } from "../engine/recording.ts";
import { Card, type Props, Scroll, seconds } from "./parts.tsx";

const notesShown = 40;

export function EventsPanel({ player }: Props) {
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
