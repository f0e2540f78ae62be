// Headless Chromium before the cluster that the environment names (tests/e2e/console_stage.py).
import { deepEqual } from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { setTimeout as rest } from "node:timers/promises";
import { chromium, type Locator, type Page } from "playwright-core";

const { TROUPE = "", TROUPE_DATA_DIR = "", KUBECTL = "", CHROMIUM } = process.env;
const patienceMs = Number(process.env.TROUPE_PATIENCE ?? 90) * 1000;
const output = (program: string, words: string[]) =>
  execFileSync(program, words, { encoding: "utf8", stdio: "pipe" }).trim();

/** The words are separated by blanks. */
export const kubectl = (words: string): string => output(KUBECTL, words.split(" "));
export const troupe = (words: string): string => output(TROUPE, ["--data-dir", TROUPE_DATA_DIR, ...words.split(" ")]);
export const origin = kubectl("config view -o jsonpath={.clusters[0].cluster.server}");
export const wide = { width: 1440, height: 900 };

export const browser = await chromium.launch({
  executablePath: CHROMIUM,
  args: ["--disable-gpu", "--disable-quic", "--no-proxy-server", "--ignore-certificate-errors"],
});

/** Exceptions, breaches of the content security policy and requests to other hosts, of all pages. */
export const complaints: string[] = [];

/** With a storage and a cache of its own. */
export async function newPage(): Promise<Page> {
  const page = await (await browser.newContext({ viewport: wide, locale: "en-GB" })).newPage();
  page.setDefaultTimeout(patienceMs);
  page.on("pageerror", (error) => complaints.push(String(error.stack)));
  page.on("console", (said) => /Content Security|Trusted/.test(said.text()) && complaints.push(said.text()));
  page.on("request", (asked) => new URL(asked.url()).origin !== origin && complaints.push(asked.url()));
  return page;
}

/** Polls until `fact` is true without throwing. */
export async function until(fact: () => unknown): Promise<void> {
  let seen: unknown;
  for (const deadline = Date.now() + patienceMs; Date.now() < deadline; await rest(100))
    try {
      if (await fact()) return;
    } catch (error) {
      seen = error;
    }
  throw new Error(`never true: ${fact} (${seen})`);
}

export const sees = (within: Page | Locator, text: string | RegExp): Promise<void> =>
  within.getByText(text).filter({ visible: true }).first().waitFor();
export const press = (within: Page | Locator, name: string): Promise<void> =>
  within.getByRole("button", { name, exact: true }).first().click();
export const follow = (within: Page | Locator, name: string | RegExp): Promise<void> =>
  within.getByRole("link", { name }).first().click();

/** Runs the steps whose names match `only`. After one that fails the others still run. */
export const stepsOn =
  (page: Page, only = "") =>
  async (name: string, walk: () => Promise<void>) => {
    if (!new RegExp(only).test(name)) return;
    const began = Date.now();
    try {
      await walk();
      deepEqual(complaints, []);
      console.log(`ok    ${name} (${((Date.now() - began) / 1000).toFixed(1)} s)`);
    } catch (error) {
      console.log(
        `FAIL  ${name}: ${(error as Error).stack}\n${page.url()}: ${(await page.locator("body").innerText()).replace(/\s+/g, " ").slice(0, 1500)}`,
      );
      process.exitCode = 1;
    }
    complaints.length = 0;
  };
