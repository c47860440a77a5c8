/**
 * Draws task cells as a few SVG paths, so that the browser need not restyle 5,000 elements when a service is
 * highlighted. The shapes match ui/cells.css.
 */
import { must } from '../../../lib/assert.js';
import { groupBy } from '../../../lib/group-by.js';
import type { TaskSummary } from '../../protocol/picture.js';

/** The distance from one cell to the next, in SVG units. */
export const PITCH = 12;
const SIZE = 10;
const CORNER = 2.6;

type Look = Pick<TaskSummary, 'phase' | 'version'>;

// Each outline begins and ends at the top left corner of its cell. An outline within another outline cuts a hole.

function box(inset: number, corner: number, { isUpperHalf = false } = {}): string {
  const radius = Math.max(0.5, corner - inset);
  const side = SIZE - 2 * (inset + radius);
  const turn = (x: number, y: number): string => `a${radius} ${radius} 0 0 1 ${x * radius} ${y * radius}`;
  const lower = isUpperHalf
    ? `v${side / 2}h${2 * inset - SIZE}v${-side / 2}`
    : `v${side}${turn(-1, 1)}h${-side}${turn(-1, -1)}v${-side}`;
  return `m${inset + radius} ${inset}h${side}${turn(1, 1)}${lower}${turn(1, -1)}zm${-inset - radius} ${-inset}`;
}

function diamond(reach: number): string {
  const [x, y] = [SIZE / 2, SIZE / 2 - reach];
  return `m${x} ${y}l${reach} ${reach} ${-reach} ${reach} ${-reach} ${-reach}zm${-x} ${-y}`;
}

function outlineOf({ phase, version }: Look): string {
  const corner = version === 'canary' ? SIZE / 2 : CORNER;
  switch (phase) {
    case 'running':
    case 'done':
      return box(0, corner);
    case 'waiting':
      return box(0, corner) + box(1.75, corner);
    case 'starting':
    case 'unready':
    case 'stopping':
      return box(0, corner) + box(1.25, corner, { isUpperHalf: true });
    case 'failed':
      return diamond(5.5);
    case 'lost':
      return diamond(5.5) + diamond(3);
  }
}

export interface Path extends Look {
  key: string;
  isDimmed: boolean;
  /** SVG path data, to be filled with `fill-rule: evenodd`. */
  outline: string;
}

/** Returns one path for each set of cells that look the same. Cells are laid out row by row, from the left. */
export function pathsOf<Task extends Look>(
  tasks: readonly Task[],
  columns: number,
  dims: (task: Task) => boolean,
): Path[] {
  const margin = (PITCH - SIZE) / 2;
  const placed = tasks.map((task, i) => ({
    task,
    isDimmed: dims(task),
    start: `M${(i % columns) * PITCH + margin} ${Math.floor(i / columns) * PITCH + margin}`,
  }));
  const alike = groupBy(placed, ({ task, isDimmed }) => `${task.phase} ${task.version} ${isDimmed}`);
  return [...alike].map(([key, cells]) => {
    const { task, isDimmed } = must(cells[0], 'a cell');
    const shape = outlineOf(task);
    const outline = cells.map(({ start }) => start + shape).join('');
    return { key, phase: task.phase, version: task.version, isDimmed, outline };
  });
}
