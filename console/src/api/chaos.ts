// Chaos runs and faults. A run freezes and cuts off masters, where a watch would fall silent
// without a word: so all is polled, and no request waits long.
import {
  joined,
  type Mark,
  type Piece,
  Pulses,
  type Run,
  readPiece,
  readRun,
  type Series,
  type Stored,
  stopMark,
} from "../core/chaos";
import { ask, Failure, type Options, pauseAfter } from "./http";

export interface Scenario {
  name: string;
  about: string;
  for: string;
  majority: boolean;
  text: string;
}
export interface Fault {
  do: string;
  /** What remains. */
  for: string;
  actor?: string;
  peers?: string[];
  by?: string;
  percent?: number;
}
export interface Victim {
  name: string;
  silent?: string;
  faults?: Fault[];
}
export interface Story {
  run: Run;
  marks: Mark[];
  series: Series[];
}

const maps = "/api/v1/namespaces/troupe-chaos/configmaps";
const headOf = (id: string) => `${maps}/run-${encodeURIComponent(id)}`;
const pulses = new Pulses();

const soon = <T>(path: string, { signal, ...options }: Options, ms = 4000) =>
  ask<T>(path, { ...options, signal: AbortSignal.any([...(signal ? [signal] : []), AbortSignal.timeout(ms)]) });
const listed = async (labelSelector: string, signal: AbortSignal, ms?: number) =>
  (await soon<{ items: Stored[] }>(maps, { query: { labelSelector }, signal }, ms)).items;

/** For orders that can be given twice. */
async function insist(path: string, options: Options): Promise<void> {
  for (let left = 5; ; left--) {
    const told = await soon(path, options).catch(Failure.of);
    if (!(told instanceof Failure)) return;
    if (!told.passes || left === 0) throw told;
    await pauseAfter(told);
  }
}

export const askScenarios = async (signal: AbortSignal): Promise<Scenario[]> =>
  (await soon<{ scenarios: Scenario[] }>("/troupe/chaos/scenarios", { signal })).scenarios;

export const askVictims = async (signal: AbortSignal): Promise<Victim[]> =>
  (await soon<{ processes: Victim[] }>("/troupe/chaos/processes", { signal })).processes;

/** The newest first. */
export const askRuns = async (signal: AbortSignal): Promise<Run[]> =>
  (await listed("troupe.io/chaos=run", signal))
    .flatMap((head) => readRun(head, pulses, Date.now()) ?? [])
    .sort((a, b) => Date.parse(b.began) - Date.parse(a.began));

/** Each call gives the run as it is now, and fetches only the parts that are new. */
export function storyTeller(id: string): (signal: AbortSignal) => Promise<Story> {
  let parts: Piece[] = [];
  let began = "";
  return async (signal) => {
    const head = await soon<Stored>(headOf(id), { signal });
    const run = readRun(head, pulses, Date.now());
    if (!run) throw new Failure(422, `the ConfigMap ${head.metadata.name} is no record of a run`);
    if (run.began !== began) [parts, began] = [[], run.began];
    const known = parts.length;
    if (run.parts > known) {
      const fresh =
        run.parts === known + 1
          ? [await soon<Stored>(`${headOf(id)}-${known}`, { signal })]
          : await listed(`troupe.io/chaos=part,troupe.io/run=${id}`, signal, 30_000);
      const pieces = new Map(fresh.map(({ metadata, data }) => [metadata.name, data?.piece]));
      for (let n = known; n < run.parts; n++) parts[n] = readPiece(pieces.get(`run-${id}-${n}`));
    }
    return { run, ...joined([...parts, readPiece(head.data?.tail)]) };
  };
}

export const startRun = (wish: object): Promise<{ id: string }> =>
  ask("/troupe/chaos/runs", { method: "POST", body: { ...wish, confirm: true } });

export const stopRun = (id: string): Promise<void> =>
  insist(headOf(id), {
    method: "PATCH",
    type: "application/merge-patch+json",
    body: { metadata: { annotations: { [stopMark]: "true" } } },
  });

export const heal = (): Promise<void> => insist("/troupe/chaos/heal", { method: "POST" });
