// The actors of all processes, and the debugger.
import type { Process } from "../core/actors";
import { ask, type Query } from "./http";
import type { Member } from "./members";

export interface Replica extends Member {
  term: number | null;
  lag: number;
  sync: { count: number; median_ms: number; max_ms: number } | null;
}
export interface Picture {
  time: string;
  processes: Process[];
  missing: { name: string; why: string }[];
  /** Processes that must be asked for by name. */
  more: string[];
  raft: { term: number; leader: string; members: Replica[] };
}

export interface Held {
  id: number;
  type: string;
  sender: string;
  object: string;
  cause: string;
  waited_ms: number;
  due_in_ms: number;
  content: unknown;
}
export interface Debugged {
  paused: boolean;
  ends_in_ms: number;
  held: number;
  waiting: Held[];
  rules: { do: string; type: string; object: string; left: number; ends_in_ms: number }[];
  /** Types, each with an example. */
  injectable: Record<string, unknown>;
}

export const debug = <T = Debugged>(actor: string, verb: string, query?: Query, body?: string): Promise<T> =>
  ask(`/troupe/debug/${verb}`, { method: "POST", query: { actor, ...query }, body });
