/**
 * Draws task cells (the small shapes that stand for tasks on the web UI's cluster map) as a few SVG paths, so that the
 * browser need not restyle 5,000 elements when a service is highlighted. The shapes match ui/cells.css.
 */
import { must } from '../../../lib/assert.js';
import type { TaskSummary } from '../../protocol/picture.js';

/** The distance from one cell to the next, in SVG units. */
export const CELL_PITCH = 12;
const CELL_SIZE = 10;
const CORNER_RADIUS = 2.6;

/** `phase` is the task's state as the web UI shows it. `version` says whether the task is current, old or a canary. */
type CellAppearance = Pick<TaskSummary, 'phase' | 'version'>;

// Each outline begins and ends at the top left corner of its cell. An outline within another outline cuts a hole.

function drawBox(inset: number, corner: number, { isUpperHalf = false } = {}): string {
  const radius = Math.max(0.5, corner - inset);
  const side = CELL_SIZE - 2 * (inset + radius);
  const drawCorner = (x: number, y: number): string => `a${radius} ${radius} 0 0 1 ${x * radius} ${y * radius}`;
  const lower = isUpperHalf
    ? `v${side / 2}h${2 * inset - CELL_SIZE}v${-side / 2}`
    : `v${side}${drawCorner(-1, 1)}h${-side}${drawCorner(-1, -1)}v${-side}`;
  return `m${inset + radius} ${inset}h${side}${drawCorner(1, 1)}${lower}${drawCorner(1, -1)}zm${-inset - radius} ${-inset}`;
}

function drawDiamond(radius: number): string {
  const [x, y] = [CELL_SIZE / 2, CELL_SIZE / 2 - radius];
  return `m${x} ${y}l${radius} ${radius} ${-radius} ${radius} ${-radius} ${-radius}zm${-x} ${-y}`;
}

function drawOutline({ phase, version }: CellAppearance): string {
  const corner = version === 'canary' ? CELL_SIZE / 2 : CORNER_RADIUS;
  switch (phase) {
    case 'running':
    case 'done':
      return drawBox(0, corner);
    case 'waiting':
      return drawBox(0, corner) + drawBox(1.75, corner);
    case 'starting':
    case 'unready':
    case 'draining':
    case 'stopping':
      return drawBox(0, corner) + drawBox(1.25, corner, { isUpperHalf: true });
    case 'failed':
      return drawDiamond(5.5);
    case 'lost':
      return drawDiamond(5.5) + drawDiamond(3);
  }
}

export interface CellPath extends CellAppearance {
  key: string;
  isDimmed: boolean;
  /** SVG path data, to be filled with `fill-rule: evenodd`. */
  outline: string;
}

/** Returns one path for each set of cells that look the same. Cells are laid out row by row, from the left. */
export function buildCellPaths<Task extends CellAppearance>(
  tasks: readonly Task[],
  columns: number,
  shouldDim: (task: Task) => boolean,
): CellPath[] {
  const margin = (CELL_PITCH - CELL_SIZE) / 2;
  const placed = tasks.map((task, i) => ({
    task,
    isDimmed: shouldDim(task),
    start: `M${(i % columns) * CELL_PITCH + margin} ${Math.floor(i / columns) * CELL_PITCH + margin}`,
  }));
  const byAppearance = Map.groupBy(placed, ({ task, isDimmed }) => `${task.phase} ${task.version} ${isDimmed}`);
  return [...byAppearance].map(([key, cells]) => {
    const { task, isDimmed } = must(cells[0], 'a cell');
    const cellOutline = drawOutline(task);
    const outline = cells.map(({ start }) => start + cellOutline).join('');
    return { key, phase: task.phase, version: task.version, isDimmed, outline };
  });
}
