// What followed from one message: its critical path, where the time went, and the lanes to draw it in.
import { type Message, type Role, roleNames, roleOf, roles, shortActor } from "./message";

/** `took` is in milliseconds, from its sending to that of the next step. */
export interface Step {
  message: Message;
  took: number;
  role: Role;
}

export interface Chain {
  messages: Message[];
  byId: Map<string, Message>;
  path: Step[];
  start: number;
  /** Milliseconds: the sum over the path. */
  took: number;
  role: (m: Message) => Role;
}

/** `first` and all that it led to, in their order. */
export function following(all: Message[], first: string): Message[] {
  const effects = new Map<string, string[]>(all.map((m) => [m.id, []]));
  for (const m of all) for (const cause of m.causes) effects.get(cause)?.push(m.id);
  const reached = new Set([first]);
  for (const id of reached) for (const next of effects.get(id) ?? []) reached.add(next);
  return all.filter((m) => reached.has(m.id));
}

/** Of several causes a message has waited for the last. */
function wayTo(end: Message, byId: Map<string, Message>): Message[] {
  const way = new Set([end]);
  for (const m of way) {
    const last = m.causes.flatMap((id) => byId.get(id) ?? []).sort((a, b) => b.started - a.started)[0];
    if (last) way.add(last);
  }
  return [...way].reverse();
}

/** `end` is one of `messages`. A step lasts until the next is sent; clocks that disagree make none negative. */
export function chainTo(messages: Message[], end: Message): Chain {
  const byId = new Map(messages.map((m) => [m.id, m]));
  const nodes = new Set(messages.filter((m) => roleOf(m.receiver) === "nodes").map((m) => m.process));
  const role = (m: Message) => (nodes.has(m.process) ? "nodes" : roleOf(m.receiver));
  const way = wayTo(end, byId);
  const start = (way[0] ?? end).enqueued;
  let reached = start;
  const path = way.map((message, i) => {
    const took = Math.max(0, (way[i + 1]?.enqueued ?? message.ended) - reached);
    reached += took;
    return { message, took, role: role(message) };
  });
  return { messages, byId, path, start, took: reached - start, role };
}

export const spentIn = (chain: Chain, role: Role): number =>
  chain.path.reduce((sum, step) => sum + (step.role === role ? step.took : 0), 0);

export const folds = ["role", "process", "actor"] as const;
export type Fold = (typeof folds)[number];

export function laneOf(chain: Chain, m: Message, fold: Fold): string {
  if (fold !== "role") return fold === "process" ? m.process : `${m.process} ${shortActor(m.receiver)}`;
  const role = chain.role(m);
  return role === "nodes" ? m.process : role === "store" ? `Store, ${m.process}` : roles[role];
}

export function lanesOf(chain: Chain, fold: Fold): string[] {
  const ranks = new Map(
    chain.messages.map((m) => [laneOf(chain, m, fold), fold === "process" ? 0 : roleNames.indexOf(chain.role(m))]),
  );
  return [...ranks].sort(([a, first], [b, second]) => first - second || a.localeCompare(b)).map(([name]) => name);
}
