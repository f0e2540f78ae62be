// Which rows of a long list are in sight. Browsers lay out no more than some million pixels: a
// longer list gets that height, and each pixel that is scrolled moves it by more than one.
const tallest = 8_000_000;
const spare = 6; // rows beyond each edge

/** In pixels: the list's height, and where row `first` stands. `end` is behind the last row to draw. */
export function windowOf(
  count: number,
  rowHeight: number,
  sight: number,
  scrolled: number,
): { height: number; top: number; first: number; end: number } {
  const whole = count * rowHeight;
  const height = Math.min(whole, tallest);
  const at = Math.max(0, Math.min(scrolled, height - sight));
  const passed = whole > height ? Math.round((at * (whole - sight)) / (height - sight)) : at;
  const first = Math.max(0, Math.floor(passed / rowHeight) - spare);
  const end = Math.min(count, Math.ceil((passed + sight) / rowHeight) + spare);
  return { height, top: at - passed + first * rowHeight, first, end };
}
