import type { TaskSummary } from '../../protocol/picture.js';
import type { Look } from '../ui/button.js';

/** Opens a terminal in a task. Shows nothing to a user who may not, or if the task does not run. */
export const TerminalButton = (_: Look & { task: TaskSummary }) => null;

export const TerminalHost = () => null;
