import { kindCalled, pageOf } from "../api/kinds";
import { age } from "../core/format";
import type { Thing } from "../core/object";
import { useNow, useWatch } from "../ui/hooks";
import { Await, Empty, Panel } from "../ui/parts";

interface Happening extends Thing {
  type?: string;
  reason?: string;
  message?: string;
  count?: number;
  lastTimestamp?: string;
  series?: { lastObservedTime?: string };
  involvedObject: { kind?: string; namespace?: string; name?: string };
}

const shown = 12;
const timeOf = (e: Happening) => e.series?.lastObservedTime ?? e.lastTimestamp ?? e.metadata.creationTimestamp;
const Ago = ({ time }: { time: string }) => (
  <time class="soft" title={time}>
    {age(time, useNow())} ago
  </time>
);

/** The newest events that a field selector finds; `named`: with a link to the object of each. */
export function Events({
  title,
  namespace,
  selector,
  named,
}: {
  title: string;
  namespace?: string;
  selector: string;
  named?: boolean;
}) {
  const events = useWatch<Happening>({
    path: `/api/v1${namespace ? `/namespaces/${namespace}` : ""}/events`,
    query: { fieldSelector: selector },
  });
  const newest = events.value?.items
    .toSorted((a, b) => Number(b.metadata.resourceVersion) - Number(a.metadata.resourceVersion))
    .slice(0, shown);
  return (
    <Panel title={title}>
      <Await on={events}>
        {() =>
          newest?.length ? (
            <ul class="timed">
              {newest.map((e) => (
                <li key={e.metadata.uid}>
                  <Ago time={timeOf(e)} />
                  <span class={e.type === "Warning" ? "slow" : ""}>
                    {e.reason}
                    {(e.count ?? 0) > 1 && ` ×${e.count}`}
                  </span>
                  <span>
                    {named && (
                      <>
                        <a href={pageOf(kindCalled(e.involvedObject.kind ?? "")?.id ?? "", e.involvedObject)}>
                          {e.involvedObject.name}
                        </a>
                        :{" "}
                      </>
                    )}
                    {e.message}
                  </span>
                </li>
              ))}
            </ul>
          ) : (
            <Empty>None lately.</Empty>
          )
        }
      </Await>
    </Panel>
  );
}
