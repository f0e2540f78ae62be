// A run's time line for a width in pixels. What is drawn grows with the width, not with the run.
import type { Mark, Series } from "./chaos";

/** Seconds since the run began; the first is before the second. */
export type Range = [number, number];
export const shortestRange = 0.5;

/** "1:07", "1:02:03"; with `fine`, "1:07.2". */
export function stopwatch(seconds: number, fine = false): string {
  const tenths = Math.floor(Math.max(0, seconds) * 10 + 1e-6);
  const [hours, minutes] = [Math.floor(tenths / 36000), Math.floor(tenths / 600) % 60];
  const two = (n: number) => String(n).padStart(2, "0");
  const whole = `${hours ? `${hours}:${two(minutes)}` : minutes}:${two(Math.floor(tenths / 10) % 60)}`;
  return fine ? `${whole}.${tenths % 10}` : whole;
}

/** The shortest round span that is at least `least`. */
export const roundStep = (least: number): number =>
  [0.1, 0.2, 0.5, 1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 1800].find((step) => step >= least) ??
  Math.ceil(least / 3600) * 3600;

export function ticksIn([from, to]: Range, step: number): number[] {
  const first = Math.ceil(from / step);
  return Array.from({ length: Math.floor(to / step) - first + 1 }, (_, i) => (first + i) * step);
}

/** Moved, and if need be cut, to lie within the run. */
export function within([from, to]: Range, whole: number): Range {
  const length = Math.min(whole, Math.max(shortestRange, to - from));
  const start = Math.max(0, Math.min((from + to - length) / 2, whole - length));
  return [start, start + length];
}

/** What an address shows: its range; else, in a long run, what led to its moment; else all. */
export function rangeOf(query: { from?: string; to?: string; at?: string }, whole: number): Range {
  const [from = 0, to = 0, at = 0] = [query.from, query.to, query.at].map(Number);
  if (Number.isFinite(to - from) && from < to) return within([from, to], whole);
  return Number.isFinite(at) && whole > 60 ? within([at - 25, at + 5], whole) : [0, whole];
}

/** Marks that begin too close together to be told apart; `end` is where the longest ends. */
export interface Heap {
  at: number;
  end: number;
  marks: Mark[];
}

/** `marks` are in order of time. Heaps begin at least `apart` seconds from each other. */
export function heapsOf(marks: Mark[], [from, to]: Range, apart: number): Heap[] {
  const heaps: Heap[] = [];
  for (const mark of marks) {
    const end = Math.min(to, Math.max(0, mark.at) + (mark.lasts ?? 0));
    if (mark.at > to || end < from) continue;
    const at = Math.max(from, mark.at);
    const last = heaps.at(-1);
    if (last && at - last.at < apart) {
      last.marks.push(mark);
      last.end = Math.max(last.end, end);
    } else heaps.push({ at, end, marks: [mark] });
  }
  return heaps;
}

export interface Column {
  at: number;
  good: number;
  failed: number;
}

/** Sums over `step` whole seconds each, at its multiples, so that they stay put while a run goes on. */
export function columnsOf({ good, failed }: Series, [from, to]: Range, step: number): Column[] {
  const columns: Column[] = [];
  const sum = (all: number[], at: number) => all.slice(at, at + step).reduce((a, b) => a + b, 0);
  for (let at = Math.floor(from / step) * step; at < Math.min(to, good.length); at += step)
    columns.push({ at, good: sum(good, at), failed: sum(failed, at) });
  return columns.filter((column) => column.good + column.failed > 0);
}
