// The address is the state of a view: whoever opens it sees the same.
import { type Query, withQuery } from "../api/http";
import { Cell } from "../core/cell";
import { useCell } from "./hooks";

export interface Route {
  /** The path below /console. */
  steps: string[];
  query: Record<string, string | undefined>;
}

function decoded(step: string): string {
  try {
    return decodeURIComponent(step);
  } catch {
    return step;
  }
}

const read = (): Route => ({
  steps: location.pathname.split("/").slice(2).filter(Boolean).map(decoded),
  query: Object.fromEntries(new URLSearchParams(location.search)),
});
const route = new Cell(read());
export const useRoute = (): Route => useCell(route);

export function go(address: string): void {
  history.pushState(null, "", address);
  route.set(read());
}

/** This view's address with some parameters changed. */
export const here = (changes: Query): string => withQuery(location.pathname, { ...route.value.query, ...changes });

/** Without a step in the browser's history. */
export function adjust(changes: Query): void {
  history.replaceState(null, "", here(changes));
  route.set(read());
}

addEventListener("popstate", () => route.set(read()));
addEventListener("click", (click) => {
  const address = (click.target as Element).closest?.("a")?.getAttribute("href");
  if (!address?.startsWith("/console") || click.ctrlKey || click.metaKey || click.shiftKey) return;
  click.preventDefault();
  go(address);
});
