/** Plays the lines of a terminal as an animated SVG, which a README can show without a script. Pure. */
import type { Millis } from '../../lib/clock.js';

export interface Line {
  at: Millis;
  kind: 'command' | 'comment' | 'output';
  text: string;
}

const [COLUMNS, ROWS] = [104, 18];
const [CHARACTER, ROW, MARGIN] = [8.45, 19, 14];
const [WIDTH, HEIGHT] = [COLUMNS * CHARACTER, ROWS * ROW];
const COLOURS = { command: '#7ee787', comment: '#ffa657', output: '#e6edf3' };
/** The last screen stays this long before the recording begins again. */
const REST: Millis = 6_000;

const escaped = (text: string): string => text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');

const wrapped = (line: Line): Line[] =>
  (line.text.match(new RegExp(`.{1,${COLUMNS}}`, 'g')) ?? ['']).map((text) => ({ ...line, text }));

export function svgOf(lines: readonly Line[]): string {
  const rows = lines.flatMap(wrapped);
  const length = (rows.at(-1)?.at ?? 0) + REST;
  /** Without animations, the last screen shows. */
  const moving = (name: string, rowsDown: (shown: number) => number): string => {
    const move = (shown: number): string => `transform:translateY(${rowsDown(shown) * ROW}px)`;
    const frames = rows.map(({ at }, row) => `${((100 * at) / length).toFixed(2)}%{${move(row + 1)}}`);
    return `#${name}{${move(rows.length)};animation:${name} ${Math.round(length)}ms step-end infinite}
@keyframes ${name}{0%{${move(0)}}${frames.join('')}}`;
  };
  const texts = rows.map(
    ({ kind, text }, row) => `<text y="${row * ROW + 14}" fill="${COLOURS[kind]}">${escaped(text)}</text>`,
  );
  return `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${Math.round(WIDTH) + 2 * MARGIN} ${HEIGHT + 2 * MARGIN}" fill="#0d1117">
<style>
text{font:14px ui-monospace,Menlo,Consolas,monospace;white-space:pre}
${moving('scroll', (shown) => Math.min(0, ROWS - shown))}
${moving('cover', (shown) => shown)}
@media (prefers-reduced-motion){#scroll,#cover{animation:none}}
</style>
<rect width="100%" height="100%" rx="8"/>
<svg x="${MARGIN}" y="${MARGIN}" width="${Math.round(WIDTH)}" height="${HEIGHT}"><g id="scroll">
${texts.join('\n')}
<rect id="cover" width="100%" height="100%"/>
</g></svg>
</svg>
`;
}
