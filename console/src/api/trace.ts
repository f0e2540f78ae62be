// Searches of the trace, over all processes.
import { type Found, type Message, objectIn, readFound, type Write, writesIn } from "../core/message";
import { fullName } from "../core/object";
import { type Query, request } from "./http";
import { kindCalled } from "./kinds";

const idsAtOnce = 300;
const effectHops = 20; // from a request, enough to pass the store and reach the controllers

export async function search(query: Query, signal: AbortSignal): Promise<Found> {
  return readFound(await (await request("/troupe/trace", { query: { everywhere: true, ...query }, signal })).text());
}

export async function effectsOf(ids: string[], signal: AbortSignal): Promise<Message[]> {
  return ids.length
    ? (await search({ "caused-by": ids.slice(0, idsAtOnce).join(","), limit: idsAtOnce }, signal)).events
    : [];
}

/** Messages with their causes; `object` is whose story they tell, if they tell one. */
export interface Story extends Found {
  object?: string;
}

export async function storyOfObject(object: string, signal: AbortSignal): Promise<Story> {
  return { ...(await search({ object, chain: "causes", limit: 1000 }, signal)), object };
}

/** The object that `write` has changed, once one of its effects names it. */
function objectOf(write: Write, effects: Message[]): string | undefined {
  const named = effects
    .map((m) => objectIn(m.object))
    .find((o) => o.name && kindCalled(o.kind)?.plural === write.plural);
  return named?.name && `${write.plural}/${fullName({ namespace: named.namespace, name: write.name ?? named.name })}`;
}

/** What led to a message and what came of it; for a change of an object, that object's story. */
export async function storyOfMessage(id: string, signal: AbortSignal): Promise<Story> {
  const found = await search({ ids: id, chain: "causes" }, signal);
  const known = new Map(found.events.map((m) => [m.id, m]));
  let write = writesIn(found.events).find((w) => w.id === id);
  let edge = [id];
  for (let hop = 0; hop < effectHops && edge.length > 0; hop++) {
    const effects = (await effectsOf(edge, signal)).filter((m) => !known.has(m.id));
    const object = write && objectOf(write, effects);
    if (object) {
      const story = await storyOfObject(object, signal);
      if (story.events.some((m) => m.id === id)) return story;
      write = undefined;
    }
    for (const m of effects) known.set(m.id, m);
    edge = effects.map((m) => m.id);
  }
  return {
    ...found,
    more: found.more || edge.length > 0,
    events: [...known.values()].sort((a, b) => a.enqueued - b.enqueued),
  };
}

/** Changes among the last requests of each master. */
export async function latestWrites(most: number, signal: AbortSignal): Promise<Write[]> {
  const { events } = await search({ type: "edge.arrived", limit: 2000 }, signal);
  const ids = writesIn(events)
    .filter((w) => w.plural !== "leases" && w.plural !== "events")
    .slice(0, most)
    .map((w) => w.id);
  // Whom a token names is known two messages later; a chain from there has it in the request.
  const calls = (await effectsOf(ids, signal)).map((m) => m.id).join(",");
  const named = calls
    ? (await search({ "caused-by": calls, type: "api_server.identified", chain: "causes" }, signal)).events
    : [];
  return writesIn(events.filter((m) => ids.includes(m.id)).map((m) => named.find(({ id }) => id === m.id) ?? m));
}

/** The requests in a story that changed its object itself; where there is none, those that led to it. */
export function originsOf({ events, object = "" }: Story): Write[] {
  const { kind, name } = objectIn(object);
  const all = writesIn(events);
  const own = all.filter((w) => w.plural === kindCalled(kind)?.plural && (w.name ?? name) === name);
  return own.length ? own : all;
}
