// Judges a view in light and dark, wide and narrow, and takes its pictures.
import axe from "axe-core";
import type { Page } from "playwright-core";
import { complaints, until, wide } from "./browser";

/** Contrast, names and roles by axe; nothing may stick out sideways. Pictures go to STEM-SCHEME-WIDTH.png. */
export async function lookAt(page: Page, stem: string): Promise<void> {
  await until(async () => (await page.getByText("Loading…").count()) === 0);
  if (!(await page.evaluate("'axe' in window"))) await page.evaluate(axe.source);
  for (const [width, size] of Object.entries({ narrow: { width: 420, height: 900 }, wide })) {
    await page.setViewportSize(size);
    for (const colorScheme of ["dark", "light"] as const) {
      await page.emulateMedia({ colorScheme });
      await page.locator(`html[data-theme=${colorScheme}]`).waitFor();
      await page.screenshot({ path: `${stem}-${colorScheme}-${width}.png`, caret: "initial" });
      if ((size === wide) !== (colorScheme === "light")) continue; // each scheme and each width once
      const found: axe.Result[] = await page.evaluate(
        "axe.run({preload: false, resultTypes: ['violations'], runOnly: ['wcag2a', 'wcag2aa']}).then((r) => r.violations)",
      );
      complaints.push(...found.map((v) => `${stem}, ${colorScheme}: ${v.help}: ${v.nodes[0]?.html}`));
    }
    if (await page.locator("main").evaluate((main) => main.scrollWidth > main.clientWidth))
      complaints.push(`${stem}, ${width}: too wide`);
  }
}
