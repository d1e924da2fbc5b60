// The controls for time.
import type { Player, Speed } from "../player.ts";
import { type Props, seconds } from "./parts.tsx";

const speeds: Record<string, Speed> = {
  "Auto speed": "auto",
  "50× slower": 1 / 50,
  "20× slower": 1 / 20,
  "5× slower": 1 / 5,
  "Real time": 1,
  "20× faster": 20,
};

const icons = {
  "Previous event": "M3 3h2v10H3zM13 3v10L6 8z",
  Play: "M4 2v12l10-6z",
  Pause: "M3 2h4v12H3zM9 2h4v12H9z",
  "Next event": "M11 3h2v10h-2zM3 3v10l7-5z",
};

const IconButton = ({ name, onClick }: { name: keyof typeof icons; onClick: () => void }) => (
  <button class="icon" aria-label={name} title={name} onClick={onClick}>
    <svg viewBox="0 0 16 16" aria-hidden="true">
      <path d={icons[name]} />
    </svg>
  </button>
);

export function Timeline({ player }: Props) {
  const { isPlaying, speed, replayed, notice } = player;
  const names = Object.keys(speeds);
  return (
    <footer>
      <p role="status">
        {replayed.value === undefined ? (
          notice.value || null
        ) : (
          <label>
            Replaying the run up to this moment <progress value={replayed.value} />
          </label>
        )}
      </p>
      <IconButton name="Previous event" onClick={() => player.previousEvent()} />
      <IconButton
        name={isPlaying.value ? "Pause" : "Play"}
        onClick={() => (isPlaying.value = !isPlaying.value)}
      />
      <IconButton name="Next event" onClick={() => player.nextEvent()} />
      <Slider player={player} />
      <select
        aria-label="Speed"
        value={names.find((name) => speeds[name] === speed.value)}
        onChange={({ currentTarget }) => (speed.value = speeds[currentTarget.value]!)}
      >
        {names.map((name) => (
          <option key={name}>{name}</option>
        ))}
      </select>
      <button onClick={() => void share(player)}>Share</button>
    </footer>
  );
}

function Slider({ player }: Props) {
  const { recording, atMs } = player.moment.value;
  const [startMs, endMs] = [player.startMs, player.endMs.value];
  const marks = (kind: string): string =>
    recording.notes
      .filter((note) => note.kind === kind)
      .map((note) => `M${note.atMs} 0v1`)
      .join("");
  return (
    <div class="slider">
      <svg
        viewBox={`${startMs} 0 ${endMs - startMs} 1`}
        preserveAspectRatio="none"
        aria-hidden="true"
      >
        {["client", "election", "fault"].map((kind) => (
          <path class={`note-${kind}`} d={marks(kind)} />
        ))}
      </svg>
      <input
        type="range"
        aria-label="Time"
        aria-valuetext={seconds(atMs)}
        min={startMs}
        max={endMs}
        value={Math.ceil(atMs)}
        onInput={({ currentTarget }) => player.seek(currentTarget.valueAsNumber)}
      />
      <span>{seconds(atMs)}</span>
    </div>
  );
}

async function share(player: Player): Promise<void> {
  history.replaceState(null, "", `#${player.address}`);
  try {
    await navigator.clipboard.writeText(location.href);
    player.notice.value = "Copied a link that replays this run.";
  } catch {
    player.notice.value = "The address bar now contains a link that replays this run.";
  }
}
