// Which part of a story is shown: from which request, to which message.
import { useMemo } from "preact/hooks";
import { kindCalled } from "../api/kinds";
import { originsOf, type Story, storyOfMessage, storyOfObject } from "../api/trace";
import { type Chain, chainTo, following } from "../core/chain";
import { type Message, objectIn, roleOf, type Write } from "../core/message";
import { fullName } from "../core/object";
import { type Loaded, useLoad } from "../ui/hooks";

export interface Telling {
  story: Story;
  title: string;
  origins: Write[];
  origin?: Write;
  /** Absent: no message was found. */
  chain?: Chain;
}

/** Either `object` or `id`; `from` and `to` are ids of messages. */
export interface Choice {
  object?: string;
  id?: string;
  from?: string;
  to?: string;
}

/** An object has settled with the last thing that the cluster itself wrote to it. */
function settling(messages: Message[], object: string): Message | undefined {
  const { kind, name } = objectIn(object);
  const plural = kindCalled(kind)?.plural;
  return messages.findLast(
    (m) =>
      m.type === "client.call" &&
      m.sender !== "api/front" &&
      m.object.startsWith(`${plural}/`) &&
      objectIn(m.object).name === name,
  );
}

function tell(story: Story, { id, from, to }: Choice): Telling {
  const { events, object } = story;
  const origins = object ? originsOf(story) : [];
  const hadEffect = (w: Write) => following(events, w.id).some((m) => roleOf(m.receiver) === "controllers"); // a dry run has none
  const origin = origins.find((w) => w.id === (from ?? id)) ?? origins.slice(0, 20).find(hadEffect) ?? origins[0];
  const messages = origin ? following(events, origin.id) : events;
  const usualEnd = object ? settling(messages, object) : following(messages, id ?? "").at(-1);
  const end = messages.find((m) => m.id === to) ?? usualEnd ?? messages.at(-1);
  const { kind, namespace, name = "" } = objectIn(object ?? "");
  const title = object
    ? `${kindCalled(kind)?.name ?? kind} ${fullName({ namespace, name })}`
    : (events.find((m) => m.id === id)?.type ?? "Causal chain");
  return { story, title, origins, origin, chain: end && chainTo(messages, end) };
}

export function useTelling(choice: Choice, live: boolean): Loaded<Telling> {
  const { object, id, from, to } = choice;
  const nothing: Story = { events: [], more: false, missing: [] };
  const load = async (signal: AbortSignal) =>
    object ? storyOfObject(object, signal) : id ? storyOfMessage(id, signal) : nothing;
  const { value, failure } = useLoad([object, id], load, live ? 2000 : 0);
  return { failure, value: useMemo(() => value && tell(value, choice), [value, from, to]) };
}
