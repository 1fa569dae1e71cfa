/** Times and speeds as people read them. */

const units = [
  { us: 1_000_000, name: "s" },
  { us: 1_000, name: "ms" },
  { us: 1, name: "µs" },
] as const;

/** The distance between two labels, in pixels. */
const labelEvery = 130;

export type Tick = { readonly atUs: number; readonly label: string };

/** Axis ticks at round times in a period, none before `firstUs`, with labels that are as short as possible. */
export function ticksOf(fromUs: number, toUs: number, width: number, firstUs = 0): readonly Tick[] {
  const wished = ((toUs - fromUs) / width) * labelEvery;
  const power = 10 ** Math.floor(Math.log10(Math.max(wished, 1)));
  const stepUs = power * ([1, 2, 5, 10].find((factor) => factor * power >= wished) ?? 10);
  const unit = units.find(({ us }) => stepUs * 10 >= us) ?? units[2];
  const ticks: Tick[] = [];
  for (let at = Math.ceil(Math.max(firstUs, fromUs) / stepUs); at * stepUs <= toUs; at += 1) {
    const atUs = at * stepUs;
    const isWhole = atUs % unit.us === 0;
    const label = isWhole ? `${atUs / unit.us} ${unit.name}` : String(Number((atUs / unit.us).toFixed(1)));
    ticks.push({ atUs, label: label.replace("-", "−") });
  }
  return ticks;
}

/** A moment with as many decimals as the visible span needs: `5.25 s`, `4.3138 s`. */
export function formatMoment(atUs: number, spanUs: number): string {
  const decimals = spanUs >= 1_000_000 ? 2 : spanUs >= 10_000 ? 3 : 4;
  return `${(atUs / 1_000_000).toFixed(decimals)} s`;
}

/** A speed in microseconds of the run for each real second: `1 s lasts 4 s`, `2 min last 1 s`. */
export function formatSpeed(usPerSecond: number): string {
  const all = [{ us: 60_000_000, name: "min" }, ...units];
  const slowed = all.find(({ us }) => us >= usPerSecond && us / usPerSecond <= 60 && us < 60_000_000);
  if (slowed !== undefined) return `1 ${slowed.name} lasts ${Number((slowed.us / usPerSecond).toFixed(1))} s`;
  const { us, name } = all.find((unit) => unit.us <= usPerSecond) ?? units[2];
  const number = Number((usPerSecond / us).toFixed(1));
  return `${number} ${name} ${number === 1 ? "lasts" : "last"} 1 s`;
}
