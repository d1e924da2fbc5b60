// The events that the client's watch has received.
import { useComputed } from "@preact/signals";
import { nameOf } from "../engine/actions.ts";
import type { WatchView } from "../engine/recording.ts";
import { Card, type Props } from "./parts.tsx";

const eventsShown = 20;

export function WatchPanel({ player }: Props) {
  // The recording has every state that the watch has been in. Show the one at the playback time.
  const watch = useComputed(() => player.moment.value.recording.watch.at(player.atMs.value)).value;
  return (
    <Card
      player={player}
      name="watch"
      title="Watch"
      aside={watch && `${watch.key} at ${nameOf(watch.member)}`}
    >
      {watch ? (
        <Watch player={player} watch={watch} />
      ) : (
        <p class="empty">Press Watch to follow a key.</p>
      )}
    </Card>
  );
}

function Watch({ player, watch }: Props & { watch: WatchView }) {
  // `ended` is the reason why the watch is disconnected, or undefined while it is connected.
  const { key, ended, events, nextRevision: revision } = watch;
  const member = player.selected.value;
  const action = ended
    ? ({ kind: "watch", key, revision } as const)
    : ({ kind: "unwatch" } as const);
  return (
    <>
      <ol class="chips">
        {events.slice(-eventsShown).map((event) => (
          <li
            key={event.revision}
            title={`Revision ${event.revision}, from ${nameOf(event.member)}`}
          >
            <b>{event.revision}</b> <bdi>{event.value ?? <em>deleted</em>}</bdi>
          </li>
        ))}
      </ol>
      <div class="buttons">
        <span class={ended ? "bad" : "good"}>{ended ?? "connected"}</span>
        <button onClick={() => player.act({ ...action, member })}>
          {ended ? `Resume at ${nameOf(member)} from ${revision || "now"}` : "Disconnect"}
        </button>
      </div>
    </>
  );
}
