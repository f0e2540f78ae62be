// The objects of one kind, live, in the server's columns; and the list of all kinds.
import { useMemo } from "preact/hooks";
import { ask } from "../api/http";
import { type Kind, kinds, onlyMetadata, pageOf, pathOf, titleOf } from "../api/kinds";
import type { Listed, Row } from "../api/watch";
import { age, number } from "../core/format";
import { fullName, type Thing, toneOf } from "../core/object";
import { useCell, useLoad, useNow, useWatch } from "../ui/hooks";
import { Await, Button, Empty, Filter, Heading, Panel, Pill, Toggle } from "../ui/parts";
import { adjust, useRoute } from "../ui/route";
import { Rows } from "../ui/rows";

interface Shown {
  name: string;
  text: (row: Row) => string;
}
const naturally = new Intl.Collator("en", { numeric: true }).compare;

function columnsOf({ columns }: Listed<Row>, wide: boolean, namespaces: boolean): Shown[] {
  const out = columns.flatMap(({ name, priority }, i): Shown[] => {
    const text = (row: Row) => (name === "Age" ? row.metadata.creationTimestamp : String(row.cells[i] ?? ""));
    return wide || !priority ? [{ name, text }] : [];
  });
  if (out.length === 0) out.push({ name: "Name", text: (row) => row.metadata.name });
  if (namespaces)
    out.splice(innerWidth < 760 ? out.length : 1, 0, {
      name: "Namespace",
      text: (row) => row.metadata.namespace ?? "",
    });
  return out;
}

function widthOf(column: Shown, sample: Row[]): string {
  const longest =
    column.name === "Age" ? 6 : Math.max(column.name.length, ...sample.map((row) => column.text(row).length));
  return `minmax(${Math.min(longest, 40) + 3}ch, ${longest + 3}fr)`;
}

function ObjectRows({ kind, listed }: { kind: Kind; listed: Listed<Row> }) {
  const { query } = useRoute();
  const now = useNow();
  const columns = columnsOf(listed, !!query.wide, kind.namespaced && !query.namespace);
  const rows = useMemo(() => {
    const words = (query.filter ?? "").toLowerCase().split(" ").filter(Boolean);
    const textOf = ({ metadata, cells }: Row) =>
      `${fullName(metadata)} ${cells?.join(" ")} ${Object.entries(metadata.labels ?? {}).map((l) => l.join("="))}`.toLowerCase();
    const key = columns.find((c) => c.name === query.sort)?.text ?? ((row: Row) => fullName(row.metadata));
    return listed.items
      .filter((row) => words.every((word) => textOf(row).includes(word)))
      .sort((a, b) => naturally(key(a), key(b)) * (query.down ? -1 : 1));
  }, [listed, query]);
  if (rows.length === 0)
    return (
      <Empty>
        {listed.items.length
          ? "None matches the filter."
          : `There are no ${titleOf(kind)}${kind.namespaced && query.namespace ? ` in ${query.namespace}` : ""}.`}
      </Empty>
    );

  const cell = (row: Row, { name, text }: Shown, first: boolean) => {
    if (first) return <a href={pageOf(kind.id, row.metadata)}>{text(row) || row.metadata.name}</a>;
    if (name === "Status") return <Pill tone={toneOf(text(row))}>{text(row)}</Pill>;
    return <span title={text(row)}>{name === "Age" ? age(text(row), now) : text(row)}</span>;
  };
  const head = ({ name }: Shown) => (
    <Button class="bare" title="Sort" onClick={() => adjust({ sort: name, down: query.sort === name && !query.down })}>
      {name}
      {query.sort === name && (query.down ? " ↓" : " ↑")}
    </Button>
  );
  return (
    <Rows
      label={titleOf(kind)}
      count={rows.length}
      rowHeight={34}
      heads={columns.map(head)}
      widths={columns.map((c) => widthOf(c, rows.slice(0, 200))).join(" ")}
      cells={(i) => columns.map((column, at) => rows[i] && cell(rows[i], column, at === 0))}
    />
  );
}

/** Who may not list namespaces types the name. */
function NamespaceChoice({ chosen = "" }: { chosen?: string }) {
  const { value, failure } = useLoad(
    0,
    (signal) => ask<{ items: Thing[] }>("/api/v1/namespaces", { accept: onlyMetadata, signal }),
    60_000,
  );
  const choose = (e: { currentTarget: { value: string } }) => adjust({ namespace: e.currentTarget.value });
  if (failure?.code === 403)
    return <input aria-label="Namespace" placeholder="Namespace" defaultValue={chosen} onChange={choose} />;
  const names = new Set(["", ...(value?.items.map((n) => n.metadata.name) ?? []), chosen]);
  return (
    <select aria-label="Namespace" value={chosen} onChange={choose}>
      {[...names].map((name) => (
        <option key={name} value={name}>
          {name || "All namespaces"}
        </option>
      ))}
    </select>
  );
}

export function ObjectList({ kind }: { kind: Kind }) {
  const { query } = useRoute();
  const listed = useWatch<Row>({
    path: pathOf(kind, { namespace: query.namespace }),
    table: true,
    poll: !kind.verbs.includes("watch"),
  });
  return (
    <>
      <Heading title={titleOf(kind)} marks={listed.value && <Pill>{number(listed.value.items.length)}</Pill>}>
        <Filter label="Filter by text or label" value={query.filter} set={(filter) => adjust({ filter })} />
        {kind.namespaced && <NamespaceChoice chosen={query.namespace} />}
        <Toggle on={!!query.wide} set={(wide) => adjust({ wide })}>
          All columns
        </Toggle>
      </Heading>
      <div class="panel fill">
        <Await on={listed}>{(value) => <ObjectRows kind={kind} listed={value} />}</Await>
      </div>
    </>
  );
}

export function AllKinds() {
  const { filter = "" } = useRoute().query;
  const found = useCell(kinds).filter((kind) => kind.id.includes(filter.toLowerCase()));
  return (
    <>
      <Heading
        title="All kinds"
        marks={<Pill>{found.length}</Pill>}
        says="Everything that this cluster serves, custom kinds too, by API group."
      >
        <Filter label="Filter kinds" value={filter} set={(text) => adjust({ filter: text })} />
      </Heading>
      {found.length === 0 && <Empty>None matches the filter.</Empty>}
      <div class="kinds">
        {[...new Set(found.map((kind) => kind.group))].map((group) => (
          <Panel key={group} title={group || "core"}>
            {found
              .filter((kind) => kind.group === group)
              .map((kind) => (
                <a key={kind.id} href={pageOf(kind.id)}>
                  {titleOf(kind)}
                </a>
              ))}
          </Panel>
        ))}
      </div>
    </>
  );
}
