// Ctrl K: a view, a kind, an object by a part of its name (KIND/PART for any kind), or a search of messages.
import { useState } from "preact/hooks";
import { ask, withQuery } from "../api/http";
import { kindCalled, kinds, onlyMetadata, pageOf, pathOf, titleOf } from "../api/kinds";
import { fullName, type Thing } from "../core/object";
import { useLoad } from "../ui/hooks";
import { Dialog } from "../ui/parts";
import { go } from "../ui/route";

interface Hit {
  text: string;
  sort: string;
  address: string;
}

const usual = ["deployments", "statefulsets", "daemonsets", "jobs", "services", "nodes", "pods"];
const views: Hit[] = [
  { text: "Cluster", sort: "view", address: "/console/" },
  { text: "Messages", sort: "view", address: "/console/messages" },
  { text: "Actors", sort: "view", address: "/console/actors" },
  { text: "Chaos", sort: "view", address: "/console/chaos" },
];

/** None where the user may not list them. */
async function objectsOf(id: string, signal: AbortSignal): Promise<Hit[]> {
  const kind = kindCalled(id);
  if (!kind) return [];
  const list = await ask<{ items: Thing[] }>(pathOf(kind), {
    query: { limit: 5000 },
    accept: onlyMetadata,
    signal,
  }).catch(() => undefined);
  return (list?.items ?? []).map(({ metadata }) => ({
    text: fullName(metadata),
    sort: kind.name,
    address: pageOf(kind.id, metadata),
  }));
}

export function Finder({ close }: { close: () => void }) {
  const [text, setText] = useState("");
  const [at, setAt] = useState(0);
  const [head = "", ...rest] = text.trim().split("/");
  const named = rest.length ? kindCalled(head) : undefined;
  const ids = named ? [named.id] : usual;
  const objects = useLoad(ids, (signal) => Promise.all(ids.map((id) => objectsOf(id, signal)))).value?.flat() ?? [];
  const lists = kinds.value.map((kind) => ({ text: titleOf(kind), sort: kind.apiVersion, address: pageOf(kind.id) }));
  const part = (named ? rest.join("/") : text.trim()).toLowerCase();
  const hits = (named ? objects : [...views, ...objects, ...lists])
    .filter((hit) => hit.text.toLowerCase().includes(part))
    .slice(0, 10);
  if (text.trim()) hits.push({ text, sort: "search messages", address: withQuery("/console/messages", { q: text }) });

  const pressed = (key: KeyboardEvent) => {
    const move = { ArrowDown: 1, ArrowUp: hits.length - 1 }[key.key];
    if (move !== undefined) setAt((at + move) % hits.length);
    else if (key.key === "Enter" && hits[at]) {
      close();
      go(hits[at].address);
    } else return;
    key.preventDefault();
  };
  return (
    <Dialog title="Go to" close={close}>
      <div class="stack">
        <input
          role="combobox"
          aria-label="Go to"
          aria-expanded
          aria-controls="hits"
          aria-activedescendant={`hit-${at}`}
          placeholder="web, configmap/settings, actor:leader/scheduler took:>5ms"
          value={text}
          onKeyDown={pressed}
          onInput={(e) => {
            setText(e.currentTarget.value);
            setAt(0);
          }}
        />
        <div id="hits" role="listbox" aria-label="Found">
          {hits.map((hit, i) => (
            <a
              key={hit.address}
              id={`hit-${i}`}
              role="option"
              aria-selected={i === at}
              href={hit.address}
              onClick={close}
            >
              {hit.text} <span class="soft">{hit.sort}</span>
            </a>
          ))}
        </div>
      </div>
    </Dialog>
  );
}
