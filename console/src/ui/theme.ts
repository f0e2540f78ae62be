// Dark or light: as the system has it, until the user chooses.
import { Cell } from "../core/cell";

const key = "troupe-theme";
const system = matchMedia("(prefers-color-scheme: dark)");
export const theme = new Cell("");

function apply(): void {
  const name = localStorage.getItem(key) ?? (system.matches ? "dark" : "light");
  document.documentElement.dataset.theme = name;
  theme.set(name);
}
apply();
system.addEventListener("change", apply);

export function switchTheme(): void {
  localStorage.setItem(key, theme.value === "dark" ? "light" : "dark");
  apply();
}

/** A variable of style/base.css, for what is drawn on a canvas. */
export const styled = (name: string): string =>
  getComputedStyle(document.documentElement).getPropertyValue(`--${name}`).trim();

/** What the content security policy asks of a style element. */
export const nonce = document.querySelector<HTMLElement>("link[nonce]")?.nonce ?? "";
