// The form for requests to the selected member, and the latest answers.
import { type Action, nameOf, textLengthMax } from "../engine/actions.ts";
import { countUntil } from "../engine/recording.ts";
import { Card, type Props, Scroll } from "./parts.tsx";

const buttons = { put: "Put", get: "Get", delete: "Delete", watch: "Watch", compact: "Compact" };
const exchangesShown = 20;

function actionOf(form: FormData, { player }: Props): Action {
  const text = (name: string): string => form.get(name) as string;
  const kind = text("kind") as keyof typeof buttons;
  const [member, key, revision] = [player.selected.value, text("key"), Number(text("revision"))];
  switch (kind) {
    case "put":
      return { kind, member, key, value: text("value") };
    case "get":
      return { kind, member, key, revision, serializable: form.has("serializable") };
    case "delete":
      return { kind, member, key };
    case "watch":
      return { kind, member, key, revision };
    case "compact":
      return { kind, member, revision: revision || player.members.value[member]!.revision };
  }
}

export function ClientPanel({ player }: Props) {
  const submit = (event: SubmitEvent): void => {
    event.preventDefault();
    player.act(
      actionOf(new FormData(event.target as HTMLFormElement, event.submitter), { player }),
    );
  };
  return (
    <Card
      player={player}
      name="client"
      title="Client"
      aside={`connected to ${nameOf(player.selected.value)}`}
    >
      <form onSubmit={submit} autocomplete="off">
        <label>
          Key <input name="key" defaultValue="fruit" maxLength={textLengthMax} />
        </label>
        <label>
          Value <input name="value" defaultValue="kiwi" maxLength={textLengthMax} />
        </label>
        <label title="For Get, Watch and Compact">
          Revision <input name="revision" type="number" min="0" max="999999" placeholder="now" />
        </label>
        <div class="buttons">
          {Object.entries(buttons).map(([kind, label]) => (
            <button name="kind" value={kind}>
              {label}
            </button>
          ))}
        </div>
        <label class="check">
          <input name="serializable" type="checkbox" /> Serializable get: no quorum, may be stale
        </label>
      </form>
      <Exchanges player={player} />
    </Card>
  );
}

function Exchanges({ player }: Props) {
  const { recording, atMs } = player.moment.value;
  const sent = recording.exchanges.slice(0, countUntil(recording.exchanges, atMs));
  if (sent.length === 0) return null;
  const isPaused = !player.isPlaying.value && player.tour.value === undefined;
  return (
    <Scroll label="Requests and responses">
      <ol class="exchanges">
        {sent
          .slice(-exchangesShown)
          .toReversed()
          .map(({ member, text, answer }) => (
            <li>
              <span>
                <b>{nameOf(member)}</b> <bdi>{text}</bdi>
              </span>
              {answer !== undefined && answer.atMs <= atMs ? (
                <span class={answer.isError ? "bad" : "good"}>{answer.text}</span>
              ) : (
                <span class="waiting">{isPaused ? "waiting (press Play)" : "waiting…"}</span>
              )}
            </li>
          ))}
      </ol>
    </Scroll>
  );
}
