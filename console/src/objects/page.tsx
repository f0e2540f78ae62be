// One object, live: its why first.
import { withQuery } from "../api/http";
import { type Kind, pageOf, pathOf } from "../api/kinds";
import { dated } from "../core/format";
import { fullName, healthOf, type Thing } from "../core/object";
import { useWatch } from "../ui/hooks";
import { Await, Empty, Facts, Heading, HealthPill, lazy, Panel, Pill } from "../ui/parts";
import { useRoute } from "../ui/route";
import { Actions } from "./actions";
import { Events } from "./events";
import { Family } from "./family";
import { History } from "./history";
import { Logs } from "./logs";
import { Why } from "./why";

export interface Subject {
  kind: Kind;
  thing: Thing;
}

const Yaml = lazy<Subject>(async () => (await import("./yaml")).Yaml);
const Terminal = lazy<Subject>(async () => (await import("./terminal")).Terminal);

function Overview({ kind, thing }: Subject) {
  const { metadata } = thing;
  const pod = kind.id === "pods" ? thing.spec : undefined;
  const about =
    kind.id === "nodes"
      ? `involvedObject.kind=Node,involvedObject.name=${metadata.name}`
      : `involvedObject.uid=${metadata.uid}`;
  const facts = {
    Created: dated(metadata.creationTimestamp, Date.now()),
    Node: pod?.nodeName && <a href={pageOf("nodes", { name: pod.nodeName })}>{pod.nodeName}</a>,
    Pods: kind.id === "nodes" && (
      <a href={withQuery(pageOf("pods"), { filter: metadata.name, wide: true })}>on this node</a>
    ),
    Images: pod?.containers?.map((c) => c.image).join(", "),
    Labels:
      metadata.labels &&
      Object.entries(metadata.labels).map((label) => (
        <div>
          <code>{label.join("=")}</code>
        </div>
      )),
  };
  return (
    <>
      <Why kind={kind.id} thing={thing} />
      <div class="columns left-wider">
        <Events title="Events" namespace={metadata.namespace} selector={about} />
        <div class="stack">
          <Family kind={kind} thing={thing} />
          <Panel title="Facts">
            <Facts of={facts} />
          </Panel>
        </div>
      </div>
    </>
  );
}

export function ObjectPage({ kind, namespace, name }: { kind: Kind; namespace?: string; name: string }) {
  const { query } = useRoute();
  const found = useWatch({
    path: pathOf(kind, { namespace }),
    query: { fieldSelector: `metadata.name=${name.replace(/[\\,=]/g, "\\$&")}` },
    poll: !kind.verbs.includes("watch"),
  });
  const thing = found.value?.items.find((item) => item.metadata.name === name);
  const title = fullName({ namespace, name });
  const tabs = Object.entries({ Overview, History, YAML: Yaml, ...(kind.id === "pods" ? { Logs, Terminal } : {}) });
  const Tab = tabs.find(([label]) => label.toLowerCase() === query.tab)?.[1] ?? Overview;
  return (
    <>
      <Heading
        title={title}
        marks={
          <>
            <Pill>{kind.name}</Pill>
            <HealthPill of={thing && healthOf(kind.id, thing)} />
          </>
        }
      >
        {thing && <Actions kind={kind} thing={thing} />}
      </Heading>
      <nav class="tabs" aria-label="Parts of the object">
        {tabs.map(([label, part]) => (
          <a
            key={label}
            href={withQuery(location.pathname, { tab: label.toLowerCase() })}
            aria-current={part === Tab && "page"}
          >
            {label}
          </a>
        ))}
        <a href={withQuery("/console/messages/chain", { object: `${kind.plural}/${title}` })}>Messages</a>
      </nav>
      <Await on={found}>
        {() =>
          thing ? (
            <Tab key={thing.metadata.uid} kind={kind} thing={thing} />
          ) : (
            <Empty>There is no such {kind.name} now. Its messages tell what became of it.</Empty>
          )
        }
      </Await>
    </>
  );
}
