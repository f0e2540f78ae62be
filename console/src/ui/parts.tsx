// What all views are made of.
import type { ComponentChildren, ComponentType, JSX } from "preact";
import { useEffect, useLayoutEffect, useRef } from "preact/hooks";
import { Failure } from "../api/http";
import { capital } from "../core/format";
import type { Health, Tone } from "../core/object";
import { type Loaded, useAction, useLoad } from "./hooks";

type Content = ComponentChildren;

export const Pill = ({ tone = "plain", children }: { tone?: Tone; children: Content }) => (
  <span class={`pill ${tone}`}>{children}</span>
);
export const HealthPill = ({ of }: { of?: Health }) => (of ? <Pill tone={of.tone}>{of.word}</Pill> : null);
export const Button = (props: JSX.ButtonHTMLAttributes<HTMLButtonElement>) => <button type="button" {...props} />;
export const Empty = ({ children }: { children: Content }) => (
  <p class="empty" role="status">
    {children}
  </p>
);

export const Toggle = ({ on, set, children }: { on: boolean; set: (on: boolean) => void; children: Content }) => (
  <Button aria-pressed={on} onClick={() => set(!on)}>
    {children}
  </Button>
);

export const Filter = ({ label, value = "", set }: { label: string; value?: string; set: (text: string) => void }) => (
  <input
    type="search"
    aria-label={label}
    placeholder={label}
    value={value}
    onInput={(e) => set(e.currentTarget.value)}
  />
);

/** `share` is 0 to 1. A number always stands beside it. */
export const Bar = ({ share, tone = "good" }: { share: number; tone?: Tone }) => (
  <span class={`bar ${tone}`}>
    <i style={{ width: `${Math.min(1, share || 0) * 100}%` }} />
  </span>
);

export function Heading({
  title,
  marks,
  says,
  children,
}: {
  title: string;
  marks?: Content;
  says?: Content;
  children?: Content;
}) {
  useEffect(() => {
    document.title = `${title} · Troupe`;
  }, [title]);
  return (
    <div class="heading">
      <div class="line">
        <h1>{title}</h1>
        {marks}
        <div class="line end">{children}</div>
      </div>
      {says && <p class="soft">{says}</p>}
    </div>
  );
}

export function Panel({
  title,
  tools,
  kind = "",
  children,
}: {
  title: string;
  tools?: Content;
  kind?: string;
  children: Content;
}) {
  return (
    <section class={`panel ${kind}`} aria-label={title}>
      <div class="line">
        <h2>{title}</h2>
        {tools && <div class="line end">{tools}</div>}
      </div>
      {children}
    </section>
  );
}

/** Rows without a value are left out. */
export const Facts = ({ of }: { of: Record<string, Content> }) => (
  <dl>
    {Object.entries(of).map(([name, value]) =>
      value ? (
        <div key={name}>
          <dt>{name}</dt>
          <dd>{value}</dd>
        </div>
      ) : null,
    )}
  </dl>
);

export const Table = ({ heads, children }: { heads: string[]; children: Content }) => (
  <table>
    <thead>
      <tr>
        {heads.map((head) => (
          <th key={head}>{head}</th>
        ))}
      </tr>
    </thead>
    <tbody>{children}</tbody>
  </table>
);

export function Trouble({ failure, retried }: { failure?: Failure; retried?: boolean }) {
  if (!failure) return null;
  const again = retried && failure.passes;
  return (
    <p class={`notice ${again || failure.code === 403 ? "slow" : "broken"}`} role="alert">
      {failure.code === 403 && <b>Refused. </b>}
      {capital(failure.message)}
      {again && ". Trying again…"}
    </p>
  );
}

/** Says that it is loading, refused or cut off; shows the value as long as there is one. */
export function Await<T>({ on, children }: { on: Loaded<T>; children: (value: T) => Content }) {
  const bannerSaysIt = on.value !== undefined && on.failure?.code === 0;
  return (
    <>
      {!bannerSaysIt && <Trouble failure={on.failure} retried />}
      {on.value !== undefined ? children(on.value) : !on.failure && <Empty>Loading…</Empty>}
    </>
  );
}

/** A component whose code is fetched when it is first shown. */
export function lazy<P extends object>(load: () => Promise<ComponentType<P>>): ComponentType<P> {
  const missing = () =>
    Promise.reject(new Failure(404, "this part of the console did not arrive: load the page again"));
  return function Lazy(props: P) {
    return <Await on={useLoad(0, () => load().catch(missing))}>{(Part) => <Part {...props} />}</Await>;
  };
}

export function Dialog({ title, close, children }: { title: string; close: () => void; children: Content }) {
  const element = useRef<HTMLDialogElement>(null);
  useLayoutEffect(() => {
    const dialog = element.current;
    dialog?.setAttribute("closedby", "any");
    dialog?.showModal();
    return () => dialog?.close(); // gives the focus back
  }, []);
  return (
    <dialog ref={element} aria-label={title} onClose={close}>
      {children}
    </dialog>
  );
}

interface ConfirmProps {
  title: string;
  verb: string;
  danger?: boolean;
  act: (fields: FormData) => Promise<unknown>;
  close: () => void;
  children: Content;
}

/** Asks before a change, and stays open with the server's words if it fails. */
export function Confirm({ title, verb, danger, act, close, children }: ConfirmProps) {
  const { busy, failure, run } = useAction();
  const submit = (event: JSX.TargetedSubmitEvent<HTMLFormElement>) => {
    event.preventDefault();
    run(() => act(new FormData(event.currentTarget)).then(close));
  };
  return (
    <Dialog title={title} close={close}>
      <form class="stack" onSubmit={submit}>
        <h2>{title}</h2>
        {children}
        <Trouble failure={failure} />
        <div class="line end">
          <Button onClick={close}>Cancel</Button>
          <Button type="submit" class={danger ? "danger" : "primary"} disabled={busy}>
            {verb}
          </Button>
        </div>
      </form>
    </Dialog>
  );
}

/** Hands a text to the browser as a download. */
export function download(name: string, parts: string[]): void {
  const href = URL.createObjectURL(new Blob(parts));
  Object.assign(document.createElement("a"), { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), 60_000);
}
