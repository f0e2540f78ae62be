// The kinds that the cluster serves, and where their objects are.
import { Cell } from "../core/cell";
import { ask } from "./http";

export interface Kind {
  /** PLURAL[.GROUP], as kubectl takes it. */
  id: string;
  name: string;
  plural: string;
  group: string;
  apiVersion: string;
  namespaced: boolean;
  shortNames: string[];
  verbs: string[];
  scales: boolean;
  hasStatus: boolean;
}
export interface Place {
  namespace?: string;
  name?: string;
}

interface Resource {
  resource: string;
  responseKind: { kind: string };
  scope: string;
  verbs: string[];
  shortNames?: string[];
  subresources?: { subresource: string }[];
}
interface Discovery {
  items: { metadata?: { name?: string }; versions: { version: string; resources?: Resource[] }[] }[];
}

/** Those that can be listed, each in its preferred version; built-in ones first. */
export const kinds = new Cell<Kind[]>([]);

export async function discover(signal: AbortSignal): Promise<Kind[]> {
  const accept = "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList";
  const told = await Promise.all(["/api", "/apis"].map((path) => ask<Discovery>(path, { accept, signal })));
  const found = new Map<string, Kind>();
  for (const { metadata, versions } of told.flatMap((list) => list.items))
    for (const { version, resources = [] } of versions)
      for (const resource of resources) {
        const kind = kindFrom(metadata?.name ?? "", version, resource);
        if (kind.verbs.includes("list") && !found.has(kind.id)) found.set(kind.id, kind);
      }
  const all = [...found.values()];
  if (JSON.stringify(all) !== JSON.stringify(kinds.value)) kinds.set(all);
  return kinds.value;
}

function kindFrom(group: string, version: string, r: Resource): Kind {
  return {
    id: group ? `${r.resource}.${group}` : r.resource,
    name: r.responseKind?.kind ?? r.resource,
    plural: r.resource,
    group,
    apiVersion: group ? `${group}/${version}` : version,
    namespaced: r.scope === "Namespaced",
    shortNames: r.shortNames ?? [],
    verbs: r.verbs ?? [],
    scales: r.subresources?.some((s) => s.subresource === "scale") ?? false,
    hasStatus: r.subresources?.some((s) => s.subresource === "status") ?? false,
  };
}

/** By any name that kubectl takes. */
export function kindCalled(word: string): Kind | undefined {
  const lower = word.toLowerCase();
  return kinds.value.find((k) => [k.id, k.plural, k.name.toLowerCase(), ...k.shortNames].includes(lower));
}

export function kindOf({ apiVersion, kind }: { apiVersion: string; kind: string }): Kind | undefined {
  const group = apiVersion.includes("/") ? apiVersion.split("/")[0] : "";
  return kinds.value.find((k) => k.name === kind && k.group === group);
}

/** "NetworkPolicies". */
export const titleOf = ({ name, plural }: Kind): string =>
  [...plural].map((letter, i) => (name[i]?.toLowerCase() === letter ? name[i] : letter)).join("");

const step = (part?: string) => (part ? `/${encodeURIComponent(part)}` : "");

/** In the API. */
export function pathOf(kind: Kind, { namespace, name }: Place = {}): string {
  const within = kind.namespaced && namespace ? `/namespaces${step(namespace)}` : "";
  return `/${kind.group ? "apis" : "api"}/${kind.apiVersion}${within}/${kind.plural}${step(name)}`;
}

/** In the console. */
export const pageOf = (kind: string, { namespace, name }: Place = {}): string =>
  `/console/objects/${kind}${step(namespace)}${step(name)}`;

/** As Accept of a list. */
export const onlyMetadata = "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1,application/json";
