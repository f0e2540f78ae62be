// A shell in a container, over the WebSocket of `kubectl exec`.
import { FitAddon } from "@xterm/addon-fit";
import { Terminal as Screen } from "@xterm/xterm";
import { useEffect, useRef, useState } from "preact/hooks";
import { Failure, request, socket, withQuery } from "../api/http";
import { pathOf } from "../api/kinds";
import { Button } from "../ui/parts";
import { nonce, styled } from "../ui/theme";
import { useContainer } from "./logs";
import type { Subject } from "./page";

const channel = { input: 0, status: 3, size: 4 };
const shell = ["sh", "-c", "export TERM=xterm-256color; command -v bash >/dev/null && exec bash; exec sh"];

/** xterm.js has no option for a nonce; it makes its style elements while it opens. */
function openIn(parent: HTMLElement, screen: Screen): void {
  const create = document.createElement;
  document.createElement = (tag: string) => Object.assign(create.call(document, tag), tag === "style" ? { nonce } : {});
  try {
    screen.open(parent);
  } finally {
    document.createElement = create;
  }
}

/** Answers with what closes it. */
function connect(parent: HTMLElement, target: string, say: (state: string) => void, leave: () => void): () => void {
  const screen = new Screen({
    fontFamily: styled("mono"),
    fontSize: 13,
    theme: { background: styled("screen") },
    scrollback: 5000,
  });
  const fit = new FitAddon();
  screen.loadAddon(fit);
  openIn(parent, screen);
  const line = socket(target, "v4.channel.k8s.io");
  const send = (to: number, text: string) =>
    line.readyState === line.OPEN && line.send(new TextEncoder().encode(String.fromCharCode(to) + text));
  const sendSize = () => send(channel.size, JSON.stringify({ Width: screen.cols, Height: screen.rows }));
  let ending = "The connection has broken.";
  // A WebSocket does not tell why it was refused; a plain request does.
  line.onclose = () =>
    request(target).then(
      () => say(ending),
      (error) => say(`No shell: ${Failure.of(error).message}`),
    );
  line.onopen = () => {
    line.onclose = () => say(ending);
    say("Connected. F6 leaves the terminal.");
    sendSize();
    screen.focus();
  };
  line.onmessage = ({ data }) => {
    const bytes = new Uint8Array(data);
    if (bytes[0] !== channel.status) screen.write(bytes.subarray(1));
    else if (bytes.length > 1)
      ending = JSON.parse(new TextDecoder().decode(bytes.subarray(1))).message ?? "The shell has ended.";
  };
  screen.onData((text) => send(channel.input, text));
  screen.onResize(sendSize);
  screen.attachCustomKeyEventHandler((key) => {
    const leaves = key.key === "F6";
    if (leaves) {
      key.preventDefault();
      leave();
    }
    return !leaves;
  });
  const observer = new ResizeObserver(() => fit.fit());
  observer.observe(parent);
  return () => {
    observer.disconnect();
    line.onclose = null;
    line.close();
    screen.dispose();
  };
}

/** Starts at a click: opening a shared address runs nothing. */
export function Terminal({ kind, thing }: Subject) {
  const { container, choice } = useContainer(thing);
  const box = useRef<HTMLDivElement>(null);
  const [shells, setShells] = useState(0);
  const [state, setState] = useState("Runs bash or sh in the container.");
  const target =
    withQuery(`${pathOf(kind, thing.metadata)}/exec`, { container, stdin: true, stdout: true, tty: true }) +
    shell.map((word) => `&command=${encodeURIComponent(word)}`).join("");
  useEffect(() => {
    if (!box.current || shells === 0) return;
    setState("Connecting…");
    return connect(box.current, target, setState, () => document.getElementById("new-shell")?.focus());
  }, [target, shells]);
  return (
    <div class="panel fill">
      <div class="line">
        {choice}
        <Button id="new-shell" class={shells ? "" : "primary"} onClick={() => setShells(shells + 1)}>
          Open a shell
        </Button>
        <p class="soft" role="status">
          {state}
        </p>
      </div>
      <div class="screen">
        <div ref={box} />
      </div>
    </div>
  );
}
