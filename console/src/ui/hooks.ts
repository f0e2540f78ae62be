// What components read from the cluster. All of it recovers by itself, and rests while the tab is hidden.
import type { RefObject } from "preact";
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { Failure, pause, pauseAfter } from "../api/http";
import { follow, type Listed, type Wanted } from "../api/watch";
import { Cell } from "../core/cell";
import type { Thing } from "../core/object";

/** Neither: it is loading. Both: the value is from before the failure. */
export interface Loaded<T> {
  value?: T;
  failure?: Failure;
}

export function useCell<T>(cell: Cell<T>): T {
  const [, redraw] = useState(cell.value);
  useLayoutEffect(() => cell.listen(() => redraw(cell.value)), [cell]);
  return cell.value;
}

const visible = new Cell(!document.hidden);
document.addEventListener("visibilitychange", () => visible.set(!document.hidden));

type Source<T> = (signal: AbortSignal, tell: (now: T | Failure) => void) => Promise<void>;

/** What `source` told last. Another `subject` begins from nothing; another `round` keeps the value meanwhile. */
export function useSource<T>(subject: unknown, source: Source<T>, round?: unknown): Loaded<T> {
  const key = JSON.stringify(subject);
  const [state, setState] = useState<Loaded<T> & { key?: string }>({});
  const shown = useCell(visible);
  useEffect(() => {
    if (!shown) return;
    const stop = new AbortController();
    void source(stop.signal, (now) => {
      if (stop.signal.aborted) return;
      if (!(now instanceof Failure)) setState({ key, value: now });
      else setState((old) => ({ key, failure: now, value: old.key === key && now.passes ? old.value : undefined }));
    });
    return () => stop.abort();
  }, [key, shown, round]);
  return state.key === key ? state : {};
}

/** Loads until it succeeds, and with `everyMs` again after each such pause. */
export function useLoad<T>(
  subject: unknown,
  load: (signal: AbortSignal) => Promise<T>,
  everyMs = 0,
  round?: unknown,
): Loaded<T> {
  const newest = useRef(load);
  newest.current = load;
  const source: Source<T> = async (signal, tell) => {
    while (!signal.aborted) {
      const now = await newest.current(signal).catch(Failure.of);
      tell(now);
      if (now instanceof Failure) await Promise.all([pauseAfter(now), pause(now.passes ? 0 : everyMs)]);
      else if (everyMs) await pause(everyMs);
      else return;
    }
  };
  return useSource(subject, source, `${everyMs} ${round}`);
}

export const useWatch = <T extends Thing = Thing>(wanted: Wanted): Loaded<Listed<T>> =>
  useSource<Listed<T>>(wanted, (signal, tell) => follow(wanted, signal, tell));

const second = new Cell(Date.now());
setInterval(() => second.set(Date.now()), 1000);
export const useNow = (): number => useCell(second);

/** Something that the user starts, and how it went. It is never repeated by itself. */
export function useAction(): { busy?: boolean; failure?: Failure; run: (action: () => Promise<unknown>) => void } {
  const [state, setState] = useState<{ busy?: boolean; failure?: Failure }>({});
  const run = (action: () => Promise<unknown>) => {
    setState({ busy: true });
    action().then(
      () => setState({}),
      (error) => setState({ failure: Failure.of(error) }),
    );
  };
  return { ...state, run };
}

/** Inside its borders and scroll bars, in CSS pixels. */
export function useSize(of: RefObject<HTMLElement>): { width: number; height: number } {
  const [size, setSize] = useState({ width: 0, height: 0 });
  useLayoutEffect(() => {
    const element = of.current;
    if (!element) return;
    const observer = new ResizeObserver(() => setSize({ width: element.clientWidth, height: element.clientHeight }));
    observer.observe(element);
    return () => observer.disconnect();
  }, [of]);
  return size;
}
