import { Fragment } from "preact";
import { ask, withQuery } from "../api/http";
import { type Kind, kindCalled, kinds, onlyMetadata, pageOf, pathOf, titleOf } from "../api/kinds";
import { number } from "../core/format";
import { useCell, useLoad } from "../ui/hooks";
import { useRoute } from "../ui/route";

const groups = {
  Workloads: ["pods", "deployments", "statefulsets", "daemonsets", "jobs", "cronjobs"],
  Network: ["services", "ingresses"],
  Data: ["persistentvolumeclaims", "configmaps", "secrets"],
  More: ["nodes", "namespaces", "events"],
};

/** Whether its list is read for a number: reading Secrets alarms those who read audit logs. */
const isCounted = (kind: Kind) => kind.id !== "secrets" && kind.id !== "events";

function Count({ path, round }: { path: string; round: boolean }) {
  type Page = { items: unknown[]; metadata: { remainingItemCount?: number } };
  const { value } = useLoad(
    path,
    (signal) => ask<Page>(path, { query: { limit: 1 }, accept: onlyMetadata, signal }),
    15_000,
    round,
  );
  return value?.items?.length ? (
    <span>{number(value.items.length + (value.metadata.remainingItemCount ?? 0))}</span>
  ) : null;
}

export function Navigation() {
  const { steps, query } = useRoute();
  useCell(kinds);
  const shown = steps[0] === "objects" ? kindCalled(steps[1] ?? "") : undefined;
  const namespace = query.namespace;
  const view = (step: string, title: string) => (
    <a href={`/console/${step}`} aria-current={!shown && (steps[0] ?? "") === step && "page"}>
      {title}
    </a>
  );
  const list = (kind?: Kind) =>
    kind && (
      <a key={kind.id} href={withQuery(pageOf(kind.id), { namespace })} aria-current={kind === shown && "page"}>
        {titleOf(kind).replace("PersistentVolume", "")}
        {isCounted(kind) && <Count path={pathOf(kind, { namespace })} round={kind === shown} />}
      </a>
    );
  return (
    <nav class="side" aria-label="Views">
      {view("", "Cluster")}
      {view("messages", "Messages")}
      {view("actors", "Actors")}
      {view("chaos", "Chaos")}
      {view("objects", "All kinds")}
      {Object.entries(groups).map(([title, ids]) => (
        <Fragment key={title}>
          <p class="wide">{title}</p>
          {ids.map(kindCalled).map(list)}
        </Fragment>
      ))}
      {shown && !Object.values(groups).flat().includes(shown.plural) && list(shown)}
    </nav>
  );
}
