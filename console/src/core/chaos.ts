// A chaos run, from its record (actors/chaos/record/format.hpp). Times are seconds since it began.
import type { Metadata, Tone } from "./object";

export interface Stored {
  metadata: Metadata;
  data?: Record<string, string>;
}
export interface Invariant {
  name: string;
  is: "holds" | "broken" | "unchecked";
  sentence: string;
  at?: number;
  object?: string;
}
export interface Summary {
  id: string;
  scenario: string;
  seed: string;
  began: string;
  planned: number;
  took?: number;
  verdict: "running" | "held" | "broken" | "undecided";
  stopped: boolean;
  headline: string;
  trouble?: string;
  repeat?: string;
  invariants: Invariant[];
  /** When it was written: milliseconds since 1970, by the run's clock. */
  beat: number;
  parts: number;
  leftOut: number;
}
export interface Mark {
  lane: string;
  at: number;
  lasts?: number;
  text: string;
  actor?: string;
  object?: string;
}
/** Requests by second. */
export interface Series {
  name: string;
  good: number[];
  failed: number[];
}
export interface Piece {
  events: Mark[];
  requests: (Series & { from: number })[];
}
export interface Run extends Summary {
  state: Summary["verdict"] | "stopping" | "abandoned";
  /** Up to its end, or to its last beat. */
  length: number;
}

export const stopMark = "troupe.io/stop";
const abandonedAfterMs = 30_000;

export const tones: Record<Run["state"] | Invariant["is"], Tone> = {
  running: "plain",
  stopping: "plain",
  held: "good",
  holds: "good",
  broken: "broken",
  undecided: "slow",
  abandoned: "slow",
  unchecked: "slow",
};
export const goesOn = ({ state }: Run): boolean => state === "running" || state === "stopping";

function parsed<T>(text = ""): Partial<T> {
  try {
    return JSON.parse(text) ?? {};
  } catch {
    return {};
  }
}

/** Whether runs still beat. A change counts by our clock, since the run's may differ from it. */
export class Pulses {
  private readonly last = new Map<string, { beat: number; heard: number }>();

  isSilent({ id, beat }: Summary, now: number): boolean {
    const old = this.last.get(id);
    const heard = !old ? Math.min(beat, now) : old.beat === beat ? old.heard : now;
    this.last.set(id, { beat, heard });
    return now - heard > abandonedAfterMs;
  }
}

/** None: it is no run's head. */
export function readRun({ metadata, data }: Stored, pulses: Pulses, now: number): Run | undefined {
  const summary = parsed<Summary>(data?.summary) as Summary;
  const length = summary.took ?? (summary.beat - Date.parse(summary.began)) / 1000;
  if (typeof summary.id !== "string" || !Array.isArray(summary.invariants) || !Number.isFinite(length))
    return undefined;
  const going = metadata.annotations?.[stopMark] ? "stopping" : "running";
  const state = summary.verdict !== "running" ? summary.verdict : pulses.isSilent(summary, now) ? "abandoned" : going;
  return { ...summary, state, length };
}

export function readPiece(text?: string): Piece {
  const { events = [], requests = [] } = parsed<Piece>(text);
  return { events, requests };
}

/** Marks come by their time. Seconds that no piece has count 0. */
export function joined(pieces: Piece[]): { marks: Mark[]; series: Series[] } {
  const series = new Map<string, Series>();
  for (const { name, from, good, failed } of pieces.flatMap((piece) => piece.requests)) {
    const all = series.get(name) ?? { name, good: [], failed: [] };
    series.set(name, all);
    good.forEach((n, i) => {
      all.good[from + i] = n;
      all.failed[from + i] = failed[i] ?? 0;
    });
  }
  return { marks: pieces.flatMap((piece) => piece.events).sort((a, b) => a.at - b.at), series: [...series.values()] };
}

/** The search of the Messages view for a mark: about its object or actor, up to a second after it. */
export function messagesOf(run: Summary, { at, actor = "", object }: Partial<Mark> & { at: number }) {
  const path = actor.split("/").slice(1).join("/"); // the trace names actors without their process
  const q = object ? `object:${object}` : path && `actor:${path}`;
  return { q, until: new Date(Date.parse(run.began) + at * 1000 + (q ? 1000 : 0)).toJSON() };
}
